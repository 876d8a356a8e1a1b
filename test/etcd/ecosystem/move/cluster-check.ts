import { TestProcess } from "../../../test-process.ts";
import { type Checks, must } from "../checks.ts";
import { checkBehaviours } from "../kubernetes/behaviours.ts";
import type { ControlPlane } from "../kubernetes/control-plane.ts";

/** Checks that a control plane works. `namespace` must be an unused namespace name. */
export type ClusterCheck = (plane: ControlPlane, namespace: string) => Promise<void>;

/**
 * Returns the built-in check, or one that runs a shell command. The command finds the cluster through
 * `KUBECONFIG` and must exit with 0.
 */
export function clusterCheck(checks: Checks, command: string | undefined): ClusterCheck {
  if (command === undefined) return ({ api }, namespace) => checkBehaviours(api, checks, namespace);
  return ({ kubeconfig }) =>
    checks.that(command, async () => {
      const env = { ...process.env, KUBECONFIG: kubeconfig };
      const check = new TestProcess(["sh", "-c", command], { env, stdout: "inherit", stderr: "inherit" });
      const { code, signal } = await check.ended;
      must(code === 0, `it exited with ${code ?? signal}`);
      return undefined;
    });
}

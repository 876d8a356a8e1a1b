import { once } from "node:events";
import { spawnFollower } from "../../../bench/systems/follower.ts";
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
      const child = spawnFollower(["sh", "-c", command], { env, stdio: ["ignore", "inherit", "inherit"] });
      await once(child, "exit");
      must(child.exitCode === 0, `it exited with ${child.exitCode ?? child.signalCode}`);
      return undefined;
    });
}

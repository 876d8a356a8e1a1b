import { reasonOf } from "../checks/reason.ts";
import type { Access } from "../cluster/admission.ts";
import { type RunKeys, removeKeys } from "../cluster/run-keys.ts";
import type { Credentials } from "../cluster/security.ts";
import { OWN_PATH } from "../workloads/forbidden.ts";

/** An existing cluster, and the keys that a run creates in it. */
export interface RunningCluster extends Access {
  readonly runKeys: RunKeys;
  /** Tells the user how to remove them. */
  readonly cleanAdvice: string;
}

/**
 * Says what a run is about to write to an existing cluster, and returns a function that removes it. Unless
 * that succeeds, the process prints how to remove it when it exits, for whatever reason.
 */
export function prepareCleanUp(
  { endpoints, runKeys, cleanAdvice }: RunningCluster,
  credentials: Credentials,
  report: (line: string) => void,
): (signal: AbortSignal) => Promise<void> {
  const { id, below } = runKeys;
  report(
    below === OWN_PATH
      ? `this run writes keys below ${OWN_PATH} with ${id} in their paths, and removes them if the verdict is ok`
      : `this run writes where your workload does; if the verdict is ok, it removes the keys with ${id} in their paths, and no others`,
  );
  report("its writes use up revisions, which shortens the history that rollbacks and resumed watches need");
  const advise = (): void => report(cleanAdvice);
  process.on("exit", advise);
  return async (signal) => {
    try {
      report(await removeKeys(runKeys, endpoints, credentials, signal));
      process.off("exit", advise);
    } catch (error) {
      // The verdict stands.
      report(`the clean-up failed: ${reasonOf(error)}`);
    }
  };
}

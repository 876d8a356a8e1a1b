import type { Subject } from "../cluster/subject.ts";
import { pauseFor } from "../processes/pause-for.ts";
import { FINAL_TIMEOUT_MS, RETRY_PAUSE_MS } from "./bounds.ts";

/** Whether the nodes converged to one state. */
export type Convergence =
  | { readonly kind: "converged"; readonly appliedIndex: number; readonly stateHash: string }
  | {
      readonly kind: "diverged";
      readonly appliedIndex: number;
      readonly hashes: Readonly<Record<string, string>>;
    }
  | { readonly kind: "unsettled"; readonly reason: string }
  /** Not checked, since others may write to the cluster. */
  | { readonly kind: "unchecked" };

/** Waits until all nodes have the same applied index, and then compares their state hashes. */
export async function awaitConvergence(cluster: Subject, signal: AbortSignal): Promise<Convergence> {
  const deadline = performance.now() + FINAL_TIMEOUT_MS;
  let lastProblem = "no node responded";
  while (performance.now() < deadline && !signal.aborted) {
    const statuses = await cluster.statuses();
    const [first] = statuses;
    if (first !== undefined && statuses.length === cluster.names.length) {
      if (statuses.every(({ appliedIndex }) => appliedIndex === first.appliedIndex)) {
        const { appliedIndex, stateHash } = first;
        if (statuses.every((status) => status.stateHash === stateHash)) {
          return { kind: "converged", appliedIndex, stateHash };
        }
        const hashes = Object.fromEntries(statuses.map(({ name, stateHash: hash }) => [name, hash]));
        // A node that is still joining does not show its hash.
        if (!Object.values(hashes).includes("")) return { kind: "diverged", appliedIndex, hashes };
      }
    }
    lastProblem = statuses.map(({ name, appliedIndex }) => `${name} applied ${appliedIndex}`).join(", ");
    await pauseFor(RETRY_PAUSE_MS, signal);
  }
  return { kind: "unsettled", reason: lastProblem };
}

import type { Node } from "../../node/node.ts";
import type { LeaseId } from "../../state-machine/index.ts";
import { errorOf } from "../errors.ts";

/**
 * Returns each lease's remaining time in milliseconds, by the leader's clock. The minimum is 1, even for a
 * lease that is expiring.
 * @throws RequestError if no leader responds.
 */
export async function remainingTimes(
  node: Pick<Node, "renewLeases">,
  leases: readonly { readonly id: LeaseId }[],
): Promise<number[]> {
  if (leases.length === 0) return [];
  const ids = leases.map(({ id }) => id);
  return await new Promise((resolve, reject) => {
    node.renewLeases(ids, true, (outcome) => {
      if ("kind" in outcome) reject(errorOf(outcome));
      else resolve(outcome.map((ms) => Math.max(1, Math.ceil(ms))));
    });
  });
}

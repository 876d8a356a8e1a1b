import type { Node } from "../../node/node.ts";
import type { WatchSpec } from "../../node/watches/watch.ts";
import { cancelled, errorOf } from "../errors.ts";
import type { Client } from "../origin.ts";

/** Milliseconds between checks for a disconnected client: a unary call has no event for that. */
const CLIENT_CHECK_MS = 1_000;

/**
 * Resolves at the first change from revision `from` on, or when that revision has been compacted. The change
 * is not returned: the caller reads again, and needs permission for that read.
 */
export function nextChange(
  node: Pick<Node, "watches" | "afterApply">,
  spec: WatchSpec,
  from: number,
  client: Client,
): Promise<void> {
  return new Promise<void>((resolve, reject) => {
    // Adding a watch during a large delete would force the node to finish the delete at once.
    node.afterApply((failure) => {
      if (failure !== undefined) {
        reject(errorOf(failure));
        return;
      }
      const settle = (error?: Error): void => {
        clearInterval(checks);
        node.watches.remove(watch);
        if (error === undefined) resolve();
        else reject(error);
      };
      const checks = setInterval(() => {
        if (client.isGone) settle(cancelled());
      }, CLIENT_CHECK_MS).unref();
      const watch = node.watches.add(spec, from, {
        blocked: false,
        // A client that waits for a lock keeps its place in the queue during an outage.
        outlivesLeader: true,
        events: () => settle(),
        progress: () => undefined,
        end: (code, message) =>
          settle(code === "COMPACTED" ? undefined : errorOf({ kind: "failure", code, message })),
      });
    });
  });
}

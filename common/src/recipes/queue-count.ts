// Counts the messages of a queue, for the SDK, the command line and the console.
import { messageOfClaim, type QueuePaths } from "./message-queues.ts";

/** Lists the next names below the queue, recursively. The first page has neither option. */
export type ListQueuePage = (page: { readonly after?: string; readonly revision?: number }) => Promise<{
  readonly nodes: readonly { readonly path: string }[];
  readonly more: boolean;
  readonly revision: number;
}>;

/** The number of messages in a queue, by state. */
export interface QueueCount {
  /** Messages waiting for a receiver. */
  readonly ready: number;
  /** Delayed messages that are not due yet. */
  readonly delayed: number;
  /** Messages that a receiver is working on. */
  readonly taken: number;
  /** Dead letters: messages that reached the delivery limit. `redrive` returns them to the queue. */
  readonly dead: number;
}

/**
 * Counts the messages at one revision. `now` returns the cluster's time, and is called only if a message is
 * delayed. `isAll` is false if `mayContinue` refused a further page.
 */
export async function countMessages(
  paths: QueuePaths,
  list: ListQueuePage,
  now: () => number | Promise<number>,
  mayContinue = (): boolean => true,
): Promise<{ readonly count: QueueCount; readonly isAll: boolean }> {
  let nowMs: number | undefined;
  const count = { ready: 0, delayed: 0, taken: 0, dead: 0 };
  let last: { readonly path: string; readonly kind: "ready" | "delayed" } | undefined;
  let page = await list({});
  const { revision } = page;
  for (;;) {
    for (const { path } of page.nodes) {
      const place = paths.place(path);
      if (place !== undefined) {
        if (place.dueMs > 0) nowMs ??= await now();
        last = { path, kind: place.dueMs > (nowMs ?? 0) ? "delayed" : "ready" };
        count[last.kind] += 1;
      } else if (paths.isDeadLetter(path)) count.dead += 1;
      else if (last !== undefined && messageOfClaim(path) === last.path) {
        // A receiver's claim key sorts directly after its message. Further entries may be queued behind the
        // claim.
        count[last.kind] -= 1;
        count.taken += 1;
        last = undefined;
      }
    }
    const after = page.nodes.at(-1)?.path;
    if (!page.more || after === undefined) return { count, isAll: true };
    if (!mayContinue()) return { count, isAll: false };
    page = await list({ after, revision });
  }
}

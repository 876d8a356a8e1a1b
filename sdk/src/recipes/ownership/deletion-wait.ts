import { QuorateError } from "../../errors/quorate-error.js";
import { retryTemporary } from "../../process/retry.js";
import type { WatchOptions } from "../../watch/watch-event.js";
import type { QueueClient } from "./queue-client.js";

/**
 * Waits for the deletion of an entry seen at `revision`. Resolves with the revision of the delete, or
 * undefined if it was compacted. Each contender watches a single entry, so a release wakes only one waiter.
 * Other entries may still be ahead, so the caller must read the queue again.
 */
export function waitForDeletion(
  client: QueueClient,
  path: string,
  revision: number,
  signal: AbortSignal,
): Promise<number | undefined> {
  const options = { fromRevision: revision + 1, signal };
  const end = client.standBy?.();
  return retryTemporary(() => watchForDelete(client, path, options), signal).finally(end);
}

/**
 * Watches for the next delete and resolves with its revision. Resolves with undefined after a compaction, in
 * which case the caller must read the queue again.
 */
async function watchForDelete(
  client: QueueClient,
  path: string,
  options: WatchOptions,
): Promise<number | undefined> {
  try {
    for await (const event of client.watch(path, { ...options, watchesQueue: true })) {
      if (event.kind === "delete") return event.revision;
    }
  } catch (error) {
    if (!(error instanceof QuorateError && error.code === "COMPACTED")) throw error;
  }
  return undefined;
}

import { eachLimited } from "@quorate/common/recipes/each-limited";
import { allContenders, minRevisionFor } from "@quorate/common/recipes/lock-contenders";
import { queuePositionOf } from "@quorate/common/recipes/lock-queues";
import { isClaim } from "@quorate/common/recipes/message-queues";
import type { Entry, ListOptions, Quorate } from "@quorate/sdk";
import { listEntries } from "../keys/listing.js";

/**
 * Finds all locks below a path by scanning key names. It then reads the values of each run of adjacent queue
 * entries with one request, and so never reads the values of other keys.
 */
export async function contendersBelow(client: Quorate, root: string, options: ListOptions) {
  const runs: { readonly after: string | undefined; count: number }[] = [];
  const walk = client.walk(root, { ...options, keysOnly: true });
  let [after, isInRun]: [string | undefined, boolean] = [undefined, false];
  for await (const entry of walk) {
    if (entry.path === root) continue;
    const isQueued = lockOf(entry) !== undefined;
    if (isQueued && !isInRun) runs.push({ after, count: 0 });
    const run = runs.at(-1);
    if (isQueued && run !== undefined) run.count += 1;
    [after, isInRun] = [entry.path, isQueued];
  }
  const { revision = 0 } = walk;
  const asOf = { ...options, revision, recursive: true, ...minRevisionFor(options, revision) };
  const listings = await eachLimited(runs, (run) =>
    listEntries(client, root, { ...asOf, after: run.after }, run.count),
  );
  const entries = listings.flat();
  return { contenders: allContenders(entries.filter((entry) => lockOf(entry) !== undefined)), revision };
}

function lockOf(entry: Entry): string | undefined {
  const key = queuePositionOf(entry)?.key;
  return key === undefined || isClaim(key) ? undefined : key;
}

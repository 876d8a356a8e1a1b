import { eachLimited } from "@quorate/common/recipes/each-limited";
import { allContenders, lockOf, minRevisionFor } from "@quorate/common/recipes/lock-contenders";
import type { ListOptions, Quorate } from "@quorate/sdk";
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
  return { contenders: allContenders(entries), revision };
}

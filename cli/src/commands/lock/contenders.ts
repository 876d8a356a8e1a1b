import { directoryOf } from "#common/key-paths";
import { eachLimited, eachPermitted } from "#common/recipes/each-limited";
import { allContenders, lockOf, minRevisionFor, readContenders } from "#common/recipes/lock-contenders";
import { hasEntryName, queueAt } from "#common/recipes/lock-queues";
import { searchPaths } from "#common/recipes/path-search";
import { unless } from "#common/recipes/unless";
import type { ListOptions, Quorate } from "#sdk";
import { storeReader } from "../../client/store-reader.ts";
import { listEntries } from "../keys/listing.ts";

/** Finds the locks below a path. `isPartial` is set if the user may read only a part of it. */
export async function contendersBelow(client: Quorate, root: string, options: ListOptions) {
  const whole = await inWholeSubtree(client, root, options).catch(unless("PERMISSION_DENIED"));
  if (whole !== undefined) return whole;
  const { found: keys } = await searchPaths(storeReader(client).names, root, (path, isLeased) =>
    isLeased && hasEntryName(path) ? queueAt(directoryOf(path)).key : undefined,
  );
  const { found } = await eachPermitted(keys, (key) => readContenders(client, key, options));
  const revision = found.reduce((newest, each) => Math.max(newest, each.revision), 0);
  return { contenders: found.flatMap(({ contenders }) => contenders), revision, isPartial: true };
}

/**
 * Finds all locks below a path at one revision, by scanning key names. It then reads the values of each run of adjacent queue
 * entries with one request, and so never reads the values of other keys.
 */
async function inWholeSubtree(client: Quorate, root: string, options: ListOptions) {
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

import { eachLimited } from "@quorate/common/recipes/contender-details";
import { type Contender, contendersOf, minRevisionFor } from "@quorate/common/recipes/lock-contenders";
import { queuePositionOf } from "@quorate/common/recipes/lock-queues";
import { isClaim } from "@quorate/common/recipes/message-queues";
import type { Entry, ListOptions, Quorate } from "@quorate/sdk";
import { listAll } from "../keys/listing.js";

/** The contenders of several locks, ordered by key and then by queue position. */
export interface FoundContenders {
  readonly contenders: readonly (Contender<Entry> & { readonly key: string })[];
  /** The revision at which they were read. */
  readonly revision: number;
}

/**
 * Finds all locks below a path by scanning key names. It then reads the values of each run of adjacent queue
 * entries with one request, and so never reads the values of other keys.
 */
export async function contendersBelow(
  client: Quorate,
  root: string,
  options: ListOptions,
): Promise<FoundContenders> {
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
    listAll(client, root, { ...asOf, after: run.after }, run.count),
  );
  const queues = new Map<string, Entry[]>();
  for (const entry of listings.flatMap(({ nodes }) => nodes.flatMap((node) => node.entry ?? []))) {
    const key = lockOf(entry);
    if (key === undefined) continue;
    const queue = queues.get(key) ?? [];
    queues.set(key, queue);
    queue.push(entry);
  }
  const contenders = [...queues]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .flatMap(([key, entries]) => contendersOf(key, entries).map((each) => ({ key, ...each })));
  return { contenders, revision };
}

function lockOf(entry: Entry): string | undefined {
  const key = queuePositionOf(entry)?.key;
  return key === undefined || isClaim(key) ? undefined : key;
}

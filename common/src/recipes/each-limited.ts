/** Maximum concurrent reads, so that one caller does not starve other clients. */
const READS_AT_ONCE = 16;

/** Applies `read` to all items with limited concurrency. Returns the results in input order. */
export async function eachLimited<Item, Result>(
  items: readonly Item[],
  read: (item: Item) => Promise<Result>,
): Promise<Result[]> {
  const results: Result[] = [];
  for (let from = 0; from < items.length; from += READS_AT_ONCE) {
    results.push(...(await Promise.all(items.slice(from, from + READS_AT_ONCE).map(read))));
  }
  return results;
}

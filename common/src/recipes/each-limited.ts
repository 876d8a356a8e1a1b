import { unless } from "./unless.ts";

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

/** Like {@link eachLimited}, but leaves out undefined results, and the items that the user may not read. */
export async function eachPermitted<Item, Result>(
  items: readonly Item[],
  read: (item: Item) => Promise<Result | undefined>,
): Promise<{ readonly found: Result[]; readonly isAll: boolean }> {
  let isAll = true;
  const results = await eachLimited(items, (item) =>
    read(item).catch((error: unknown) => {
      isAll = false;
      return unless("PERMISSION_DENIED")(error);
    }),
  );
  return { found: results.filter((result) => result !== undefined), isAll };
}

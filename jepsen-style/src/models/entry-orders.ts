import type { Arrangement } from "./custom-state.js";

/** The one order that all arrangements of the same entries have in common. */
export const sorted: Arrangement = (entries) => sortedBy(entries, JSON.stringify);

/**
 * The orders in which a model that looks at the order is most likely to answer a call differently. The reverse
 * changes the first and the last entry, and the order of every pair. The others move the entries that the call
 * mentions to either end, for a model that asks whether an entry comes first, or compares whole lists.
 */
export function tellingOrders(input: unknown, output: unknown): Arrangement[] {
  const ranks = new Map<string, number>();
  for (const word of wordsOf([output, input])) if (!ranks.has(word)) ranks.set(word, ranks.size);
  const rankOf = (entry: unknown): number => ranks.get(wordsOf(entry)[0] ?? "") ?? ranks.size;
  const mentionedFirst: Arrangement = (entries) => sortedBy(entries, rankOf);
  return [(entries) => entries.toReversed(), mentionedFirst, (entries) => mentionedFirst(entries).reverse()];
}

/** The number of random orders for each seed. */
const SHUFFLES = 64;

/** Orders without a pattern, which are the same in every check. */
export function randomOrders(seed: number): Arrangement[] {
  // The minimal standard generator of Park and Miller.
  let random = seed + 1;
  const next = (): number => {
    random = (random * 48_271) % 2_147_483_647;
    return random;
  };
  return Array.from({ length: SHUFFLES }, () => (entries) => sortedBy(entries, next));
}

function sortedBy<Entry>(entries: readonly Entry[], keyOf: (entry: Entry) => number | string): Entry[] {
  return entries
    .map((entry) => ({ entry, key: keyOf(entry) }))
    .sort((a, b) => (a.key < b.key ? -1 : Number(a.key > b.key)))
    .map(({ entry }) => entry);
}

/** The primitive values in a value, with the name of each field after the values of its object. */
function wordsOf(value: unknown): string[] {
  if (typeof value !== "object" || value === null) return [String(value)];
  return Array.isArray(value)
    ? value.flatMap(wordsOf)
    : [...wordsOf(Object.values(value)), ...Object.keys(value)];
}

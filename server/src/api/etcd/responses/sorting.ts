import type { Steps } from "../../../state-machine/index.ts";

/** Number of items sorted or merged per step, which takes about a millisecond. */
const STEP_ITEMS = 4_096;

/**
 * Sorts a list in steps. Items that compare as equal keep their order. Returns the list itself if it is
 * short.
 */
export function* sortInSteps<Item>(
  items: Item[],
  compare: (left: Item, right: Item) => number,
): Steps<Item[]> {
  if (items.length <= STEP_ITEMS) return items.sort(compare);
  let runs: Item[][] = [];
  for (let at = 0; at < items.length; at += STEP_ITEMS) {
    runs.push(items.slice(at, at + STEP_ITEMS).sort(compare));
    yield;
  }
  while (runs.length > 1) {
    const merged: Item[][] = [];
    for (let at = 0; at < runs.length; at += 2) {
      merged.push(yield* merge(runs[at] ?? [], runs[at + 1] ?? [], compare));
    }
    runs = merged;
  }
  return runs[0] ?? [];
}

function* merge<Item>(
  left: readonly Item[],
  right: readonly Item[],
  compare: (left: Item, right: Item) => number,
): Steps<Item[]> {
  const merged: Item[] = [];
  let at = 0;
  for (const item of left) {
    for (let other = right[at]; other !== undefined && compare(other, item) < 0; other = right[at]) {
      merged.push(other);
      at += 1;
      if (merged.length % STEP_ITEMS === 0) yield;
    }
    merged.push(item);
    if (merged.length % STEP_ITEMS === 0) yield;
  }
  for (; at < right.length; at += 1) {
    merged.push(right[at] as Item);
    if (merged.length % STEP_ITEMS === 0) yield;
  }
  return merged;
}

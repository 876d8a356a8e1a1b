/** A worker, as input to the partition assignment. */
export interface Share {
  readonly id: string;
  /** Its share of the partitions relative to the other workers; 0 for none. */
  readonly weight: number;
}

/** The partitions of each worker, by its id, in ascending order. */
export type Assignment = ReadonlyMap<string, readonly number[]>;

/**
 * Assigns partitions 0 to `count` - 1 to the workers, after the set of workers or `count` has changed.
 *
 * Invariants: the result is deterministic. Every partition has one worker, and each worker gets its weighted
 * share, plus or minus one. A partition moves only if its worker has left or had too many, so a stable group
 * keeps its assignment.
 */
export function assign(before: Assignment, workers: readonly Share[], count: number): Assignment {
  const taken = new Set<number>();
  const held = new Map<string, number[]>();
  const eligible = workers.filter(({ weight }) => weight > 0).sort((a, b) => (a.id < b.id ? -1 : 1));
  for (const { id } of eligible) {
    // The previous assignment may have been written by hand.
    const own = (before.get(id) ?? []).filter((partition) => partition < count && !taken.has(partition));
    for (const partition of own) taken.add(partition);
    held.set(id, [...new Set(own)]);
  }
  const parts = partsOf(eligible, held, count);
  const free: number[] = [];
  for (const [id, own] of held) free.push(...own.splice(parts.get(id) ?? 0));
  for (let partition = 0; partition < count; partition += 1) if (!taken.has(partition)) free.push(partition);
  free.sort((a, b) => a - b);
  for (const [id, own] of held) {
    own.push(...free.splice(0, (parts.get(id) ?? 0) - own.length));
    own.sort((a, b) => a - b);
  }
  return held;
}

/**
 * Computes how many partitions each worker gets. The remainder after rounding down goes first to workers that
 * already have more than their share, to avoid moves, and then to those with the largest fractional share.
 */
function partsOf(
  workers: readonly Share[],
  held: ReadonlyMap<string, readonly number[]>,
  count: number,
): ReadonlyMap<string, number> {
  const total = workers.reduce((sum, { weight }) => sum + weight, 0);
  const cut = workers.map(({ id, weight }) => {
    const exact = (count * weight) / total;
    const part = Math.floor(exact);
    return { id, part, claim: (held.get(id)?.length ?? 0) > part ? 1 : exact - part };
  });
  const left = cut.reduce((rest, { part }) => rest - part, count);
  cut.sort((a, b) => b.claim - a.claim);
  return new Map(cut.map(({ id, part }, place) => [id, place < left ? part + 1 : part]));
}

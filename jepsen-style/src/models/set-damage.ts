import { NEVER, type SetOperation } from "./set-changes.ts";
import { countBefore } from "./sorted-list.ts";

/** What the history says about when an element was in the set. */
interface Lifetime {
  /** The start of its first add, and the end of its last one. */
  firstAddStart: number;
  lastAddEnd: number;
  /** It was certainly present between these times. */
  addedBy: number;
  firstRemovalStart: number;
  /** It was certainly absent from this time on. */
  removedBy: number;
  /** The number of reads that contain it, of those that had to. */
  reads: number;
}

/**
 * Finds the elements that a read lacks although they were certainly present, or contains although they were
 * certainly absent. Other violations, such as reads that disagree about an order, are not counted.
 */
export function wrongElements(operations: readonly SetOperation[]): string[] {
  const lifetimes = new Map<string, Lifetime>();
  for (const { call, invokedAt, completedAt = NEVER } of operations) {
    if (call.f !== "add") continue;
    const life = lifetimes.get(call.value) ?? {
      firstAddStart: NEVER,
      lastAddEnd: completedAt,
      addedBy: NEVER,
      firstRemovalStart: NEVER,
      removedBy: NEVER,
      reads: 0,
    };
    lifetimes.set(call.value, life);
    life.firstAddStart = Math.min(life.firstAddStart, invokedAt);
    life.lastAddEnd = Math.max(life.lastAddEnd, completedAt);
    life.addedBy = Math.min(life.addedBy, completedAt);
  }
  for (const { call, invokedAt, completedAt = NEVER } of operations) {
    const life = call.f === "remove" ? lifetimes.get(call.value) : undefined;
    if (life === undefined) continue;
    life.firstRemovalStart = Math.min(life.firstRemovalStart, invokedAt);
    if (invokedAt > life.lastAddEnd) life.removedBy = Math.min(life.removedBy, completedAt);
  }

  const reads = operations
    .flatMap(({ call, invokedAt: start, completedAt: end }) =>
      call.f === "read" && end !== undefined ? [{ start, end, elements: call.elements }] : [],
    )
    .sort((a, b) => a.start - b.start);
  const wrong = new Set<string>();
  for (const { start, end, elements } of reads) {
    for (const element of new Set(elements)) {
      const life = lifetimes.get(element);
      if (life === undefined || end < life.firstAddStart || life.removedBy < start) wrong.add(element);
      else if (start < life.addedBy) life.addedBy = Math.min(life.addedBy, end);
      else if (end < life.firstRemovalStart) life.reads += 1;
    }
  }
  const starts = reads.map(({ start }) => start);
  for (const [element, life] of lifetimes) {
    let unmatched = life.reads;
    const last = countBefore(starts, life.firstRemovalStart);
    for (let at = countBefore(starts, life.addedBy); at < last && unmatched >= 0; at++) {
      if ((reads[at]?.end ?? NEVER) < life.firstRemovalStart) unmatched -= 1;
    }
    if (unmatched < 0) wrong.add(element);
  }
  return [...wrong];
}

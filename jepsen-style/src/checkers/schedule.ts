import type { Span } from "./event-list.ts";

/** An invocation or a completion. */
export interface ScheduledEvent {
  readonly kind: "invoke" | "complete" | "invoke-unknown";
  readonly op: number;
  /** For an operation with a known outcome: a small number that no concurrent operation has. */
  readonly slot: number;
}

/** The events of a partition in the order of time. */
export interface Schedule {
  readonly events: readonly ScheduledEvent[];
  /** The largest number of operations with a known outcome that run at once. */
  readonly slots: number;
}

/** Sorts the events of a partition. On a tie, invocations come first. */
export function scheduleOf(spans: readonly Span[]): Schedule {
  const timed = spans.flatMap<Omit<ScheduledEvent, "slot"> & { at: number }>(
    ({ invokedAt, completedAt }, op) =>
      completedAt === undefined
        ? [{ at: invokedAt, kind: "invoke-unknown", op }]
        : [
            { at: invokedAt, kind: "invoke", op },
            { at: completedAt, kind: "complete", op },
          ],
  );
  timed.sort((a, b) => a.at - b.at || Number(a.kind === "complete") - Number(b.kind === "complete"));
  const slotOf = new Int32Array(spans.length);
  const free: number[] = [];
  let slots = 0;
  const events = timed.map(({ kind, op }) => {
    if (kind === "invoke") slotOf[op] = free.pop() ?? slots++;
    const slot = slotOf[op] ?? 0;
    if (kind === "complete") free.push(slot);
    return { kind, op, slot };
  });
  return { events, slots };
}

import type { RecordedOperation, RunRecord } from "./run-record.ts";

/** Compact operation data for the report's timeline script. Strings are stored as indexes into `texts`. */
export interface TimelineData {
  readonly duration: number;
  readonly isTimed: boolean;
  readonly startMs: number | undefined;
  readonly lanes: number;
  readonly texts: readonly string[];
  /** By operation: lane, start, end, type (0 ok, 1 fail, 2 info), process, function, key, value, line. */
  readonly operations: readonly (readonly number[])[];
}

const TYPES: Readonly<Record<RecordedOperation["type"], number>> = { ok: 0, fail: 1, info: 2 };

/** Decimal places of a time, down to microseconds. */
const TIME_DIGITS = 3;

/** Assigns operations to timeline lanes, one per process. A lane can be reused after its process ends. */
export function timelineOf({ operations, duration, isTimed, startMs }: RunRecord): TimelineData {
  const lifetimes = new Map<string, { start: number; end: number }>();
  for (const { process, startedAt, endedAt } of operations) {
    const lifetime = lifetimes.get(process);
    if (lifetime === undefined) lifetimes.set(process, { start: startedAt, end: endedAt });
    else {
      lifetime.start = Math.min(lifetime.start, startedAt);
      lifetime.end = Math.max(lifetime.end, endedAt);
    }
  }
  const laneEnds: number[] = [];
  const laneOf = new Map<string, number>();
  for (const [process, { start, end }] of [...lifetimes].sort(([, a], [, b]) => a.start - b.start)) {
    const free = laneEnds.findIndex((laneEnd) => laneEnd <= start);
    const lane = free === -1 ? laneEnds.length : free;
    laneEnds[lane] = end;
    laneOf.set(process, lane);
  }
  const texts = new Map<string, number>();
  const textOf = (text: string): number => {
    const known = texts.get(text);
    if (known !== undefined) return known;
    texts.set(text, texts.size);
    return texts.size - 1;
  };
  const rows = operations.map(({ process, f, key, value, type, startedAt, endedAt, line }) => [
    laneOf.get(process) ?? 0,
    Number(startedAt.toFixed(TIME_DIGITS)),
    Number(endedAt.toFixed(TIME_DIGITS)),
    TYPES[type],
    ...[process, f, key, value].map(textOf),
    line,
  ]);
  return { duration, isTimed, startMs, lanes: laneEnds.length, texts: [...texts.keys()], operations: rows };
}

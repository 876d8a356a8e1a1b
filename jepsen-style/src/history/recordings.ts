import { eventTime, type Fields, type ParsedEvent } from "./event.ts";
import { HistoryError } from "./history-error.ts";
import { invocationsFirst, type TimedEvent } from "./timed-records.ts";

/** The field `clock` of a recorder's first event. The times of its events count from `startNs`. */
export interface RecordingClock {
  /** The recorder's random ID. */
  readonly recorder: string;
  /** Names the monotonic clock: a boot of a machine or, where the system has no ID for that, the machine. */
  readonly boot: string;
  /** When that clock read zero, in milliseconds since 1970. It tells apart boots and clones with one name. */
  readonly zeroMs: number;
  /** The clock's reading, in decimal, since it can exceed 2^53. */
  readonly startNs: string;
}

/** A nemesis event of a recording. */
export interface TimedFault {
  readonly at: number;
  readonly fault: Fields;
}

/** Nanoseconds per millisecond: histories use nanoseconds, like Jepsen's. */
export const NS_PER_MS = 1_000_000;

/** How far two readings of `zeroMs` may differ on one clock, as when the time of day is corrected. */
const ZERO_DIFFERENCE_MS_MAX = 2_000;

/** One file of a recorder. */
interface Recording {
  readonly file: string;
  readonly clock: RecordingClock;
  /** Nanoseconds from the first recording's start to this one's. */
  readonly offsetNs: number;
  /** The pair of each process's open invocation. */
  readonly open: Map<number | string, number>;
  latestNs: number;
}

/** Merges the files of recorders that read the same clock. All methods throw HistoryError. */
export class Recordings {
  readonly #recordings: Recording[] = [];
  readonly #events: (TimedEvent | TimedFault)[] = [];

  get isEmpty(): boolean {
    return this.#recordings.length === 0;
  }

  /** Whether the events of `file` are being collected. */
  has(file: string | undefined): boolean {
    return file !== undefined && this.#recordings.at(-1)?.file === file;
  }

  /** Begins a file, given the clock that its first line names. */
  begin(file: string, clock: RecordingClock, line: number): void {
    for (const other of this.#recordings) checkTogether(clock, other, line);
    const originNs = BigInt((this.#recordings[0]?.clock ?? clock).startNs);
    const offsetNs = Number(BigInt(clock.startNs) - originNs);
    this.#recordings.push({ file, clock, offsetNs, open: new Map(), latestNs: 0 });
  }

  /** Adds a line of the file that was begun last: an event, or else a fault. */
  add(fields: Fields, line: number, event: ParsedEvent | undefined): void {
    const recording = this.#recordings.at(-1);
    if (recording === undefined) throw new Error("no recording has begun");
    const { file, open, latestNs } = recording;
    const time = eventTime(fields);
    if (typeof time !== "number" || !(time >= latestNs))
      throw new HistoryError(line, `expected "time" of at least ${latestNs}, as a Recorder writes it`);
    recording.latestNs = time;
    const at = recording.offsetNs + time;
    if (event === undefined) {
      this.#events.push({ at, fault: { ...fields, time: at } });
      return;
    }
    const isInvocation = event.type === "invoke";
    if (isInvocation === open.has(event.process)) {
      const expected = isInvocation ? "the completion of its operation" : "an invocation";
      throw new HistoryError(line, `expected ${expected} from process ${event.process}`);
    }
    const pair = open.get(event.process) ?? this.#events.length;
    if (isInvocation) open.set(event.process, pair);
    else open.delete(event.process);
    const process = `${event.process} of ${file}`;
    this.#events.push({ line, file, at, pair, event: { ...event, process, time: at } });
  }

  /** The events of all files, in the order of their times. */
  sorted(): readonly (TimedEvent | TimedFault)[] {
    return this.#events.sort(invocationsFirst);
  }
}

function checkTogether(clock: RecordingClock, { file, clock: other }: Recording, line: number): void {
  if (clock.recorder === other.recorder)
    throw new HistoryError(
      line,
      `has the same recording as ${file}: pass only the last file that a Recorder saved`,
    );
  if (clock.boot === other.boot && Math.abs(clock.zeroMs - other.zeroMs) <= ZERO_DIFFERENCE_MS_MAX) return;
  const cause =
    clock.boot === other.boot
      ? "the machine restarted or slept, or its time was set, between the recordings"
      : "they were recorded on different machines, or with a restart in between";
  throw new HistoryError(
    line,
    `cannot be merged with ${file}, because their times are not from one clock: ${cause}. Record all clients on one machine`,
  );
}

/** When a recording began, in milliseconds since 1970. */
export function startMsOf({ zeroMs, startNs }: RecordingClock): number {
  return zeroMs + Number(startNs) / NS_PER_MS;
}

/** Validates the field `clock`. Throws a HistoryError. */
export function clockOf(given: unknown, line: number): RecordingClock {
  const { recorder, boot, zeroMs, startNs }: Fields = Object(given);
  const hasNames = typeof recorder === "string" && typeof boot === "string";
  if (hasNames && typeof zeroMs === "number" && typeof startNs === "string" && /^\d+$/.test(startNs))
    return { recorder, boot, zeroMs, startNs };
  throw new HistoryError(line, 'expected "clock" as a Recorder writes it');
}

import { textOf } from "./canonical.ts";
import { eventOf, type Fields, isMap, type LocatedEvent } from "./event.ts";
import { HistoryError } from "./history-error.ts";
import type { Notes } from "./notes.ts";

const FIELDS = new Set([
  ...["f", "key", "value", "input", "output", "result", "call", "return"],
  ...["type", "process", "client", "clientid", "note"],
]);

const ISO_TIME = /^\d{4}-\d\d-\d\d[T ]/;

function isRecordField(name: string, { type, details }: Fields): boolean {
  return FIELDS.has(name) || (name === "details" && isMap(details)) || (name === "error" && type !== "ok");
}

/** An event derived from an operation record, with the fields needed to merge several files. */
export interface TimedEvent extends LocatedEvent {
  readonly at: number;
  readonly file: string | undefined;
}

/** Whether the fields describe a whole operation instead of one event. */
export function isRecord(fields: Fields): boolean {
  const hasCall = fields.call !== undefined || fields.Call !== undefined;
  return hasCall && (fields.type === undefined || fields.return !== undefined || fields.type === "info");
}

/** Collects operations that have a call time and a return time, in any order and from several files. */
export class TimedRecords {
  readonly #events: TimedEvent[] = [];
  readonly #notes: Notes;

  constructor(notes: Notes) {
    this.#notes = notes;
  }

  /** Also accepts the capitalized fields of porcupine's `Operation`. */
  add(given: Fields, line: number, file: string | undefined): void {
    const fields: Fields = Object.fromEntries(
      Object.entries(given).map(([name, value]) => [name.toLowerCase(), value]),
    );
    const { f = "call", key, value, input = value, output, result, error, details, note } = fields;
    const own = fields.process ?? fields.client ?? fields.clientid;
    const process = file === undefined ? (own ?? 0) : own === undefined ? file : `${own} of ${file}`;
    const calledAt = timeOf("call", fields.call, line);
    const hasReturned = fields.return !== undefined && fields.return !== null;
    const returnedAt = hasReturned ? timeOf("return", fields.return, line) : calledAt;
    if (returnedAt < calledAt) throw new HistoryError(line, 'expected "return" to be no earlier than "call"');
    const type = fields.type ?? (hasReturned && !error ? "ok" : "info");
    if (type === "invoke" || (type === "ok" && !hasReturned)) {
      throw new HistoryError(line, 'expected "type" as fail, info, or ok together with "return"');
    }
    if (!hasReturned && fields.type === undefined && !error && (output ?? result ?? null) !== null) {
      throw new HistoryError(
        line,
        'expected "return" in an operation that has an output; if its outcome is unknown, add "type": "info"',
      );
    }
    const unused = this.#notes.addUnusedFields(fields, isRecordField, line);
    const dateMs = ISO_TIME.test(String(fields.call)) ? calledAt : undefined;
    const invoke = { process, type: "invoke", f, key, value: input, details, note };
    const place = { line, file, pair: this.#events.length };
    this.#events.push(
      { ...place, at: calledAt, event: eventOf(invoke, line, unused, dateMs) },
      {
        ...place,
        at: returnedAt,
        event: eventOf({ process, type, f, key, value, output, result, error }, line),
      },
    );
  }

  get isEmpty(): boolean {
    return this.#events.length === 0;
  }

  /** The events in the order of their times. */
  sorted(): readonly TimedEvent[] {
    return this.#events.sort(invocationsFirst);
  }
}

type Sortable = Pick<TimedEvent, "at"> & Partial<Pick<TimedEvent, "event">>;

/**
 * Orders events by time. On a tie, invocations precede completions, so that a coarse clock cannot make a legal
 * history illegal.
 */
export function invocationsFirst(a: Sortable, b: Sortable): number {
  return a.at - b.at || Number(b.event?.type === "invoke") - Number(a.event?.type === "invoke");
}

function timeOf(name: string, value: unknown, line: number): number {
  const text = String(value);
  const time = ISO_TIME.test(text) ? isoTimeMs(text) : text.trim() === "" ? Number.NaN : Number(text);
  if (Number.isFinite(time)) return time;
  throw new HistoryError(line, `expected "${name}" as a number or an ISO 8601 time, found ${textOf(value)}`);
}

/** Keeps the microseconds that `Date.parse` drops. Without them, fast operations would all be concurrent. */
function isoTimeMs(text: string): number {
  const [, fraction = "0"] = /:\d\d\.\d{3}(\d+)/.exec(text) ?? [];
  return Date.parse(text) + Number(`0.${fraction}`);
}

import { canonical } from "./canonical.ts";
import { HistoryError } from "./history-error.ts";

/**
 * What an event reports: an operation was invoked, happened, did not happen, or ended with an unknown
 * outcome.
 */
export type EventType = "invoke" | "ok" | "fail" | "info";

/** One line of a history file. */
export interface HistoryEvent {
  /** The calling process, which performs one operation at a time. */
  readonly process: number | string;
  /** What the event reports. */
  readonly type: EventType;
  /** The function called. */
  readonly f: string;
  /** The key of the target object. Absent if the history has only one object. */
  readonly key?: number | string | undefined;
  /** The argument, and for an ok read the value read. */
  readonly value?: unknown;
  /**
   * The call's return value. A completion can use it instead of `value`, which may merely repeat the
   * argument.
   */
  readonly output?: unknown;
  /** For an ok compare-and-swap: whether it swapped; absent means that it did. */
  readonly result?: boolean | undefined;
  /** The error behind a failure or an unknown outcome. It does not affect the verdict. */
  readonly error?: unknown;
  /** Fields to show with a violation, such as the server that responded. They do not affect the verdict. */
  readonly details?: Readonly<Record<string, unknown>> | undefined;
  /** A human-readable note on how the operation was performed. Checkers ignore it. */
  readonly note?: string;
  /**
   * The time, as any number that never decreases from line to line; a run writes nanoseconds since its start.
   */
  readonly time?: number | undefined;
}

/** The `note` of a `fail` or `info` that was caused on purpose. Reports do not chart it as an error. */
export const EXPECTED = "expected";

/** An event as the readers pass it on. The `value` of a completion is its `output`, if it has one. */
export interface ParsedEvent extends HistoryEvent {
  /** The `value` in the file, if there is also an `output`. It must repeat the argument or the output. */
  readonly repeated?: unknown;
  /** When it happened, in milliseconds since 1970, if the history tells. */
  readonly dateMs?: number | undefined;
  /** Whether its note is {@link EXPECTED}. */
  readonly expected?: true;
}

/** An event and its one-based line number. */
export interface LocatedEvent {
  readonly line: number;
  readonly event: ParsedEvent;
  /** Whether the file marks the value as a pair of a key and the actual value. */
  readonly independent?: boolean;
  /**
   * An ID shared by the invocation and completion derived from one record with call and return times.
   * `process` cannot pair them, since such records may overlap within a process.
   */
  readonly pair?: number | undefined;
}

/** An event or a record as it is in a file, before validation. */
export type Fields = Readonly<Record<string, unknown>>;

const TYPES: readonly string[] = ["invoke", "ok", "fail", "info"] satisfies EventType[];

function isEventType(type: unknown): type is EventType {
  return typeof type === "string" && TYPES.includes(type);
}

function isName(name: unknown): name is number | string {
  return typeof name === "string" || (typeof name === "number" && Number.isFinite(name));
}

function show(value: unknown): string {
  return value === undefined ? "nothing" : canonical(value);
}

/**
 * Returns the `time` of an event or a fault, before validation. EDN's large integers are rounded as JSON's
 * are, which changes no verdict, because the order of the lines counts.
 */
export function eventTime({ time }: Fields): unknown {
  return typeof time === "bigint" ? Number(time) : (time ?? undefined);
}

/**
 * Makes an event from the fields in a file; throws {@link HistoryError} if they are invalid. The fields that
 * the check does not use become details.
 */
export function eventOf(fields: Fields, line: number, unused?: Fields, dateMs?: number): ParsedEvent {
  const process = fields.process;
  if (!isName(process))
    throw new HistoryError(line, `expected "process" as a number or string, found ${show(process)}`);
  const type = fields.type;
  if (!isEventType(type)) {
    throw new HistoryError(line, `expected "type" as one of ${TYPES.join(", ")}, found ${show(type)}`);
  }
  // Transactions in Elle's format may omit `f`.
  const f = fields.f ?? "txn";
  if (typeof f !== "string") throw new HistoryError(line, `expected "f" as a string, found ${show(f)}`);
  const key = fields.key ?? undefined;
  if (key !== undefined && !isName(key)) {
    throw new HistoryError(line, `expected "key" as a number or string, or absent, found ${show(key)}`);
  }
  const result = fields.result ?? undefined;
  if (result !== undefined && typeof result !== "boolean") {
    throw new HistoryError(line, `expected "result" as true or false, or absent, found ${show(result)}`);
  }
  const time = eventTime(fields);
  if (time !== undefined && (typeof time !== "number" || !Number.isFinite(time))) {
    throw new HistoryError(line, `expected "time" as a number, found ${show(time)}`);
  }
  const { value, input, output, error } = fields;
  if (type === "invoke" && value !== undefined && input !== undefined && show(value) !== show(input)) {
    throw new HistoryError(line, `expected the argument in "value" or "input", found different ones in both`);
  }
  const isOutput = type !== "invoke" && output !== undefined;
  const event = {
    process,
    type,
    f,
    key,
    value: isOutput ? output : type === "invoke" && value === undefined ? input : value,
    output: isOutput ? output : undefined,
    repeated: isOutput ? value : undefined,
    result,
    error,
    time,
    dateMs,
    details: detailsOf(fields, unused),
  };
  return fields.note === EXPECTED ? { ...event, expected: true } : event;
}

function detailsOf({ details, note }: Fields, unused: Fields | undefined): Fields | undefined {
  if (details === undefined && note === undefined) return unused;
  return { ...unused, ...(isMap(details) && details), ...(note !== undefined && { note }) };
}

export function isMap(value: unknown): value is Fields {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

/** Whether the checker uses a field of an event, or the field is known to have no meaning for it. */
export function isEventField(name: string, fields: Fields): boolean {
  switch (name) {
    case "process":
    case "type":
    case "f":
    case "key":
    case "value":
    case "time":
    case "input":
    case "note":
    // Jepsen numbers its events.
    case "index":
      return true;
    case "details":
      return isMap(fields.details);
    case "clock":
      return beginsRecording(fields);
    case "output":
    case "result":
      return fields.type !== "invoke";
    case "error":
      return fields.type === "fail" || fields.type === "info";
    default:
      return false;
  }
}

/** Whether a line is the first of a recorder. Other programs may mean something else by `clock`. */
export function beginsRecording({ clock }: Fields): boolean {
  return typeof clock === "object" && clock !== null && "recorder" in clock;
}

import { existsSync, readFileSync } from "node:fs";
import { readLines } from "../checks/lines.ts";
import { textOf } from "../history/canonical.ts";
import type { DialectName } from "../history/dialect.ts";
import type { EventType, Fields, LocatedEvent } from "../history/event.ts";
import { eventTime } from "../history/event.ts";
import { EventReader, type HistoryText } from "../history/event-reader.ts";
import { type Invocation, OpenInvocations } from "../history/invocation.ts";
import { NS_PER_MS } from "../history/recordings.ts";
import { type OutcomeCounts, outcomeOf, Tally } from "./tally.ts";

/**
 * Maximum number of operations in a report. A browser can still draw this many, and the page is about 10 MiB.
 */
export const OPERATIONS_MAX = 100_000;

/** Maximum length of a value in a report. */
const VALUE_CHARACTERS_MAX = 80;

/** An operation in a report. */
export interface RecordedOperation {
  readonly process: string;
  readonly f: string;
  readonly key: string;
  /** Its argument, or its result. */
  readonly value: string;
  /** How it ended; `info` if the outcome is unknown. */
  readonly type: Exclude<EventType, "invoke">;
  /** Whether it failed or has an unknown outcome, other than by a refusal or on purpose. */
  readonly isError: boolean;
  /**
   * The start time in milliseconds since the first event, or as an event count if the history has no
   * timestamps.
   */
  readonly startedAt: number;
  /** In the same unit as `startedAt`; the end of the history if the operation never completed. */
  readonly endedAt: number;
  /** The line of its invocation. */
  readonly line: number;
}

/** A period during which a fault was active. */
export interface RecordedFault {
  readonly nemesis: string;
  readonly description: string;
  readonly startedAt: number;
  readonly endedAt: number;
}

/** The events of a history, for a report. */
export interface RunRecord {
  readonly operations: readonly RecordedOperation[];
  readonly faults: readonly RecordedFault[];
  /** The duration in milliseconds, or in events if the history has no times. */
  readonly duration: number;
  /** Whether times are in milliseconds. */
  readonly isTimed: boolean;
  /** The time of day of the first event, in milliseconds since 1970, if the history tells. */
  readonly startMs: number | undefined;
  /** Outcome counts by function, including omitted operations, as a run prints them. */
  readonly counts: Readonly<Record<string, OutcomeCounts>>;
  /** The number of operations left out beyond {@link OPERATIONS_MAX}. */
  readonly omitted: number;
}

/** A line of a run's nemesis log. */
interface NemesisLine {
  readonly time: number;
  readonly nemesis: string;
  readonly action: "strike" | "heal";
  readonly description: string;
}

/**
 * Reads a history and, if there is one, the log of its faults. Throws a HistoryError and the file system's
 * errors.
 */
export function readRecord(historyPath: string, nemesisPath: string | undefined): RunRecord {
  return recordOfTexts([{ lines: readLines(historyPath) }], nemesisPath);
}

/** Like `readRecord`, for a history from any source. */
export function recordOfTexts(
  texts: readonly HistoryText[],
  nemesisPath: string | undefined,
  dialect?: DialectName,
): RunRecord {
  const open = new OpenInvocations();
  const operations: RecordedOperation[] = [];
  const tally = new Tally();
  const startedAt = new Map<Invocation["position"], number>();
  let events = 0;
  let first: number | undefined;
  let startMs: number | undefined;
  let last = 0;
  let isTimed = true;
  let omitted = 0;
  const take = (invocation: Invocation, endedAt: number): void => {
    const began = startedAt.get(invocation.position) ?? 0;
    startedAt.delete(invocation.position);
    tally.add(invocation.invoke.f, completionOf(invocation));
    if (operations.length < OPERATIONS_MAX) operations.push(recordOf(invocation, began, endedAt));
    else omitted += 1;
  };
  const onEvent = (located: LocatedEvent): void => {
    const { event } = located;
    events += 1;
    if (event.time === undefined) isTimed = false;
    const time = isTimed && event.time !== undefined ? event.time / NS_PER_MS : events;
    if (first === undefined && isTimed) startMs = event.dateMs;
    first ??= time;
    last = time - first;
    if (event.type === "invoke") startedAt.set(events, last);
    const invocation = open.add(located, events);
    if (invocation !== undefined) take(invocation, last);
  };
  const marks: RecordedFault[] = [];
  const onFault = (fields: Fields): void => {
    const { f = "nemesis", value, error = "" } = fields;
    const time = eventTime(fields);
    const at = isTimed && first !== undefined && typeof time === "number" ? time / NS_PER_MS - first : last;
    const description = shortened(
      `${f} ${value === undefined || value === null ? error : textOf(value)}`.trim(),
    );
    if (marks.length < OPERATIONS_MAX)
      marks.push({ nemesis: String(f), description, startedAt: at, endedAt: at });
  };
  new EventReader({ event: onEvent, fault: onFault }, dialect).read(texts);
  for (const invocation of open.rest()) take(invocation, last);
  const faults =
    isTimed && nemesisPath !== undefined ? readFaults(nemesisPath, (first ?? 0) * NS_PER_MS, last) : [];
  return {
    operations,
    faults: [...faults, ...withPeriods(marks)],
    duration: last,
    isTimed,
    startMs,
    omitted,
    counts: tally.byFunction(),
  };
}

/** Returns an operation's outcome, which is unknown if it never completed. */
function completionOf({ completion }: Invocation): Parameters<typeof outcomeOf>[0] {
  const type = completion?.event.type;
  return type === "ok" || type === "fail" ? { type, result: completion?.event.result } : { type: "info" };
}

function recordOf(invocation: Invocation, startedAt: number, endedAt: number): RecordedOperation {
  const { invoke, line, completion } = invocation;
  const value = completion?.event.value ?? invoke.value;
  const text = value === undefined || value === null ? "" : textOf(value);
  return {
    process: String(invoke.process),
    f: invoke.f,
    key: invoke.key === undefined ? "" : String(invoke.key),
    value: shortened(text),
    type: outcomeOf(completionOf(invocation)),
    isError: completion?.event.type !== "ok" && completion?.event.expected !== true,
    startedAt,
    endedAt,
    line,
  };
}

function shortened(text: string): string {
  return text.length > VALUE_CHARACTERS_MAX ? `${text.slice(0, VALUE_CHARACTERS_MAX)}...` : text;
}

/**
 * Pairs each `start-NAME` event with the next `stop-NAME` to form a fault period, following Jepsen's naming
 * convention.
 */
function withPeriods(marks: readonly RecordedFault[]): RecordedFault[] {
  const periods = [...marks];
  const started = new Map<string, readonly [index: number, start: RecordedFault]>();
  for (const [index, mark] of marks.entries()) {
    const [, verb, name = ""] = /^(start|stop)(.*)$/.exec(mark.nemesis) ?? [];
    const open = started.get(name);
    if (verb === "start") started.set(name, [index, mark]);
    if (verb !== "stop" || open === undefined) continue;
    periods[open[0]] = { ...open[1], endedAt: mark.startedAt };
    started.delete(name);
  }
  return periods;
}

function readFaults(path: string, beganAtNs: number, end: number): RecordedFault[] {
  if (!existsSync(path)) return [];
  const faults: RecordedFault[] = [];
  const active = new Map<string, NemesisLine>();
  const at = ({ time }: NemesisLine): number => (time - beganAtNs) / NS_PER_MS;
  for (const text of readFileSync(path, "utf8").split("\n")) {
    if (text === "") continue;
    const event = JSON.parse(text) as NemesisLine;
    const name = `${event.nemesis} ${event.description}`;
    const began = active.get(name);
    if (event.action === "strike") active.set(name, event);
    else if (began !== undefined) {
      active.delete(name);
      faults.push({ ...pick(began), startedAt: at(began), endedAt: at(event) });
    }
  }
  for (const began of active.values()) faults.push({ ...pick(began), startedAt: at(began), endedAt: end });
  return faults;
}

function pick({ nemesis, description }: NemesisLine): { nemesis: string; description: string } {
  return { nemesis, description };
}

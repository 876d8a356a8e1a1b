import { textOf } from "./canonical.ts";
import type { Fields } from "./event.ts";
import type { Invocation } from "./invocation.ts";

/** The longest detail that is kept, in characters of JSON. The details of all operations stay in memory. */
const DETAIL_CHARACTERS_MAX = 200;

/** Where an operation is in a history, and what else the history says about it. */
export interface Origin {
  /** The calling process. */
  readonly process: number | string;
  /** The line of its invocation. */
  readonly invokeLine: number;
  /** The line of its completion; absent when its outcome is unknown. */
  readonly completionLine?: number;
  /** When it was invoked, in ISO 8601; absent unless the history tells the time of day. */
  readonly time?: string;
  /** The fields that the recording added, such as the server that responded. */
  readonly details?: Readonly<Record<string, unknown>>;
}

/** The origins of all operations, by ID. They are stored in columns, since a history may have millions. */
export class Origins {
  readonly #processes: (number | string)[] = [];
  readonly #invokeLines: number[] = [];
  /** 0 for an unknown outcome. */
  readonly #completionLines: number[] = [];
  readonly #datesMs: number[] = [];
  readonly #details = new Map<number, string>();

  add({ invoke, line, completion }: Invocation, isKnown: boolean): void {
    const id = this.#processes.push(invoke.process) - 1;
    this.#invokeLines.push(line);
    this.#completionLines.push(isKnown ? (completion?.line ?? 0) : 0);
    if (invoke.dateMs !== undefined) this.#datesMs[id] = invoke.dateMs;
    const later = completion?.event.details;
    if (invoke.details || later) this.#details.set(id, abridged({ ...invoke.details, ...later }));
  }

  of(id: number): Origin {
    const [process, invokeLine] = [this.#processes[id], this.#invokeLines[id]];
    if (process === undefined || invokeLine === undefined)
      throw new RangeError(`the history has no operation ${id}`);
    const completionLine = this.#completionLines[id];
    const time: string | null = new Date(this.#datesMs[id] ?? Number.NaN).toJSON();
    const details = this.#details.get(id);
    return {
      process,
      invokeLine,
      ...(completionLine ? { completionLine } : {}),
      ...(time ? { time } : {}),
      ...(details ? { details: JSON.parse(details) } : {}),
    };
  }
}

function abridged(details: Fields): string {
  const whole = textOf(details);
  if (whole.length <= DETAIL_CHARACTERS_MAX) return whole;
  const entries = Object.entries(details).map(([name, value]) => {
    const { length } = textOf(value);
    return [name, length <= DETAIL_CHARACTERS_MAX ? value : `(${length} characters)`];
  });
  return textOf(Object.fromEntries(entries));
}

/** Formats an origin, such as `process 0, lines 1-2, 2027-01-09T12:00:00.000Z, server "a"`. */
export function describeOrigin({ process, invokeLine, completionLine, time, details = {} }: Origin): string {
  // A record with call and return times has only one line.
  const isOneLine = completionLine === undefined || completionLine === invokeLine;
  return [
    `process ${process}`,
    isOneLine ? `line ${invokeLine}` : `lines ${invokeLine}-${completionLine}`,
    ...(completionLine === undefined ? ["outcome unknown"] : []),
    ...(time === undefined ? [] : [time]),
    ...Object.entries(details).map(([name, value]) => `${textOf(name).slice(1, -1)} ${textOf(value)}`),
  ].join(", ");
}

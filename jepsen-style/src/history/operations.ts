import type { Operation } from "../models/model.ts";
import { canonical, InexactNumber } from "./canonical.ts";
import type { DialectName } from "./dialect.ts";
import type { LocatedEvent } from "./event.ts";
import { EventReader } from "./event-reader.ts";
import { HistoryError } from "./history-error.ts";
import { type Invocation, OpenInvocations } from "./invocation.ts";
import type { Notes } from "./notes.ts";
import { type Origin, Origins } from "./origin.ts";
import { type Changes, type FunctionOutcomes, OutcomeCounter } from "./outcomes.ts";
import { type Ending, Results, type Signature } from "./results.ts";

/** The outcome of an operation whose call is to be decoded. */
export type CallOutcome = "ok" | "unknown";

/**
 * Turns an invocation into a call of a model. With outcome `unknown` only the invocation counts. Throws a
 * HistoryError for a function the model does not have or a value it cannot take.
 */
export type DecodeCall<Call> = (invocation: Invocation, outcome: CallOutcome, notes: Notes) => Call;

/** A history ready for a checker. */
export interface History<Call> {
  /** The operations that happened or may have; their times are positions among the events. */
  readonly operations: readonly Operation<Call>[];
  /** Returns the location of an operation in the history file. */
  originOf(operation: Operation<Call>): Origin;
  /** The number of operations with an unknown outcome. */
  readonly indeterminate: number;
  readonly notes: Notes;
  /** The outcomes of all operations, including failed ones. */
  readonly functions: readonly FunctionOutcomes[];
  readonly changes: Changes;
  /** Whether no invocation has a key, and every argument could be a pair of a key and a value. */
  readonly looksIndependent: boolean;
}

/** How to read a history. */
export interface ReadOptions<Call> {
  /** The format; by default detected from the first line. */
  readonly dialect?: DialectName | undefined;
  /**
   * Whether values are pairs of a key and the actual value, as jepsen.independent writes them; by default if
   * the file marks them.
   */
  readonly independent?: boolean | undefined;
  /** Whether a call never changes its object. By default any call may. */
  readonly readsOnly?: ((call: Call) => boolean) | undefined;
  /** Returns what a function takes and returns. By default, all of that is left to the decoder. */
  readonly signatureOf?: (f: string) => Signature;
}

/** Reads a history for a model, line by line, keeping only its operations in memory. */
export class HistoryReader<Call> {
  readonly events: EventReader;
  readonly #decode: DecodeCall<Call>;
  readonly #options: ReadOptions<Call>;
  readonly #open = new OpenInvocations();
  readonly #results: Results;
  readonly #outcomes = new OutcomeCounter();
  readonly #operations: Operation<Call>[] = [];
  readonly #origins = new Origins();
  #looksIndependent = true;
  #events = 0;
  #indeterminate = 0;

  constructor(decode: DecodeCall<Call>, options: ReadOptions<Call> = {}) {
    this.#decode = decode;
    this.#options = options;
    this.events = new EventReader({ event: (located) => this.#add(located) }, options.dialect);
    this.#results = new Results(options.signatureOf ?? (() => "custom"), this.events.notes);
  }

  /** Ends the history. Throws a {@link HistoryError} if it has no events, since that proves nothing. */
  end(): History<Call> {
    if (this.#events === 0)
      throw new HistoryError(Math.max(1, this.events.lines), "expected a history, found no operation");
    for (const invocation of this.#open.rest()) this.#take(invocation);
    return {
      operations: this.#operations,
      originOf: ({ id }) => this.#origins.of(id),
      notes: this.events.notes,
      functions: this.#outcomes.functions,
      changes: this.#outcomes.changes,
      looksIndependent: this.#looksIndependent,
      indeterminate: this.#indeterminate,
    };
  }

  #add(located: LocatedEvent): void {
    const { line, event, independent = false } = located;
    this.#events += 1;
    const own = (this.#options.independent ?? independent) ? withKey(event, line) : event;
    if (own.type === "invoke")
      this.#looksIndependent &&= own.key === undefined && isPair(own.value) && isKey(own.value[0]);
    // One line may contain several events, so they are ordered by number, not by line.
    const invocation = this.#open.add(own === event ? located : { ...located, event: own }, this.#events);
    if (invocation !== undefined) this.#take(invocation);
  }

  #take(invocation: Invocation): void {
    const { completion, line } = invocation;
    let type: Ending;
    let call: Call;
    try {
      type = this.#results.endingOf(invocation);
      call = this.#decode(
        invocation,
        type === "ok" || type === "refused" ? "ok" : "unknown",
        this.events.notes,
      );
    } catch (error) {
      if (error instanceof InexactNumber) throw new HistoryError(completion?.line ?? line, error.message);
      throw error;
    }
    this.#outcomes.add(invocation, type, this.#options.readsOnly?.(call) === true);
    // Operations that did not happen are decoded as well, so that no malformed line goes unnoticed.
    if (type === "fail") {
      this.events.notes.add("failed", completion?.line ?? line);
      return;
    }
    if (type === "info") this.#indeterminate += 1;
    const known = type !== "info";
    const completedAt = known ? this.#events : undefined;
    const operation = { id: this.#operations.length, call, invokedAt: invocation.position, completedAt };
    this.#operations.push(
      known || completion === undefined ? operation : { ...operation, abandonedAt: this.#events },
    );
    this.#origins.add(invocation, known);
  }
}

function isPair(value: unknown): value is [unknown, unknown] {
  return Array.isArray(value) && value.length === 2;
}

function isKey(key: unknown): key is number | string {
  return typeof key === "string" || typeof key === "number";
}

function withKey(event: LocatedEvent["event"], line: number): LocatedEvent["event"] {
  const pair: unknown = event.value;
  if (isPair(event.repeated)) {
    // The key is in `value`, so `output` needs none.
    const [key, repeated] = event.repeated;
    const output = isPair(pair) && pair[0] === key ? pair[1] : pair;
    return {
      ...withKey({ ...event, value: event.repeated, repeated: undefined }, line),
      value: output,
      output,
      repeated,
    };
  }
  // A completion need not repeat the key-value pair of its invocation.
  if (event.type !== "invoke" && (pair === null || pair === undefined)) return event;
  if (!isPair(pair)) {
    // Jepsen may write the reason in place of the value.
    if (event.type === "fail" || event.type === "info") return event;
    throw new HistoryError(
      line,
      `expected "value" as [key, value], found ${pair === undefined ? "nothing" : canonical(pair)}`,
    );
  }
  const [key, value]: unknown[] = pair;
  if (!isKey(key)) {
    throw new HistoryError(line, `expected the key as a number or string, found ${canonical(key)}`);
  }
  return { ...event, key, value, output: event.output === undefined ? undefined : value };
}

/** Reads a history for a model from a text. Throws a HistoryError with the line and what was expected. */
export function readHistory<Call>(
  text: string,
  decode: DecodeCall<Call>,
  options: ReadOptions<Call> = {},
): History<Call> {
  const reader = new HistoryReader(decode, options);
  reader.events.read([{ lines: text.split("\n") }]);
  return reader.end();
}

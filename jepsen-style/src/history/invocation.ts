import { canonical } from "./canonical.ts";
import type { LocatedEvent, ParsedEvent } from "./event.ts";
import { HistoryError } from "./history-error.ts";

/** An operation in a file: its invocation and its completion. */
export interface Invocation {
  /** The line of the invocation. */
  readonly line: number;
  /** Its position among the events. */
  readonly position: number;
  /** The invocation. */
  readonly invoke: ParsedEvent;
  /** The completion event and its line. A missing completion is treated as `info` (unknown outcome). */
  readonly completion: LocatedEvent | undefined;
}

/**
 * Pairs invocations with their completions, and keeps only open ones. After an `info` a process counts as
 * crashed and its operation may take effect at any later time; if its name is used again, it counts as a new
 * process.
 */
export class OpenInvocations {
  /** An idle process keeps its entry, since deleting and adding one for each operation is slow. */
  readonly #open = new Map<number | string, Omit<Invocation, "completion"> | undefined>();

  /**
   * Takes the next event with its position among all events. Returns the operation that it completes, if any.
   * Throws a HistoryError for a second invocation while one is open, or a completion without an invocation.
   */
  add(located: LocatedEvent, position: number): Invocation | undefined {
    const { line, event, pair = event.process } = located;
    const pending = this.#open.get(pair);
    if (event.type === "invoke") {
      if (pending !== undefined) {
        throw new HistoryError(
          line,
          `process ${event.process} invokes ${event.f}, but its ${pending.invoke.f} of line ${pending.line} has not ` +
            "completed; expected its ok, fail or info first",
        );
      }
      this.#open.set(pair, { line, position, invoke: event });
      return undefined;
    }
    if (pending === undefined) {
      throw new HistoryError(
        line,
        `${event.type} of process ${event.process}, which has no operation open; expected an invoke first`,
      );
    }
    if (event.f !== pending.invoke.f) {
      throw new HistoryError(
        line,
        `expected ${event.type} of ${pending.invoke.f}, invoked at line ${pending.line}, found ${event.f}`,
      );
    }
    if (event.key !== undefined && event.key !== pending.invoke.key) {
      throw new HistoryError(
        line,
        `expected the key of line ${pending.line}, ${JSON.stringify(pending.invoke.key ?? null)}, found ` +
          JSON.stringify(event.key),
      );
    }
    if (located.pair === undefined && event.type !== "info") this.#open.set(pair, undefined);
    else this.#open.delete(pair);
    const completion = hasResultInValue(pending.invoke, event)
      ? { ...located, event: { ...event, value: event.repeated, output: undefined, repeated: undefined } }
      : located;
    return { line: pending.line, position: pending.position, invoke: pending.invoke, completion };
  }

  /** The invocations that never completed. */
  rest(): Invocation[] {
    const open = [...this.#open.values()].filter((one) => one !== undefined);
    return open.sort((a, b) => a.position - b.position).map((one) => ({ ...one, completion: undefined }));
  }
}

/** A logger with a fixed set of fields writes `"output": null` beside a result in `value`. */
function hasResultInValue(invoke: ParsedEvent, { output, repeated = null }: ParsedEvent): boolean {
  return output === null && repeated !== null && canonical(repeated) !== canonical(invoke.value ?? null);
}

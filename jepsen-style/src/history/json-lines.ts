import { eventOf, type LocatedEvent } from "./event.js";
import { HistoryError } from "./history-error.js";

/** Jepsen's name for the process that causes faults. */
const NEMESIS = "nemesis";

/** Reads a history in JSON Lines, line by line. Times, if any, must not decrease. */
export class JsonLines {
  readonly #told: (event: LocatedEvent) => void;
  #latest = Number.NEGATIVE_INFINITY;

  constructor(told: (event: LocatedEvent) => void) {
    this.#told = told;
  }

  /**
   * Reads one line. Throws a HistoryError when it is not an event or its time is below that of an earlier
   * line.
   */
  read(text: string, line: number): void {
    const fields = new Map<string, unknown>(Object.entries(parseObject(text, line)));
    // The nemesis is not a client.
    if (fields.get("process") === NEMESIS) return;
    const event = eventOf(fields, line);
    if (event.time !== undefined) {
      if (event.time < this.#latest) {
        throw new HistoryError(
          line,
          `expected "time" of at least ${this.#latest}, as on an earlier line, found ${event.time}`,
        );
      }
      this.#latest = event.time;
    }
    this.#told({ line, event });
  }

  /** Nothing to do: every line is complete in itself. */
  end(): void {}
}

function parseObject(text: string, line: number): object {
  let parsed: unknown;
  try {
    parsed = JSON.parse(text);
  } catch (cause) {
    const reason = cause instanceof Error ? cause.message : String(cause);
    throw new HistoryError(line, `expected one JSON object (${reason})`);
  }
  if (typeof parsed !== "object" || parsed === null || Array.isArray(parsed)) {
    throw new HistoryError(line, "expected a JSON object with process, type, f, key, value and time");
  }
  return parsed;
}

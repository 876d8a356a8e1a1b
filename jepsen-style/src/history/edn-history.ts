import { EdnError, parseEdn } from "./edn.js";
import { EdnForms } from "./edn-forms.js";
import { eventOf, type LocatedEvent } from "./event.js";
import { HistoryError } from "./history-error.js";

/** Jepsen's tag for a value that is a pair of a key and the actual value. */
const INDEPENDENT = "#jepsen.independent/tuple";

/** The name of a keyword, or the value itself. */
export function nameOf(value: unknown): unknown {
  return typeof value === "string" && value.startsWith(":") ? value.slice(1) : value;
}

/** Parses EDN; errors name the line. */
export function parseEdnAt(text: string, line: number): unknown {
  try {
    return parseEdn(text);
  } catch (error) {
    if (error instanceof EdnError) throw new HistoryError(line, error.message);
    throw error;
  }
}

/**
 * Reads a history in EDN, as used by Jepsen, Knossos, Elle and porcupine: maps with `:process`, `:type`, `:f`
 * and `:value`, one after the other or in one vector. Processes that are not numbers, such as the nemesis,
 * are not clients and are skipped.
 */
export class EdnHistory {
  readonly #forms: EdnForms;

  constructor(told: (event: LocatedEvent) => void) {
    this.#forms = new EdnForms((form, line) => {
      // A bracket alone on the first line may begin either.
      if (/^\{\s*"\w+"\s*:\s/.test(form)) {
        throw new HistoryError(
          line,
          "expected one event per line, found a JSON array; convert it with jq -c '.[]'",
        );
      }
      const map = parseEdnAt(form, line);
      const fields = new Map(
        Object.entries(Object(map)).map(([name, value]) => [String(nameOf(name)), value]),
      );
      if (typeof fields.get("process") === "string") return;
      fields.set("type", nameOf(fields.get("type")));
      fields.set("f", nameOf(fields.get("f")));
      told({ line, event: eventOf(fields, line), independent: form.includes(INDEPENDENT) });
    });
  }

  /** Reads one line. Throws a HistoryError if it does not belong in a history. */
  read(text: string, line: number): void {
    this.#forms.read(text, line);
  }

  /** Throws a HistoryError when the file ends within an event. */
  end(line: number): void {
    this.#forms.end(line);
  }
}

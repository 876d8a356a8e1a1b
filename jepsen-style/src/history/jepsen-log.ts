import { parseFirstEdn } from "./edn.ts";
import { atLine, type Dialect, INDEPENDENT, type OnFields } from "./formats.ts";
import { HistoryError, requireText } from "./history-error.ts";

/** What precedes an event in jepsen.log, as in `INFO jepsen.util - `. history.txt has only the events. */
const LOGGER = /\bjepsen\.(?:util|print)(?::| -)?\s+/;
/** Process, type and function, with tabs or spaces. The value and perhaps an error follow. */
const EVENT = /^\s*(\S+)\s+:(invoke|ok|fail|info)\s+(?::(\S+)|nil)\s*(.*)$/s;
/** A line that seems to be a damaged event. */
const DAMAGED = /^\s*(?:\d+\s+:|\S+\s+:(?:invoke|ok|fail|info)\b)/;
/** A hint for the checker at the end of a line in porcupine's longer logs, not needed here. */
const HINT = /\s+:hint\s+\d+\s*$/;

/** Reads jepsen.log or history.txt. A `cas` that failed without an error is a comparison that was false. */
export class JepsenLog implements Dialect {
  readonly #onFields: OnFields;
  readonly #onOtherLine: (line: number) => void;
  /**
   * Whether event lines start with a logger prefix. If so, lines without one are part of other log messages,
   * such as Jepsen's analysis.
   */
  #isPrefixed = false;

  constructor(onFields: OnFields, onOtherLine: (line: number) => void) {
    this.#onFields = onFields;
    this.#onOtherLine = onOtherLine;
  }

  read(text: string, line: number): void {
    const logger = LOGGER.exec(text);
    const isBare = logger === null || EVENT.test(text);
    const message = isBare ? text : text.slice(logger.index + logger[0].length);
    const mayBeEvent = !isBare || (!this.#isPrefixed && !/^\s+\D/.test(text));
    const [, name, type, f, rest = ""] = (mayBeEvent && EVENT.exec(message.trimEnd())) || [];
    if (name === undefined) {
      if (mayBeEvent && DAMAGED.test(message)) {
        throw new HistoryError(
          line,
          `expected "jepsen.util - PROCESS :TYPE :F VALUE", found ${JSON.stringify(text)}`,
        );
      }
      this.#onOtherLine(line);
      return;
    }
    this.#isPrefixed ||= !isBare;
    const process = /^\d+$/.test(name) ? Number(name) : name;
    // The rest of the line is an error reason or a fault description, which need not be valid EDN.
    if (type === "info" || (type === "fail" && f !== "cas") || name === ":nemesis") {
      this.#onFields({ process, type, f, value: null, error: rest }, line);
      return;
    }
    const columns = rest.replace(HINT, "") || "nil";
    const { value, length } = atLine(line, () => parseFirstEdn(columns));
    requireText(columns.slice(0, length), line);
    const outcome = type === "fail" && length === columns.length ? { type: "ok", result: false } : { type };
    this.#onFields({ process, f, value, ...outcome }, line, columns.startsWith(INDEPENDENT));
  }
}

import { type DialectName, dialectOf } from "./dialect.ts";
import {
  beginsRecording,
  eventOf,
  type Fields,
  isEventField,
  type LocatedEvent,
  type ParsedEvent,
} from "./event.ts";
import { type Dialect, forms, jsonLines, nameOf, type OnFields } from "./formats.ts";
import { HistoryError, requireText } from "./history-error.ts";
import { JepsenLog } from "./jepsen-log.ts";
import { Notes } from "./notes.ts";
import { clockOf, NS_PER_MS, Recordings, startMsOf } from "./recordings.ts";
import { isRecord, TimedRecords } from "./timed-records.ts";

/** The text of one file of a history. */
export interface HistoryText {
  /** Set if the history has several files. */
  readonly name?: string | undefined;
  readonly lines: Iterable<string>;
}

/** Receives a history in order. */
export interface EventSink {
  event(located: LocatedEvent): void;
  /** Receives a nemesis event. */
  fault?(fields: Fields): void;
}

/** Lines to read between two checks of the limits. */
const LINES_PER_CHECK = 4_096;

const ONLY_RECORDINGS =
  "a Recorder's file can be merged only with others that a Recorder of this release saved, since no other file names its clock";

/**
 * Reads the events of a history in any format.
 *
 * Invariant: every line that is not blank reaches the sink, is counted in `notes`, or causes a HistoryError.
 * So does every field.
 */
export class EventReader {
  readonly notes = new Notes();
  /** Lines read so far, in all files. */
  lines = 0;
  readonly #sink: EventSink;
  readonly #dialect: DialectName | undefined;
  readonly #records = new TimedRecords(this.notes);
  readonly #recordings = new Recordings();
  /**
   * Processes that have a name instead of a number, but count as clients because they have invoked an
   * operation.
   */
  readonly #namedClients = new Set<string>();
  #hasEvents = false;
  #file: string | undefined;
  /** When the current file began, in milliseconds since 1970, if a recorder wrote it. */
  #startMs: number | undefined;
  #latestTime = Number.NEGATIVE_INFINITY;

  constructor(sink: EventSink, dialect: DialectName | undefined) {
    this.#sink = sink;
    this.#dialect = dialect;
  }

  /** Reads all files. Polls `shouldStop` periodically, and returns false if it stopped the read. */
  read(texts: readonly HistoryText[], shouldStop = (): boolean => false): boolean {
    try {
      for (const { name, lines } of texts) {
        this.#file = name;
        this.#startMs = undefined;
        if (!this.#readFile(lines, shouldStop)) return false;
      }
      for (const event of this.#recordings.isEmpty ? this.#records.sorted() : this.#recordings.sorted()) {
        if ("fault" in event) this.#sink.fault?.(event.fault);
        else {
          this.#file = event.file;
          this.#sink.event(event);
        }
      }
      return true;
    } catch (error) {
      if (error instanceof HistoryError && this.#file !== undefined)
        error.message = `${this.#file}: ${error.message}`;
      throw error;
    }
  }

  #readFile(lines: Iterable<string>, shouldStop: () => boolean): boolean {
    let parser: Dialect | undefined;
    let line = 0;
    let cutOff: HistoryError | undefined;
    for (const text of lines) {
      line += 1;
      if (++this.lines % LINES_PER_CHECK === 0 && shouldStop()) return false;
      if (text.trim() === "") continue;
      if (cutOff !== undefined) throw cutOff;
      parser ??= this.#parserOf(this.#dialect ?? dialectOf(text, line));
      try {
        // A Jepsen log may contain invalid UTF-8 in lines that are not events.
        if (!(parser instanceof JepsenLog)) requireText(text, line);
        parser.read(text, line);
      } catch (error) {
        // A recorder may be killed while it writes its last line. The call then has not begun, or stays open.
        if (!(error instanceof HistoryError) || this.#startMs === undefined || isJson(text)) throw error;
        cutOff = error;
      }
    }
    if (cutOff !== undefined) this.notes.add("cutLine", cutOff.line);
    parser?.end?.(line);
    return true;
  }

  #parserOf(dialect: DialectName): Dialect {
    let isFirst = true;
    const onFields: OnFields = (fields, line, independent = false) => {
      if (beginsRecording(fields)) this.#beginRecording(fields, line, isFirst);
      isFirst = false;
      const isFault = this.#isFault(fields);
      if (isFault) this.notes.add("fault", line);
      if (this.#recordings.has(this.#file)) {
        this.#recordings.add(fields, line, isFault ? undefined : this.#eventOf(fields, line));
      } else if (isFault) this.#sink.fault?.(fields);
      else if (!this.#recordings.isEmpty) throw new HistoryError(line, ONLY_RECORDINGS);
      else if (!this.#hasEvents && isRecord(fields)) this.#records.add(fields, line, this.#file);
      else if (this.#file !== undefined || !this.#records.isEmpty) {
        throw new HistoryError(
          line,
          'expected an operation with "call" and "return" times; events cannot be merged with those, or across files, unless a Recorder of this release saved them',
        );
      } else this.#event({ line, event: this.#eventOf(fields, line), independent }, dialect);
    };
    if (dialect === "log") return new JepsenLog(onFields, (line) => this.notes.add("otherLine", line));
    return dialect === "jsonl" ? jsonLines(onFields) : forms(onFields);
  }

  /** A single file needs no merging: the order of its lines counts. */
  #beginRecording(fields: Fields, line: number, isFirst: boolean): void {
    if (!isFirst)
      throw new HistoryError(line, "another recording begins here: pass each Recorder's file separately");
    if (!this.#records.isEmpty) throw new HistoryError(line, ONLY_RECORDINGS);
    const clock = clockOf(fields.clock, line);
    this.#startMs = startMsOf(clock);
    if (this.#file !== undefined) this.#recordings.begin(this.#file, clock, line);
  }

  #eventOf(fields: Fields, line: number): ParsedEvent {
    const unused = this.notes.addUnusedFields(fields, isEventField, line);
    const dateMs = this.#startMs === undefined ? undefined : this.#startMs + Number(fields.time) / NS_PER_MS;
    return eventOf(fields, line, unused, dateMs);
  }

  #isFault(fields: Fields): boolean {
    const { process, type } = fields;
    if (typeof process !== "string") return false;
    if (type === "invoke") this.#namedClients.add(process);
    return (
      nameOf(process) === "nemesis" ||
      (type === "info" && !this.#namedClients.has(process) && !isRecord(fields))
    );
  }

  #event(located: LocatedEvent, dialect: DialectName): void {
    const { time = this.#latestTime } = located.event;
    if (time < this.#latestTime) {
      if (dialect === "jsonl") {
        const message = `expected "time" of at least ${this.#latestTime}, as on an earlier line, found ${time}`;
        throw new HistoryError(located.line, message);
      }
      // Jepsen's threads read the clock before they append an event, so its times may be out of order.
      this.notes.add("earlierTime", located.line);
    }
    this.#latestTime = time;
    this.#hasEvents = true;
    this.#sink.event(located);
  }
}

function isJson(text: string): boolean {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}

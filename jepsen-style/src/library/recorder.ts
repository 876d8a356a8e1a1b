import { existsSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import { InputError, invalidArgument } from "../checks/input-error.ts";
import { MachineClock } from "../history/machine-clock.ts";
import { recordable } from "../models/not-json.ts";
import { jsonOf } from "../models/outputs.ts";
import { type AttemptOptions, attempt, type Invocation, validInvocation } from "./attempt.ts";
import { RecordingFile } from "./recording-file.ts";

/** The options of a {@link Recorder}. */
export interface RecorderOptions extends AttemptOptions {
  /**
   * A new file for the history. Each invocation is appended before its call begins, so the file is complete
   * even if the process is killed.
   */
  readonly file?: string | undefined;
}

/**
 * Records concurrent calls as a history. Inputs and outputs are copied as JSON.
 *
 * @example
 * const recorder = new Recorder({ timeoutMs: 1_000 });
 * await recorder.record({ f: "write", key: "x", input: 1 }, () => store.set("x", 1));
 * await recorder.record({ f: "read", key: "x" }, () => store.get("x"));
 * const { verdict } = check(recorder, "register");
 */
export class Recorder {
  readonly #options: RecorderOptions;
  readonly #lines: string[] = [];
  /** Process numbers without an open operation. */
  readonly #idle: number[] = [];
  readonly #clock = new MachineClock();
  #processes = 0;
  readonly #file: RecordingFile | undefined;
  /** Set once a line could not be written. The file is complete only as long as no further call begins. */
  #writeError: Error | undefined;

  /** Throws InputError if `file` exists, since it may hold the calls of a process that was restarted. */
  constructor(options: RecorderOptions = {}) {
    this.#options = options;
    const { file } = options;
    if (file === undefined) return;
    if (typeof file !== "string") throw invalidArgument("file", "a path", file);
    if (existsSync(file))
      throw new InputError(
        `${file} exists: delete the files of an earlier test, and give each start of a process its own file`,
      );
    this.#file = new RecordingFile(file);
  }

  /** The history so far, in JSON Lines. Reports refer to these line numbers. */
  get lines(): readonly string[] {
    return this.#lines;
  }

  /**
   * Runs `call`, and resolves or rejects as it does; after the timeout, rejects with a TimeoutError. A call
   * that threw or timed out may still take effect, and is recorded as such. If the file cannot be written,
   * rejects without running `call`.
   *
   * A violation shows any further fields of `invocation`, and those that `call` sets in `details`, such as the
   * server that responded.
   */
  async record<Output>(
    invocation: Invocation | (Invocation & Readonly<Record<string, unknown>>),
    call: (signal: AbortSignal, details: Record<string, unknown>) => Output | PromiseLike<Output>,
  ): Promise<Output> {
    const { f, key, input = null, ...further } = validInvocation("record", invocation);
    if (typeof call !== "function") throw invalidArgument("record", "a function that starts the call", call);
    if (this.#writeError !== undefined) throw this.#writeError;
    const process = this.#idle.pop() ?? this.#processes++;
    this.#add({ process, type: "invoke", f, key, value: input, ...detailsField(further) });
    if (this.#writeError !== undefined) throw this.#writeError;
    const details = {};
    const outcome = await attempt((signal) => call(signal, details), this.#options);
    const result =
      outcome.type === "ok" ? { output: recordable(outcome.output) } : { error: String(outcome.error) };
    this.#add({ process, type: outcome.type, f, key, ...result, ...detailsField(details) });
    if (outcome.type !== "info") this.#idle.push(process);
    if (outcome.type === "ok") return outcome.output;
    throw outcome.error;
  }

  /** Marks a fault for the report. `stop-NAME` ends the period that `start-NAME` began. */
  fault(name: string, details?: unknown): void {
    const value = details === undefined ? undefined : recordable(details);
    this.#add({ process: "nemesis", type: "info", f: name, value });
  }

  /** Writes the history so far, for `quorate-jepsen check`. */
  async save(path: string): Promise<void> {
    if (this.#writeError === undefined && this.#file?.isAt(path)) return;
    await writeFile(path, this.#lines.map((line) => `${line}\n`).join(""));
  }

  #add(event: object): void {
    const clock = this.#lines.length === 0 ? this.#clock.description : undefined;
    const line = jsonOf({ ...event, time: this.#clock.elapsedNs, clock });
    this.#lines.push(line);
    if (this.#writeError !== undefined) return;
    try {
      this.#file?.append(line);
    } catch (cause) {
      this.#writeError = new Error(`the call was not made, because the history cannot be written: ${cause}`, {
        cause,
      });
    }
  }
}

function detailsField(details: object): { readonly details?: object } {
  const given = Object.entries(details).filter(([, value]) => value !== undefined);
  if (given.length === 0) return {};
  return { details: Object.fromEntries(given.map(([name, value]) => [name, recordable(value)])) };
}

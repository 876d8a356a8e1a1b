import { writeFile } from "node:fs/promises";
import { invalidArgument } from "../checks/input-error.js";
import { jsonOf } from "../models/outputs.js";
import { type AttemptOptions, attempt, type Invocation, validInvocation } from "./attempt.js";
import { MachineClock } from "./machine-clock.js";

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
  readonly #options: AttemptOptions;
  readonly #lines: string[] = [];
  /** Process numbers without an open operation. */
  readonly #idle: number[] = [];
  readonly #clock = new MachineClock();
  #processes = 0;

  constructor(options: AttemptOptions = {}) {
    this.#options = options;
  }

  /** The history so far, in JSON Lines. Reports refer to these line numbers. */
  get lines(): readonly string[] {
    return this.#lines;
  }

  /**
   * Runs `call`, and resolves or rejects as it does; after the timeout, rejects with a TimeoutError. A call
   * that threw or timed out may still take effect, and is recorded as such.
   */
  async record<Output>(
    invocation: Invocation,
    call: (signal: AbortSignal) => Output | PromiseLike<Output>,
  ): Promise<Output> {
    const { f, key, input = null } = validInvocation("record", invocation);
    if (typeof call !== "function") throw invalidArgument("record", "a function that starts the call", call);
    const process = this.#idle.pop() ?? this.#processes++;
    this.#add({ process, type: "invoke", f, key, value: input });
    const outcome = await attempt(call, this.#options);
    const details =
      outcome.type === "ok" ? { output: outcome.output ?? null } : { error: String(outcome.error) };
    this.#add({ process, type: outcome.type, f, key, ...details });
    if (outcome.type !== "info") this.#idle.push(process);
    if (outcome.type === "ok") return outcome.output;
    throw outcome.error;
  }

  /** Marks a fault for the report. `stop-NAME` ends the period that `start-NAME` began. */
  fault(name: string, details?: unknown): void {
    this.#add({ process: "nemesis", type: "info", f: name, value: details });
  }

  /** Writes the history for `quorate-jepsen check`, which merges the files of one machine's processes. */
  save(file: string): Promise<void> {
    return writeFile(file, `${this.#lines.join("\n")}\n`);
  }

  #add(event: object): void {
    const clock = this.#lines.length === 0 ? this.#clock.description : undefined;
    this.#lines.push(jsonOf({ ...event, time: this.#clock.elapsedNs, ...(clock && { clock }) }));
  }
}

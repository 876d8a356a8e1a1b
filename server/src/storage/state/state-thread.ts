import { Worker } from "node:worker_threads";
import type { StateMeta } from "../../state-machine/state-image.js";
import { CorruptData } from "../errors.js";
import type { DeltaPart } from "./state-writer.js";

/** Milliseconds that a node waits for the thread before it closes or replaces the file: a disk may stall. */
const CLOSE_MS_MAX = 30_000;
/** A small young generation frees the buffers of written values early. */
const YOUNG_GENERATION_MB = 3;

/** The phases of a thread. Long calls end as soon as it is closing. */
export const RUNNING = 0;
const CLOSING = 1;
export const CLOSED = 2;

export interface ThreadData {
  readonly file: string;
  readonly phase: Int32Array;
}

/** The calls that `state-worker.ts` implements. */
export interface StateCalls {
  write: { argument: readonly DeltaPart[]; result: undefined };
  sync: { argument: undefined; result: boolean };
  maintain: { argument: undefined; result: undefined };
  separateValues: { argument: undefined; result: undefined };
  verify: { argument: undefined; result: number };
  copy: { argument: string; result: StateMeta | undefined };
}

export interface StateRequest<Name extends keyof StateCalls> {
  readonly name: Name;
  readonly argument: StateCalls[Name]["argument"];
}

export type StateResponse =
  | { readonly result: unknown }
  | { readonly message: string; readonly code?: string | undefined; readonly isDamage?: boolean };

/** Beside this file, compiled or bundled. Tests import the sources, which a thread cannot run. */
const PROGRAM = new URL(
  "./state-worker.js",
  import.meta.url.replace(/\/src(\/storage\/state\/[\w-]+\.ts)$/, "/dist$1"),
);

/**
 * A thread with its own connection to a state file. It runs calls in order, and keeps the process alive only
 * while one is pending.
 */
export class StateThread {
  readonly #file: string;
  readonly #phase = new Int32Array(new SharedArrayBuffer(4));
  readonly #worker: Worker;
  /** Oldest first. */
  readonly #pending: ((response: StateResponse) => void)[] = [];
  /** The response to all calls once the thread is gone. */
  #end: StateResponse | undefined;

  constructor(file: string) {
    this.#file = file;
    this.#worker = new Worker(PROGRAM, {
      workerData: { file, phase: this.#phase } satisfies ThreadData,
      execArgv: [],
      resourceLimits: { maxYoungGenerationSizeMb: YOUNG_GENERATION_MB },
    });
    this.#worker.on("message", (response: StateResponse) => {
      this.#pending.shift()?.(response);
      if (this.#pending.length === 0) this.#worker.unref();
    });
    this.#worker.on("error", (error: NodeJS.ErrnoException) => {
      this.#end = { message: `the thread that writes ${file} failed: ${error.message}`, code: error.code };
      for (const respond of this.#pending.splice(0)) respond(this.#end);
    });
    this.#worker.unref();
  }

  /**
   * The buffers in `moved` belong to the thread afterwards.
   * @throws CorruptData, or an Error with the code of SQLite, if this call or an earlier one failed.
   */
  async call<Name extends keyof StateCalls>(
    name: Name,
    argument: StateCalls[Name]["argument"],
    moved: readonly ArrayBuffer[] = [],
  ): Promise<StateCalls[Name]["result"]> {
    const response =
      this.#end ??
      (await new Promise<StateResponse>((resolve) => {
        this.#worker.postMessage({ name, argument } satisfies StateRequest<Name>, moved);
        this.#pending.push(resolve);
        this.#worker.ref();
      }));
    if ("result" in response) return response.result as StateCalls[Name]["result"];
    const { message, code, isDamage } = response;
    throw isDamage === true ? new CorruptData(message) : Object.assign(new Error(message), { code });
  }

  /**
   * Blocks until the thread has run the pending calls and closed the file.
   * @throws Error when that takes too long.
   */
  close(): void {
    if (this.#end !== undefined) return;
    this.#end = { message: `${this.#file} was closed` };
    Atomics.store(this.#phase, 0, CLOSING);
    this.#worker.postMessage("close");
    if (Atomics.wait(this.#phase, 0, CLOSING, CLOSE_MS_MAX) === "timed-out") {
      throw new Error(`${this.#file}: a sync did not finish within ${CLOSE_MS_MAX} ms`);
    }
  }
}

import { createRequire } from "node:module";
import { Worker } from "node:worker_threads";
import { EVERY_CONNECTION } from "../sqlite-driver.js";

/**
 * How long a node waits for a sync under way before it closes or replaces the file, in milliseconds: a disk
 * may stall.
 */
const SETTLE_MS_MAX = 30_000;

/**
 * What the thread answers: whether everything was synced, and how many pages the write-ahead log has; or why
 * not.
 */
type Answer =
  | { readonly complete: boolean; readonly pages: number }
  | { readonly code: string; readonly message: string };

/**
 * The program of the thread: a checkpoint, which syncs the write-ahead log, copies it into the database and
 * syncs that. It opens a new connection each time, so that the node finds the file unused in between. It is
 * text because the source runs compiled, bundled and under test, and a file would have a different name in
 * each.
 */
const PROGRAM = `
const { parentPort, workerData } = require("node:worker_threads");
const Database = require(workerData.driver);
const { busy } = workerData;
parentPort.on("message", (file) => {
  let answer;
  try {
    const database = new Database(file, { fileMustExist: true });
    try {
      database.exec("${EVERY_CONNECTION}");
      const [row] = database.pragma("wal_checkpoint(PASSIVE)");
      answer = { complete: row.busy === 0 && row.log === row.checkpointed, pages: row.log };
    } finally {
      database.close();
    }
  } catch (error) {
    answer = { code: String(error.code), message: error.message };
  }
  Atomics.store(busy, 0, 0);
  Atomics.notify(busy, 0);
  parentPort.postMessage(answer);
});`;

/**
 * Makes a SQLite file durable on a thread of its own: a sync on the event loop would block it for some ten
 * milliseconds. The thread starts with the first sync and does not keep the process alive.
 */
export class BackgroundSync {
  readonly #file: string;
  /** 1 while the thread has the file open. */
  readonly #busy = new Int32Array(new SharedArrayBuffer(4));
  /** How many pages the write-ahead log had in the last sync. */
  pages = 0;
  #worker: Worker | undefined;
  #answered: ((answer: Answer) => void) | undefined;

  constructor(file: string) {
    this.#file = file;
  }

  /** Whether a sync is under way. */
  get isRunning(): boolean {
    return this.#answered !== undefined;
  }

  /**
   * Begins a sync; to be called only while none is under way. Resolves with whether everything written before
   * the call is durable: it is not if somebody was reading from the file, and then the next sync makes up for
   * it.
   * @throws Error with the code of SQLite when the disk refuses.
   */
  async run(): Promise<boolean> {
    const answer = await new Promise<Answer>((resolve) => {
      this.#answered = resolve;
      this.#worker ??= this.#start();
      Atomics.store(this.#busy, 0, 1);
      this.#worker.postMessage(this.#file);
    });
    this.#answered = undefined;
    if ("code" in answer) throw Object.assign(new Error(answer.message), { code: answer.code });
    this.pages = answer.pages;
    return answer.complete;
  }

  /**
   * Blocks the process until the thread has closed the file.
   * @throws Error when that takes too long.
   */
  settle(): void {
    if (Atomics.wait(this.#busy, 0, 1, SETTLE_MS_MAX) === "timed-out") {
      throw new Error(`${this.#file}: a sync did not finish within ${SETTLE_MS_MAX} ms`);
    }
  }

  /** Ends the thread once a sync under way has ended. */
  close(): void {
    this.settle();
    void this.#worker?.terminate();
    this.#worker = undefined;
  }

  #start(): Worker {
    const driver = createRequire(import.meta.url).resolve("better-sqlite3");
    const worker = new Worker(PROGRAM, { eval: true, workerData: { driver, busy: this.#busy } });
    worker.unref();
    worker.on("message", (answer: Answer) => this.#answered?.(answer));
    worker.on("error", (error) => {
      Atomics.store(this.#busy, 0, 0);
      this.#worker = undefined;
      this.#answered?.({ code: "SQLITE_ERROR", message: error.message });
    });
    return worker;
  }
}

import { existsSync } from "node:fs";
import { format, parse } from "node:path";
import { Worker, type WorkerOptions } from "node:worker_threads";
import type { EndpointPool } from "../../endpoints/endpoint-pool.ts";
import type { TlsOptions } from "../../endpoints/tls-source.ts";
import { Internal } from "../../errors/quorate-error.ts";
import type { BusyOptions } from "../../options/options.ts";
import { SharedLease } from "./shared-lease.ts";

/** Settings that may change while the thread runs, and are sent to it periodically. */
export interface LeaseThreadUpdate {
  /** The endpoints that the members advertise, as far as the client knows. */
  readonly members: readonly string[];
  readonly token: string | undefined;
  readonly tls: TlsOptions | false | undefined;
}

/** `performance.now()` of the application's thread, when it sent a message. */
export interface ClockReading {
  readonly clockMs: number;
}

/** A message from the thread: a request for a `ClockReading`, or a ready notification. */
export type LeaseThreadMessage = "clock" | "ready";

/** The data passed to the worker thread at startup. */
export interface LeaseThreadData extends LeaseThreadUpdate, ClockReading {
  readonly memory: SharedArrayBuffer;
  /** The endpoints that the application configured, and whether the client also uses the members'. */
  readonly given: readonly string[];
  readonly learnsEndpoints: boolean;
  /** The id of the session. */
  readonly leaseId: number;
  readonly secret: string;
  readonly ttlMs: number;
  readonly busyForMs: number;
  readonly history: string;
}

/** The delay before restarting a thread that has exited, in milliseconds, since the cause may persist. */
const REPLACE_AFTER_MS = 1_000;

/** Returns the path of the worker thread's script, which is beside this file as a source and in the bundle. */
function program(): string {
  const { dir, ext } = parse(import.meta.filename);
  const path = format({ dir, name: "lease-thread-worker", ext });
  if (dir !== "" && existsSync(path)) return path;
  throw new Internal(
    "connect: options.busyForMs: cannot find the worker thread's script next to the SDK; if you bundle the application, mark the SDK as external",
  );
}

/** Avoids `new Worker`, for which Turbopack would bundle every file beside this one, and their imports. */
function startWorker(options: WorkerOptions): Worker {
  return Reflect.construct(Worker, [program(), options]);
}

/**
 * A thread that renews a session's lease while the application's own thread is busy. It has its own
 * connections, and steps in once half of the TTL has passed without a renewal.
 *
 * Invariant: if the application's thread hangs for good, the session ends `busyForMs` plus a TTL after that
 * thread was last seen.
 */
export class LeaseThread {
  /** The lease state shared by both threads. */
  readonly lease = new SharedLease();
  readonly #pool: EndpointPool;
  readonly #ttlMs: number;
  readonly #options: BusyOptions;
  #worker: Worker | undefined;
  #updateTimer: NodeJS.Timeout | undefined;
  #closed = false;

  constructor(pool: EndpointPool, ttlMs: number, options: BusyOptions) {
    this.#pool = pool;
    this.#ttlMs = ttlMs;
    this.#options = options;
  }

  /**
   * Resolves once the thread runs. Rejects with Internal if it cannot, for example in a bundle without its
   * file. A thread that ends later is replaced.
   */
  async start(leaseId: number, secret: string): Promise<void> {
    const { busyForMs } = this.#options;
    const { given, learnsEndpoints, members, history } = this.#pool;
    const workerData: LeaseThreadData = {
      memory: this.lease.memory,
      leaseId,
      secret,
      ttlMs: this.#ttlMs,
      busyForMs,
      given,
      learnsEndpoints,
      members,
      history: history.id,
      tls: await this.#tls(),
      token: await this.#token(),
      clockMs: performance.now(),
    };
    await new Promise<void>((resolve, reject) => {
      const worker = startWorker({
        workerData,
        name: "quorate-lease",
        // Do not inherit the application's flags, such as a debugger port or preloaded modules.
        execArgv: [],
        env: { ...process.env, NODE_OPTIONS: "" },
      });
      this.#worker = worker;
      worker.unref();
      worker.on("message", (message: LeaseThreadMessage) => {
        if (message === "clock") {
          worker.postMessage({ clockMs: performance.now() } satisfies ClockReading);
          return;
        }
        // A listener for messages would keep the process alive.
        worker.removeAllListeners("message");
        resolve();
        worker.once("exit", () => this.#replace(leaseId, secret));
      });
      worker.once("exit", () => reject(new Internal("connect: options.busyForMs: the thread exited")));
      worker.on("error", (cause: Error) => {
        reject(new Internal(`connect: options.busyForMs: the thread failed: ${cause.message}`, { cause }));
      });
      clearInterval(this.#updateTimer);
      this.#updateTimer = setInterval(() => void this.#sendUpdate(worker), this.#ttlMs / 3);
      this.#updateTimer.unref();
      if (this.#closed) this.close();
    });
  }

  /** Starts another thread in place of one that has ended. */
  #replace(leaseId: number, secret: string): void {
    if (this.#closed) return;
    setTimeout(() => {
      if (!this.#closed) this.start(leaseId, secret).catch(() => this.#replace(leaseId, secret));
    }, REPLACE_AFTER_MS).unref();
  }

  /** Never rejects: the session has connected, so there are usable settings. */
  async #tls(): Promise<LeaseThreadUpdate["tls"]> {
    const { tls } = this.#options;
    return tls && (await tls.current()).options;
  }

  async #token(): Promise<string | undefined> {
    return await this.#options.tokens?.token();
  }

  /**
   * Sends the current endpoints and credentials to the thread, since the initial ones may be stale by the
   * time it has to renew the lease.
   */
  async #sendUpdate(worker: Worker): Promise<void> {
    // Without a new token, the thread goes on with the last one.
    const token = await this.#token().catch(() => undefined);
    const update: LeaseThreadUpdate = { members: this.#pool.members, token, tls: await this.#tls() };
    worker.postMessage({ ...update, clockMs: performance.now() });
  }

  close(): void {
    this.#closed = true;
    clearInterval(this.#updateTimer);
    void this.#worker?.terminate();
  }
}

import { QuorateError } from "#sdk";
import type { Api } from "../apis/api.ts";
import type { Client, ClientOptions } from "../clients/client.ts";
import type { Credentials } from "../cluster/security.ts";
import { EXPECTED } from "../history/event.ts";
import type { HistoryWriter } from "../history/writer.ts";
import { pauseFor } from "../processes/pause-for.ts";
import { type Random, seededRandom } from "../random/seeded-random.ts";
import type { Completion, Generator, Invoke, Workload } from "../workloads/workload.ts";
import { OPERATION_TIMEOUT_MS, RETRY_PAUSE_MS, SESSION_TTL_MS } from "./bounds.ts";
import type { Recording } from "./recording.ts";
import { type ClientWait, WaitMeter } from "./wait-meter.ts";

/** Options of a worker. */
export interface WorkerOptions {
  /** The zero-based worker index. */
  readonly worker: number;
  /** How many workers there are. */
  readonly concurrency: number;
  /** Operations per second of this worker. */
  readonly rate: number;
  readonly api: Api;
  /** Whether some of its calls time out early or are cancelled. */
  readonly interrupts: boolean;
  /** The endpoints to use now. A single one pins it to that node, leader or not. */
  readonly endpoints: () => readonly string[];
  /** Its credentials. */
  readonly credentials: Credentials;
  /** Opens a client for the worker. Called again if that client terminates. */
  readonly open: (workload: Workload, options: ClientOptions, signal: AbortSignal) => Promise<Client>;
  /** The worker's workload, with its history and outcome counts. */
  readonly recording: Recording;
  readonly keys: readonly string[];
  readonly random: Random;
}

/** Performs one operation, and records its invocation and completion. */
export async function recordOperation(
  process: number | string,
  api: Api,
  invoke: Invoke,
  history: HistoryWriter,
  call: () => Promise<Completion>,
): Promise<Completion> {
  const { renews: _, ...recorded } = invoke;
  history.append({ process, type: "invoke", ...recorded, note: api });
  const completion = await call();
  const { f } = invoke;
  const object = invoke.key === undefined ? {} : { key: invoke.key };
  switch (completion.type) {
    case "ok": {
      const { value, output, result, note } = completion;
      history.append({ process, type: "ok", f, ...object, value, output, result, ...(note && { note }) });
      break;
    }
    case "fail":
    case "info": {
      const { type, error, expected } = completion;
      history.append({ process, type, f, ...object, error, ...(expected && { note: EXPECTED }) });
      break;
    }
  }
  return completion;
}

/** Performs operations sequentially at a given rate, regardless of errors, until the signal is aborted. */
export class Worker {
  readonly #options: WorkerOptions;
  readonly #generator: Generator;
  readonly #waits = new WaitMeter();
  #process: number;
  #endpoints = "";
  #client: Client | undefined;

  constructor(options: WorkerOptions) {
    this.#options = options;
    const { recording, worker, keys, random } = options;
    // The generator has its own random source, so that the number of reconnects does not affect later
    // operations.
    this.#generator = recording.workload.generator(worker, keys, seededRandom(random.below(2 ** 32)));
    this.#process = options.worker;
  }

  /** Runs until the signal is aborted and the current operation has finished. */
  async run(signal: AbortSignal): Promise<void> {
    const { rate, random } = this.#options;
    let dueAt = performance.now();
    while (!signal.aborted) {
      // Randomize the interval to vary the interleaving of workers. Do not catch up on time lost to faults.
      dueAt = Math.max(dueAt, performance.now() - 1_000 / rate) + random.next() * 2 * (1_000 / rate);
      await pauseFor(Math.max(0, dueAt - performance.now()), signal);
      if (signal.aborted) break;
      this.#waits.began(performance.now());
      const client = await this.#connected(signal);
      const completion = client === undefined ? undefined : await this.#operate(client);
      this.#waits.ended(completion, performance.now());
    }
  }

  get wait(): ClientWait {
    const { worker: client, recording, api, endpoints } = this.#options;
    const { longestMs: longestWaitMs } = this.#waits;
    return {
      client,
      workload: recording.workload.name,
      api,
      pinned: endpoints().length === 1,
      longestWaitMs,
    };
  }

  /** Ends the client's session. */
  async close(): Promise<void> {
    await this.#client?.close();
  }

  async #operate(client: Client): Promise<Completion> {
    const { recording, concurrency, api } = this.#options;
    const { history, tally, byApi } = recording;
    const invoke = this.#generator.next();
    const observeEnd = recording.coverage.observe(
      `client ${this.#options.worker} at ${this.#endpoints}`,
      invoke,
    );
    const completion = await recordOperation(this.#process, api, invoke, history, () =>
      client.perform(invoke),
    );
    observeEnd(completion);
    tally.add(invoke.f, completion);
    byApi[api].add(invoke.f, completion);
    this.#generator.completed(invoke, completion);
    // The operation may still take effect, so its process must not call again: the worker continues as a new
    // process.
    if (completion.type === "info") this.#process += concurrency;
    return completion;
  }

  async #connected(signal: AbortSignal): Promise<Client | undefined> {
    const { api, interrupts, credentials, open, recording, random } = this.#options;
    const endpoints = this.#options.endpoints();
    if (this.#client?.isOver === false && endpoints.join() === this.#endpoints) return this.#client;
    this.#endpoints = endpoints.join();
    await this.#client?.close();
    this.#client = undefined;
    const followLeader = endpoints.length > 1;
    try {
      this.#client = await open(
        recording.workload,
        {
          api,
          interrupts,
          seed: random.below(2 ** 32),
          endpoints,
          connect: {
            ...credentials,
            followLeader,
            connectTimeoutMs: OPERATION_TIMEOUT_MS,
            sessionTtlMs: SESSION_TTL_MS,
          },
          operationTimeoutMs: OPERATION_TIMEOUT_MS,
        },
        signal,
      );
    } catch (error) {
      if (!(error instanceof QuorateError)) throw error;
      await pauseFor(RETRY_PAUSE_MS, signal);
    }
    return this.#client;
  }
}

import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { sleep } from "../../eventually.ts";
import { freePorts } from "../../free-ports.ts";
import { TestProcess } from "../../test-process.ts";
import type { Place } from "./products.ts";
import { StoreClient } from "./store-client.ts";

/** Startup timeout, long enough for a node that must first receive many gigabytes. */
const START_MS_MAX = 900_000;
/** Poll interval as a fraction of the time waited so far. Frequent polls would use the node's CPU. */
const POLL_SHARE = 0.03;
const POLL_MS_MIN = 20;

/** A Quorate or etcd node that runs on free ports in a temporary folder until it is disposed of. */
export class StoreNode implements AsyncDisposable {
  readonly place: Place;
  /** Holds the data directory and the log. */
  readonly folder: string;
  #process: TestProcess | undefined;
  #client: StoreClient;

  private constructor(place: Place, folder: string) {
    this.place = place;
    this.folder = folder;
    this.#client = new StoreClient(place.etcd);
  }

  /** Chooses ports and a folder, without starting the node. */
  static async named(name: string): Promise<StoreNode> {
    const ports = await freePorts(4);
    const at = (index: number): string => `127.0.0.1:${ports[index]}`;
    const folder = mkdtempSync(join(tmpdir(), "storage-"));
    const dir = join(folder, "data");
    return new StoreNode({ name, dir, etcd: at(0), peer: at(1), client: at(2), http: at(3) }, folder);
  }

  get client(): StoreClient {
    return this.#client;
  }

  /** @throws Error with the tail of the node's log if the node is not running. */
  get pid(): number {
    const pid = this.#running?.pid;
    if (pid === undefined) throw this.#failure("has ended");
    return pid;
  }

  get #running(): TestProcess | undefined {
    return this.#process?.isRunning ? this.#process : undefined;
  }

  /** Starts the node, and waits until `serves` succeeds: by default, a linearizable read. */
  async start(
    command: readonly string[],
    serves = (client: StoreClient): Promise<unknown> => client.range("/none"),
  ): Promise<void> {
    this.#process = new TestProcess(command, { logFile: join(this.folder, "log") });
    const beganMs = performance.now();
    for (let waitedMs = 0; this.#running && waitedMs < START_MS_MAX; waitedMs = performance.now() - beganMs) {
      await sleep(Math.max(POLL_MS_MIN, waitedMs * POLL_SHARE));
      // Reconnect for each attempt, so that gRPC's backoff is not part of the measurement.
      this.#client[Symbol.dispose]();
      this.#client = new StoreClient(this.place.etcd);
      if (await serves(this.#client).catch(() => false)) return;
    }
    throw this.#failure("did not start");
  }

  async stop(signal: "SIGTERM" | "SIGKILL"): Promise<void> {
    this.#client[Symbol.dispose]();
    await this.#process?.end(signal);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop("SIGKILL");
    rmSync(this.folder, { recursive: true, force: true });
  }

  #failure(what: string): Error {
    const end = readFileSync(join(this.folder, "log"), "utf8").slice(-500);
    return new Error(`${this.place.name} ${what}; the end of its log: ${end}`);
  }
}

import type { ChildProcess } from "node:child_process";
import { once } from "node:events";
import { closeSync, mkdtempSync, openSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { sleep } from "../../cluster/eventually.js";
import { freePorts } from "../../cluster/free-ports.js";
import { spawnFollower } from "../systems/follower.js";
import type { Place } from "./products.js";
import { StoreClient } from "./store-client.js";

/** Milliseconds within which a node must serve, even if it receives many gigabytes first. */
const START_MS_MAX = 900_000;
/** The pause between polls, as a share of the time waited so far: polls cost the node CPU time. */
const POLL_SHARE = 0.03;
const POLL_MS_MIN = 20;

/** A node of either system, on free ports and in a temporary folder, until disposed of. */
export class StoreNode implements AsyncDisposable {
  readonly place: Place;
  /** Holds the data directory and the log. */
  readonly folder: string;
  #child: ChildProcess | undefined;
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

  /** @throws Error with the end of its log when the node is not running. */
  get pid(): number {
    const pid = this.#running?.pid;
    if (pid === undefined) throw this.#failure("has ended");
    return pid;
  }

  get #running(): ChildProcess | undefined {
    return this.#child?.exitCode === null && this.#child.signalCode === null ? this.#child : undefined;
  }

  /** Starts the node, and waits until `serves` succeeds: by default, a linearizable read. */
  async start(
    command: readonly string[],
    serves = (client: StoreClient): Promise<unknown> => client.range("/none"),
  ): Promise<void> {
    const log = openSync(join(this.folder, "log"), "a");
    this.#child = spawnFollower(command, { stdio: ["ignore", log, log] });
    closeSync(log);
    const beganMs = performance.now();
    for (let waitedMs = 0; this.#running && waitedMs < START_MS_MAX; waitedMs = performance.now() - beganMs) {
      await sleep(Math.max(POLL_MS_MIN, waitedMs * POLL_SHARE));
      // A new connection each time: gRPC's backoff would be measured otherwise.
      this.#client[Symbol.dispose]();
      this.#client = new StoreClient(this.place.etcd);
      if (await serves(this.#client).catch(() => false)) return;
    }
    throw this.#failure("did not start");
  }

  async stop(signal: "SIGTERM" | "SIGKILL"): Promise<void> {
    this.#client[Symbol.dispose]();
    const child = this.#running;
    if (child?.kill(signal)) await once(child, "exit");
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

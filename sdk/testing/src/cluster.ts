import { setTimeout as sleep } from "node:timers/promises";
import { InvalidArgument, MembershipRefused, OutcomeUnknown, type Quorate, SpaceExceeded } from "#sdk";
import { makeFolder } from "./folder.ts";
import { runJob } from "./job-run.ts";
import { Parts, readyPath } from "./parts.ts";
import { renewedLeases } from "./renewed-leases.ts";
import { loadServer, type ServerBundle } from "./server-bundle.ts";

/** Options of `startCluster`. */
export interface TestClusterOptions {
  /** The number of servers: 1, 3 or 5. Leader changes require more than one. Default 1. */
  readonly nodes?: 1 | 3 | 5 | undefined;
}

/** The maximum number of start attempts. Port collisions with other programs are rare. */
const START_TRIES_MAX = 5;
const fillerPath = "/quorate-testing/filler";
/** The maximum value size, so that a few puts fill the store. */
const FILLER_BYTES = 1_048_576;
/** The size of a put that must succeed for the cluster to count as having free space. */
const FREE_BYTES_MIN = 65_536;
/** The interval in milliseconds, and the maximum number, of polls for a server state. */
const POLL_INTERVAL_MS = 20;
const POLLS_MAX = 250;
/** The time allowed for a request whose response will be dropped, in milliseconds. */
const LOST_RESPONSES_MS = 150;

/**
 * An in-process cluster for tests. It runs the real servers with their state in memory, and can inject faults
 * into them and into client connections. Clients connect to `endpoints` as usual. The cluster stores up to 8
 * MiB including old versions, which it compacts when it needs space. Close clients before the cluster, or
 * each will spend seconds trying to reconnect.
 *
 * @example
 * await using cluster = await startCluster();
 * await using quorate = await connect(cluster.endpoints);
 * cluster.dropConnections();
 * await quorate.put("/a", "1"); // works all the same
 */
export class TestCluster implements AsyncDisposable {
  /** The endpoints for clients to connect to. */
  readonly endpoints: readonly string[];
  readonly #bundle: ServerBundle;
  readonly #parts: Parts;
  /** An administrative client that bypasses the proxies, so that injected faults do not affect it. */
  readonly #operator: Quorate;
  #delayMs = 0;
  /** Whether all server-to-client traffic is being dropped. */
  #losing = false;
  #closed: Promise<void> | undefined;

  private constructor(bundle: ServerBundle, parts: Parts, operator: Quorate) {
    this.#bundle = bundle;
    this.#parts = parts;
    this.#operator = operator;
    this.endpoints = parts.proxies.map(({ port }) => `127.0.0.1:${port}`);
    for (const proxy of parts.proxies) {
      proxy.disturb({
        latencyMs: () => this.#delayMs,
        alter: (bytes, { direction }) => (this.#losing && direction === "inbound" ? Buffer.alloc(0) : bytes),
      });
    }
  }

  /** Starts a cluster; see `startCluster`. */
  static async start(options: TestClusterOptions): Promise<TestCluster> {
    const nodes = nodesOf(options);
    const bundle = loadServer();
    for (let tries = 1; ; tries += 1) {
      const parts = new Parts(await makeFolder());
      try {
        const operator = await parts.start(bundle, nodes);
        return new TestCluster(bundle, parts, operator);
      } catch (error) {
        await parts.stop();
        // Retry if another process bound one of the ports after it was chosen.
        if (tries >= START_TRIES_MAX || !String(error).includes("in use")) throw error;
      }
    }
  }

  /** Closes all client connections. Clients can reconnect immediately. */
  dropConnections(): void {
    for (const proxy of this.#parts.proxies) proxy.drop();
  }

  /** Whether clients can connect. Setting this to false closes all existing and new client connections. */
  get reachable(): boolean {
    return this.#parts.proxies.every(({ refusing }) => !refusing);
  }

  set reachable(reachable: boolean) {
    if (typeof reachable !== "boolean")
      throw new InvalidArgument("cluster.reachable: expected true or false");
    for (const proxy of this.#parts.proxies) proxy.refusing = !reachable;
    if (!reachable) this.dropConnections();
  }

  /** Added latency between clients and servers in milliseconds, each way. Default 0. */
  get delayMs(): number {
    return this.#delayMs;
  }

  set delayMs(ms: number) {
    checkMs("cluster.delayMs", ms);
    this.#delayMs = ms;
  }

  /**
   * Runs `work` so that its requests are applied but the responses are lost: the proxy drops the servers'
   * traffic and then closes the connections. Settles with `work`, whose client reconnects and retrieves the
   * results.
   */
  async loseAnswers<T>(work: () => T): Promise<T> {
    this.#losing = true;
    const begun = { work: work() };
    // Avoids an unhandled rejection: `work` may fail before it is awaited below.
    if (begun.work instanceof Promise) begun.work.catch(() => undefined);
    await sleep(LOST_RESPONSES_MS);
    this.dropConnections();
    this.#losing = false;
    return begun.work;
  }

  /** Expires the session with this `sessionId`, which deletes its keys and releases its locks. */
  async expireSession(sessionId: number): Promise<void> {
    await this.#operator.revokeLease(sessionId);
  }

  /**
   * Lets `ms` pass at once for leases, sessions and keys with a TTL, and resolves when those that are due
   * have expired. The sessions and `lease`s that clients in this process renew or are requesting stay alive,
   * unless `reachable` is false; to end a session, call `expireSession`.
   */
  async advance(ms: number): Promise<void> {
    checkMs("cluster.advance", ms);
    const { servers } = this.#parts;
    let hasAdvanced = false;
    while (!hasAdvanced) {
      // This read completes only once there is a leader.
      await this.#operator.get(readyPath);
      const renewed = this.reachable ? renewedLeases(this.endpoints) : new Set();
      if (renewed === undefined) await sleep(POLL_INTERVAL_MS);
      else hasAdvanced = servers.some((server) => server.advanceLeases(ms, renewed));
    }
    do await sleep(POLL_INTERVAL_MS);
    while (servers.some((server) => server.hasOverdueLeases));
    // An expiry goes through the log, and this linearizable read waits until it is applied.
    await this.#operator.get(readyPath);
  }

  /**
   * Advances the clock of delayed and retried messages by `ms`, at once for the clients in this process.
   * Leases and sessions are not affected. All clusters in a process share this clock.
   */
  advanceMessages(ms: number): void {
    checkMs("cluster.advanceMessages", ms);
    this.#bundle.advanceReportedTime(ms);
    // Clients keep an estimate of the servers' time; see `cluster-clock.ts` in the SDK.
    Reflect.get(globalThis, Symbol.for("quorate.clock-jumps"))?.announce();
  }

  /**
   * Makes the job of `everyCron` with this key due at once, and resolves when that run has succeeded. Its `at`
   * is the current time, and the schedule does not change. If the job is stopped, this waits until it is
   * started again. Throws JobFailed if the run fails or is interrupted, and InvalidArgument if the job has
   * never been started, after waiting 10 s for that.
   */
  runJob(key: string): Promise<void> {
    return runJob(this.#operator, this.#bundle, key);
  }

  /**
   * Makes another server the leader, and resolves when it leads. Throws MembershipRefused if there is only
   * one.
   */
  async changeLeader(): Promise<void> {
    const before = await this.#leader();
    for (let looks = 1; ; looks += 1) {
      try {
        if ((await this.#operator.transferLeadership()).name !== before) return;
      } catch (error) {
        // Retry these errors: a new leader may not have contacted its followers yet, and on a slow machine
        // the outcome of the transfer may be unknown.
        const passes = error instanceof MembershipRefused || error instanceof OutcomeUnknown;
        if (this.endpoints.length === 1 || looks >= POLLS_MAX || !passes) throw error;
        if ((await this.#leader()) !== before) return;
      }
      await sleep(POLL_INTERVAL_MS);
    }
  }

  /** Returns the name of the current leader. */
  async #leader(): Promise<string | undefined> {
    // This read completes only once there is a leader.
    await this.#operator.get(readyPath);
    return (await this.#operator.members()).find(({ leader }) => leader)?.name;
  }

  /** Writes until the cluster is full: puts then fail with SpaceExceeded, until `freeSpace`. */
  async fillSpace(): Promise<void> {
    // A rejected put triggers a compaction, and the space that this frees must be filled too. Create some
    // history first, or there would be nothing to compact.
    await this.#operator.put(fillerPath, "");
    const { revision } = await this.#operator.delete(fillerPath);
    await this.#fill();
    await this.#eventually(async () => (await this.#operator.status()).compactedRevision >= revision);
    await this.#fill();
  }

  async #fill(): Promise<void> {
    // Try a larger value after each successful put, since a compaction may have freed space in the meantime.
    for (let bytes = FILLER_BYTES; bytes > 0;) {
      bytes = (await this.#puts(bytes)) ? Math.min(4 * bytes, FILLER_BYTES) : Math.floor(bytes / 4);
    }
  }

  /** Deletes the keys that `fillSpace` wrote, and resolves when writes are accepted again. */
  async freeSpace(): Promise<void> {
    await this.#operator.delete(fillerPath, { recursive: true });
    // Deleted data uses space until it is compacted. The servers accept one put before then, which gives them
    // a revision to compact to.
    await this.#eventually(
      async () => (await this.#puts(FREE_BYTES_MIN)) && (await this.#puts(FREE_BYTES_MIN)),
    );
    await this.#operator.delete(fillerPath, { recursive: true });
  }

  /** Writes a value of the given size. Returns false if the store is full. */
  async #puts(bytes: number): Promise<boolean> {
    try {
      await this.#operator.put(fillerPath, "x".repeat(bytes), { sequential: true });
      return true;
    } catch (error) {
      if (error instanceof SpaceExceeded) return false;
      // A busy machine can cause an election. One more filler does no harm.
      if (error instanceof OutcomeUnknown) return this.#puts(bytes);
      throw error;
    }
  }

  /** Resolves once the condition holds, or after `POLLS_MAX` checks. */
  async #eventually(isSo: () => Promise<boolean>): Promise<void> {
    for (let looks = 1; looks <= POLLS_MAX && !(await isSo()); looks += 1) await sleep(POLL_INTERVAL_MS);
  }

  /** Stops the cluster. Never rejects. */
  close(): Promise<void> {
    this.#closed ??= this.#close();
    return this.#closed;
  }

  /** Same as `close`, for `await using`. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  async #close(): Promise<void> {
    await this.#operator.close();
    await this.#parts.stop();
  }
}

/**
 * Starts an in-process cluster, and resolves when it is ready. A single server takes a few hundred
 * milliseconds.
 *
 * @example
 * await using cluster = await startCluster({ nodes: 3 });
 */
export function startCluster(options: TestClusterOptions = {}): Promise<TestCluster> {
  return TestCluster.start(options);
}

function checkMs(name: string, ms: unknown): void {
  if (typeof ms === "number" && ms >= 0 && ms < Number.POSITIVE_INFINITY) return;
  throw new InvalidArgument(`${name}: expected a finite number of milliseconds from 0`);
}

const nodeCounts: readonly unknown[] = [1, 3, 5];

function nodesOf(options: TestClusterOptions): number {
  if (typeof options !== "object" || options === null) {
    throw new InvalidArgument("startCluster: expected options, as { nodes: 3 }");
  }
  const unknown = Object.keys(options).find((name) => name !== "nodes");
  if (unknown !== undefined) {
    throw new InvalidArgument(`startCluster: options.${unknown}: unknown option; the only option is nodes`);
  }
  const { nodes = 1 } = options;
  if (!nodeCounts.includes(nodes))
    throw new InvalidArgument("startCluster: options.nodes: expected 1, 3 or 5");
  return nodes;
}

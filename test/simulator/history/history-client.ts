import { type Cache, connect, LeaseNotFound, type MutationId, type Quorate, QuorateError } from "#sdk";
import type { Random } from "../world/random.ts";
import { currentWorld } from "../world/world.ts";
import type { BoundClient, HistoryCheck } from "./history-check.ts";

/** A position saved by an earlier client, from which to resume if the history is the same. */
export interface Bookmark {
  readonly revision: number;
  readonly history: string;
  readonly mutation: MutationId;
}

/** Options of a client. */
export interface HistoryClientOptions {
  readonly name: string;
  readonly era: number;
  readonly endpoints: readonly string[];
  readonly session: boolean;
  readonly sessionTtlMs: number;
  readonly thinkMs: number;
  readonly random: Random;
  readonly book: HistoryCheck;
  /**
   * Whether the client's endpoints span several histories. If so, it may get HISTORY_CHANGED while its own
   * history still exists.
   */
  readonly mixed: boolean;
  /** Watch positions saved before the cluster lost its data. */
  readonly bookmarks: readonly Bookmark[];
  /** Saves a watch position, from which a later client will try to resume. */
  readonly keep: (bookmark: Bookmark) => void;
}

const KEYS = 5;
/** The ID of a session or lease that never existed. */
const UNKNOWN_ID = 4_000_000_000;
const REQUEST_TIMEOUT_MS = 2_000;

/**
 * A client that reads, writes and watches until the cluster's history ID changes, and reports every response.
 */
export class HistoryClient implements BoundClient {
  readonly name: string;
  readonly era: number;
  history = "";
  /** Number of successful calls. */
  answers = 0;
  /** Whether all of the client's calls and watches have ended. */
  over = false;
  readonly #options: HistoryClientOptions;
  readonly #waiting = new Set<string>();
  #revision = 0;
  /** Whether the session expired before the history ID changed. */
  #expired = false;
  #written = 0;

  constructor(options: HistoryClientOptions) {
    this.name = options.name;
    this.era = options.era;
    this.#options = options;
  }

  /** The client's pending calls and watches. */
  get waiting(): string[] {
    return [...this.#waiting].map((what) => `${this.name}: ${what}`);
  }

  async run(): Promise<void> {
    const quorate = await this.#connected();
    if (quorate === undefined) return;
    const watches = (["fail", "relist"] as const).map((onCompacted) => this.#watch(quorate, onCompacted));
    await Promise.all([this.#work(quorate), ...watches, this.#goOnFromBookmarks(), this.#keepCache(quorate)]);
    this.over = true;
    await quorate.close();
  }

  /**
   * Connects, and returns undefined unless the client learns the history ID before the cluster loses its
   * data. The checks need that ID.
   */
  async #connected(): Promise<Quorate | undefined> {
    const { endpoints, session, sessionTtlMs, book } = this.#options;
    this.#waiting.add("a client that knows its history");
    for (;;) {
      let quorate: Quorate | undefined;
      try {
        quorate = await connect([...endpoints], {
          // Set explicitly for determinism: the default depends on how the simulator was started.
          applicationName: "workload",
          session,
          requestTimeoutMs: REQUEST_TIMEOUT_MS,
          connectTimeoutMs: 4_000,
          ...(session ? { sessionTtlMs } : {}),
          onStateChange: (state) => {
            this.#expired ||= state === "expired" && !book.isOver(this.era);
          },
        });
        for (let i = 0; i < 20 && quorate.historyId === undefined; i++) {
          await quorate.get("/h/0");
          await sleep(100);
        }
        if (quorate.historyId !== undefined && !book.isOver(this.era)) {
          this.history = quorate.historyId;
          this.#waiting.clear();
          return quorate;
        }
      } catch (error) {
        if (!(error instanceof QuorateError)) throw error;
      }
      await quorate?.close();
      if (book.isOver(this.era)) {
        this.#waiting.clear();
        return undefined;
      }
      await sleep(100);
    }
  }

  /** Makes calls until one fails with HISTORY_CHANGED. */
  async #work(quorate: Quorate): Promise<void> {
    const { random, thinkMs, book } = this.#options;
    this.#waiting.add("an end of its calls");
    for (;;) {
      await sleep(random.exponential(thinkMs));
      const sentMs = currentWorld().nowMs;
      try {
        const how = await this.#call(quorate);
        book.answered(this, sentMs, how);
        this.answers++;
      } catch (error) {
        if (!(error instanceof QuorateError)) throw error;
        if (this.#endsCalls(error)) break;
      }
    }
    this.#waiting.delete("an end of its calls");
  }

  #endsCalls(error: QuorateError): boolean {
    const { book, mixed } = this.#options;
    switch (error.code) {
      case "HISTORY_CHANGED":
        // With mixed endpoints, HISTORY_CHANGED is legal whenever the nodes of the client's own history are
        // unreachable.
        if (!mixed) book.toldOfChange(this, "a call");
        return !mixed;
      case "SESSION_EXPIRED":
        if (!this.#expired && !mixed) book.endedBy(this, error.code, "its session");
        return true;
      default:
        return false;
    }
  }

  async #call(quorate: Quorate): Promise<string> {
    const { random, book } = this.#options;
    const path = `/h/${random.integer(0, KEYS - 1)}`;
    const minRevision = this.#revision;
    switch (random.pick(["put", "put", "get", "stale", "list", "outcome", "keepalive"] as const)) {
      case "put": {
        const { revision } = await quorate.put(path, book.valueOf(this, ++this.#written));
        this.#revision = Math.max(this.#revision, revision);
        const mutation = { sessionId: quorate.sessionId || 1, sequence: 1, history: this.history };
        this.#options.keep({ revision, history: this.history, mutation });
        return "put";
      }
      case "get":
        return this.#seen("get", await quorate.get(path));
      case "stale":
        return this.#seen("stale", await quorate.get(path, { consistency: "serializable", minRevision }));
      case "list": {
        const { nodes } = await quorate.list("/h", { after: "/h/1" });
        for (const { entry } of nodes) this.#seen("list", entry);
        return "list";
      }
      case "outcome":
        // Queries a session that never existed, so that none of the client's own mutations is affected.
        await quorate.outcome({ sessionId: UNKNOWN_ID, sequence: 1, history: this.history });
        return "outcome";
      case "keepalive":
        // That a lease does not exist is a response too, which only the client's own history may give.
        await quorate.keepLeaseAlive(UNKNOWN_ID).catch((error: unknown) => {
          if (!(error instanceof LeaseNotFound)) throw error;
        });
        return "keepalive";
    }
  }

  #seen(how: string, entry: { text(): string } | undefined): string {
    if (entry !== undefined) this.#options.book.seen(this, entry.text(), how);
    return how;
  }

  /** Watches until the watch fails with HISTORY_CHANGED. */
  async #watch(quorate: Quorate, onCompacted: "fail" | "relist"): Promise<void> {
    const what = `an end of its watch (${onCompacted})`;
    this.#waiting.add(what);
    for (let code = ""; code !== "HISTORY_CHANGED";) {
      try {
        const unservedTimeoutMs = Number.POSITIVE_INFINITY;
        const options = { recursive: true, onCompacted, unservedTimeoutMs };
        for await (const event of quorate.watch("/h", options)) this.#seen("watch", event.entry);
        break;
      } catch (error) {
        if (!(error instanceof QuorateError)) throw error;
        ({ code } = error);
        // A watch that was never established has no position yet, so it cannot have missed events.
        if (code === "COMPACTED") continue;
        if (!this.#options.mixed && code === "HISTORY_CHANGED") this.#options.book.toldOfChange(this, what);
        this.#options.book.endedBy(this, code, what);
      }
    }
    this.#waiting.delete(what);
  }

  /** Runs a cache, which must switch to a history that continues its own, without mixing entries of both. */
  async #keepCache(quorate: Quorate): Promise<void> {
    const { book, mixed } = this.#options;
    if (mixed) return;
    let cache: Cache | undefined;
    while (cache === undefined && !book.isOver(this.era)) {
      try {
        cache = await quorate.cache("/h", { unservedTimeoutMs: REQUEST_TIMEOUT_MS });
      } catch (error) {
        if (!(error instanceof QuorateError)) throw error;
        await sleep(100);
      }
    }
    if (cache === undefined) return;
    const what = "its cache to follow the next history";
    this.#waiting.add(what);
    while (cache.history === this.history || cache.size === 0) {
      for (const entry of cache.entries()) book.kept(this, cache.history ?? "", entry.text());
      await sleep(100);
    }
    for (const entry of cache.entries()) book.kept(this, cache.history ?? "", entry.text());
    this.#waiting.delete(what);
    await cache.close();
  }

  /**
   * Resumes from positions saved before the data loss. The cluster must reject them, even for a client with
   * no history ID yet.
   */
  async #goOnFromBookmarks(): Promise<void> {
    const { endpoints, bookmarks, random } = this.#options;
    for (const { revision, history, mutation } of bookmarks) {
      const quorate = await connect([...endpoints], { session: false, requestTimeoutMs: REQUEST_TIMEOUT_MS });
      const from = { fromRevision: revision, history };
      const stale = { consistency: "serializable", minRevision: revision, history } as const;
      const goingOn = [
        ["a watch", () => quorate.watch("/h", { recursive: true, ...from }).next()],
        ["an outcome", () => quorate.outcome(mutation)],
        ["a read", () => quorate.get("/h/0", stale)],
      ] as const;
      for (const [what, go] of random.shuffled(goingOn)) await this.#refused(`${what} from a bookmark`, go);
      await quorate.close();
    }
  }

  async #refused(what: string, go: () => Promise<unknown>): Promise<void> {
    const earlier = { name: this.name, era: this.era - 1, history: this.history };
    this.#waiting.add(what);
    for (;;) {
      try {
        await go();
        this.#options.book.endedBy(earlier, "", what);
        break;
      } catch (error) {
        if (!(error instanceof QuorateError)) throw error;
        if (error.code === "HISTORY_CHANGED") break;
        // All nodes with this history ID may be briefly unavailable.
        await sleep(200);
      }
    }
    this.#waiting.delete(what);
  }
}

export function sleep(ms: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, ms));
}

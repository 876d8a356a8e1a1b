import { isSequentialEntry } from "#common/recipes/lock-queues";
import { Closed, type QuorateError, SessionExpired } from "../../errors/quorate-error.ts";
import { compare } from "../../kv/compare.ts";
import type { Entry } from "../../kv/entry.ts";
import { op } from "../../kv/op.ts";
import { onAbort } from "../../process/abort-listeners.ts";
import { Handle } from "../../process/handle.ts";
import { lazyAbortController } from "../../process/lazy-abort-controller.ts";
import { pause, RETRY_PAUSE_MS } from "../../process/retry.ts";
import { within } from "../../process/timeout.ts";
import { Cache } from "../cache/cache.ts";
import type { CacheSource } from "../cache/subtree-feed.ts";
import { leaveQueue, untilLeft } from "../ownership/departure.ts";
import type { QueueEntry } from "../ownership/lock-queue.ts";
import type { AcquireOptions } from "../ownership/options.ts";
import { goneError } from "../ownership/own-entry.ts";
import type { SessionClient } from "../ownership/recipe-client.ts";
import { whileWaiting } from "../ownership/waiting.ts";
import { barrierCalls } from "./arguments.ts";
import { arrive, withdraw } from "./arrival.ts";

/**
 * One party in a round of a double barrier: a fixed number of parties enter together, and continue together
 * once all have left.
 *
 * Each party puts a sequential entry below the barrier's key, on its session. Once enough are waiting, the
 * first one writes the number of the round into the entries of all parties of the round, in one transaction.
 *
 * Invariant: a round has exactly the given number of parties, and all enter at one revision. It excludes
 * parties that arrive later, or that give up or fail before it starts.
 *
 * @example
 * await using round = await quorate.barrier("/barriers/import", 3);
 * await importMyShare();
 * await round.leave(); // resolves when all three are done
 */
export class Barrier extends Handle implements AsyncDisposable {
  /** @internal */
  static readonly tracedAs = "barrier";
  readonly key: string;
  /** Number of the round: strictly increasing. */
  readonly round: number;
  readonly #client: SessionClient;
  readonly #cache: Cache;
  readonly #entry: QueueEntry;
  /** Checks the session's clock on access, so that a paused process sees the loss before its timers fire. */
  readonly #over = lazyAbortController(() => this.#client.lapsed);
  readonly #unsubscribe: () => void;
  #departure: Promise<void> | undefined;
  /** Whether all parties of the round have left. */
  #isOver = false;

  private constructor(client: SessionClient, cache: Cache, entry: QueueEntry, round: number) {
    super();
    this.#client = client;
    this.#cache = cache;
    this.#entry = entry;
    this.key = entry.key;
    this.round = round;
    this.#unsubscribe = client.onLapse((reason) => void this.#depart(reason));
    if (client.lapsed)
      void this.#depart(new SessionExpired(`${entry.key}: the session may have expired during the wait`));
    cache.onChange(() => {
      if (cache.get(entry.path) === undefined) void this.#depart(goneError(client, entry));
    });
  }

  /** Waits until enough parties have arrived; see `Quorate.barrier`. */
  static enter(
    client: SessionClient,
    source: CacheSource,
    key: string,
    parties: number,
    options: AcquireOptions,
  ): Promise<Barrier> {
    return whileWaiting(client, key, options, async ({ signal }) => {
      const entry = await arrive(client, key, signal);
      let cache: Cache | undefined;
      try {
        cache = await Cache.open(source, key, { unservedTimeoutMs: Number.POSITIVE_INFINITY, signal });
        const round = await new Entrance(client, cache, entry, parties).passed();
        signal.throwIfAborted();
        return new Barrier(client, cache, entry, round);
      } catch (error) {
        void cache?.close();
        withdraw(client, key, Promise.resolve(entry));
        throw error;
      }
    });
  }

  /**
   * Aborted once this party has left, or the others may consider it gone because its session may have
   * expired.
   */
  get signal(): AbortSignal {
    return this.#over.signal;
  }

  toJSON(): Readonly<Record<string, unknown>> {
    return { key: this.key, round: this.round, left: this.signal.aborted };
  }

  /**
   * Leaves, and resolves once all parties of the round have left or are gone. `timeoutMs` bounds the wait; by
   * default it is unbounded.
   */
  async leave(...args: [options?: AcquireOptions]): Promise<void> {
    const [options] = barrierCalls.leave(...args);
    if (this.#isOver) return;
    void this.#depart(new Closed(`${this.key}: left`));
    const empty = firstSeen(this.#cache, () => (this.#isEmpty() ? true : undefined));
    await within(empty, `${this.key}: the other parties have not left`, options, Number.POSITIVE_INFINITY);
    this.#isOver = true;
    await this.#cache.close();
  }

  /** Leaves without waiting for the others. */
  async [Symbol.asyncDispose](): Promise<void> {
    const departure = this.#depart(new Closed(`${this.key}: left`));
    await this.#cache.close();
    await untilLeft(this.#client, this.key, departure);
  }

  #isEmpty(): boolean {
    return !this.#cache
      .entries()
      .some((entry) => isSequentialEntry(this.key, entry) && roundOf(entry) === this.round);
  }

  #depart(reason: QuorateError): Promise<void> {
    this.#departure ??= leaveQueue(this.#client, this.#entry);
    this.#unsubscribe();
    this.#over.abort(reason);
    return this.#departure;
  }
}

/** The barrier round that a party's entry was admitted to; 0 while the party is waiting. */
function roundOf(entry: Entry): number {
  return Number(entry.text());
}

/**
 * Resolves with the callback's first defined result, evaluated now and after each cache change. Rejects when
 * the cache ends.
 */
function firstSeen<T>(cache: Cache, look: () => T | undefined): Promise<T> {
  return new Promise((resolve, reject) => {
    const again = (): void => {
      try {
        const found = look();
        if (found === undefined) return;
        resolve(found);
      } catch (error) {
        reject(error);
      }
      stop();
    };
    const forget = [cache.onChange(again), onAbort(cache.signal, () => reject(cache.signal.reason))];
    const stop = (): void => {
      for (const each of forget) each();
    };
    again();
  });
}

/** A party that waits at the barrier. The first party starts the round once enough have arrived. */
class Entrance {
  readonly #client: SessionClient;
  readonly #cache: Cache;
  readonly #own: QueueEntry;
  readonly #parties: number;
  #opening = false;

  constructor(client: SessionClient, cache: Cache, own: QueueEntry, parties: number) {
    this.#client = client;
    this.#cache = cache;
    this.#own = own;
    this.#parties = parties;
  }

  /** Resolves with the number of the round, once it has begun. */
  passed(): Promise<number> {
    return firstSeen(this.#cache, () => {
      const entry = this.#cache.get(this.#own.path);
      if (entry === undefined) {
        // The node lags behind, and does not have the entry yet.
        if (this.#cache.revision < this.#own.token) return undefined;
        throw goneError(this.#client, this.#own);
      }
      const round = roundOf(entry);
      if (round > 0) return round;
      void this.#open();
      return undefined;
    });
  }

  /**
   * Returns the entries for the next round; undefined if too few parties are waiting, or this party is not
   * the first.
   */
  #complete(): Entry[] | undefined {
    if (this.#cache.signal.aborted) return undefined;
    const waiting = this.#cache
      .entries()
      .filter((entry) => isSequentialEntry(this.#own.key, entry) && roundOf(entry) === 0)
      .sort((a, b) => a.createRevision - b.createRevision);
    if (waiting.length < this.#parties || waiting[0]?.path !== this.#own.path) return undefined;
    return waiting.slice(0, this.#parties);
  }

  /** Starts the round, if all of its parties are still there. */
  async #open(): Promise<void> {
    if (this.#opening) return;
    this.#opening = true;
    for (let parties = this.#complete(); parties !== undefined; parties = this.#complete()) {
      const round = String(this.#own.token);
      const spec = {
        compares: parties.map(({ path, modRevision }) => compare.modRevision(path).equals(modRevision)),
        then: parties.map(({ path, lease }) => op.put(path, round, { lease })),
      };
      try {
        // Use no timeout, because no other party will start the round while this one is first in the queue.
        await this.#client.txn(spec, { timeoutMs: Number.POSITIVE_INFINITY });
      } catch {
        // A party's session has just ended, possibly this one. The next cache update shows the remaining
        // parties.
      }
      await pause(RETRY_PAUSE_MS);
    }
    this.#opening = false;
  }
}

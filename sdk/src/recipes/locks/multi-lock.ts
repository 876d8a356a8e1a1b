import type { Ownership } from "../../kv/options.js";
import { abortWith, onceAborted } from "../../process/abort-listeners.js";
import { Handle } from "../../process/handle.js";
import { lazyAbortController } from "../../process/lazy-abort-controller.js";
import { Contender } from "../ownership/contender.js";
import { Held } from "../ownership/held.js";
import type { LockOptions } from "../ownership/options.js";
import type { QueueClient } from "../ownership/queue-client.js";
import { WaitAccount } from "../ownership/wait-account.js";
import { atMostOnce, whileWaiting } from "../ownership/waiting.js";
import { Lock } from "./lock.js";

/**
 * Several mutexes held together. They are acquired in the order of their keys, whatever order they were given
 * in, so that clients that want some of the same keys cannot deadlock.
 *
 * Invariant: it is held only while all of its locks are. If one may have been lost, the others are released.
 *
 * @example
 * await using locks = await quorate.lockAll(["/accounts/ann", "/accounts/ben"]);
 */
export class MultiLock extends Handle implements AsyncDisposable {
  /** The locks, in key order. Pass the one that protects a write as its `fence`. */
  readonly locks: readonly Lock[];
  /** Reading the locks' signals checks the session's clock. */
  readonly #lost = lazyAbortController(() => this.locks.some(({ signal }) => signal.aborted));

  private constructor(locks: readonly Lock[]) {
    super();
    this.locks = locks;
    for (const { signal } of locks) onceAborted(signal, () => this.#lose(signal.reason));
  }

  /** Acquires all of the locks; see `Quorate.lockAll`. */
  static acquire(client: QueueClient, keys: readonly string[], options: LockOptions): Promise<MultiLock> {
    const { value, holdMaxMs } = options;
    const onWait = atMostOnce(options.onWait);
    const what = keys.join(", ");
    const account = new WaitAccount(client, options.timeoutMs);
    const acquire = async ({ signal }: AbortController): Promise<MultiLock> => {
      for (;;) {
        const locks: Lock[] = [];
        const waiting = new AbortController();
        const forget = abortWith(waiting, [signal]);
        try {
          for (const key of [...keys].sort()) {
            const listeners = { onQueued: account.request(key, [key]) };
            const each = { signal: waiting.signal, onWait };
            const lock = new Lock(await Contender.acquire(client, key, value ?? "", each, { listeners }));
            locks.push(lock);
            onceAborted(lock.signal, () => waiting.abort(lock.signal.reason));
          }
          waiting.signal.throwIfAborted();
          if (holdMaxMs !== undefined) for (const lock of locks) Held.contenderOf(lock).limitHold(holdMaxMs);
          return new MultiLock(locks);
        } catch (error) {
          // If a lock already held was lost while waiting for another, start over. The releases below also
          // abort `waiting`.
          const wasLost = waiting.signal.aborted && !signal.aborted;
          // A release that times out continues in the background.
          for (const lock of locks) lock.release().catch(() => undefined);
          if (!wasLost) throw error;
        } finally {
          forget();
        }
      }
    };
    return whileWaiting(client, what, options, acquire, account);
  }

  /** Aborted once any of the locks has been released or may have been lost. */
  get signal(): AbortSignal {
    return this.#lost.signal;
  }

  /** Whether this client believes that it still holds all of the locks. Only a `fence` makes sure. */
  get held(): boolean {
    return !this.signal.aborted;
  }

  /** Describes the lock, and whether this client believes that it still holds it. */
  toJSON(): Readonly<Record<string, unknown>> {
    return {
      locks: this.locks.map(({ key, token }): Ownership => ({ key, token })),
      held: this.held,
    };
  }

  /**
   * Releases all of the locks. Resolves when the next waiters can acquire them, and rejects like
   * `Lock.release`.
   */
  async release(): Promise<void> {
    await Promise.all(this.locks.map((lock) => lock.release()));
  }

  /** Calls `release` at the end of an `await using` block. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.release();
  }

  #lose(reason: unknown): void {
    if (this.#lost.signal.aborted) return;
    this.#lost.abort(reason);
    this.release().catch(() => undefined);
  }
}

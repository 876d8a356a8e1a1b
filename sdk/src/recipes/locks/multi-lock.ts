import type { JointOwnership, Ownership } from "../../kv/options.ts";
import { onceAborted } from "../../process/abort-listeners.ts";
import { Handle } from "../../process/handle.ts";
import { lazyAbortController } from "../../process/lazy-abort-controller.ts";
import type { LockOptions } from "../ownership/options.ts";
import type { RecipeClient } from "../ownership/recipe-client.ts";
import { noteRelease } from "../ownership/run.ts";
import { WaitAccount } from "../ownership/wait-account.ts";
import { atMostOnce, whileWaiting } from "../ownership/waiting.ts";
import { Lock } from "./lock.ts";
import { acquireInOrder } from "./ordered-acquisition.ts";

/**
 * Several mutexes held together. Pass it as `fence`, so that a write is applied only while all are held.
 *
 * Invariant: it is held only while all of its locks are. If one may have been lost, the others are released.
 *
 * @example
 * await using locks = await quorate.lockAll(["/accounts/ann", "/accounts/ben"]);
 * await quorate.put("/transfers/7", "done", { fence: locks });
 */
export class MultiLock extends Handle implements JointOwnership, AsyncDisposable {
  /** @internal */
  static readonly tracedAs = "locks";
  /** The locks, in key order. */
  readonly locks: readonly Lock[];
  /** Reading the locks' signals checks the session's clock. */
  readonly #lost = lazyAbortController(() => this.locks.some(({ signal }) => signal.aborted));

  private constructor(locks: readonly Lock[]) {
    super();
    this.locks = locks;
    for (const { signal } of locks) onceAborted(signal, () => this.#lose(signal.reason));
  }

  /** Acquires all of the locks; see `Quorate.lockAll`. */
  static acquire(client: RecipeClient, keys: readonly string[], options: LockOptions): Promise<MultiLock> {
    const { value = "", holdMaxMs } = options;
    const account = new WaitAccount(client, options.timeoutMs);
    const request = { client, value, account, onWait: atMostOnce(options.onWait) };
    const acquire = async ({ signal }: AbortController): Promise<MultiLock> => {
      const contenders = await acquireInOrder(request, keys, signal);
      if (holdMaxMs !== undefined) for (const contender of contenders) contender.limitHold(holdMaxMs);
      return new MultiLock(contenders.map((contender) => new Lock(contender)));
    };
    return whileWaiting(client, keys.join(", "), options, acquire, account);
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
    noteRelease(this);
    await this.#releaseEach();
  }

  /** Calls `release` at the end of an `await using` block. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.release();
  }

  #lose(reason: unknown): void {
    if (this.#lost.signal.aborted) return;
    this.#lost.abort(reason);
    this.#releaseEach().catch(() => undefined);
  }

  #releaseEach(): Promise<unknown> {
    return Promise.all(this.locks.map((lock) => lock.release()));
  }
}

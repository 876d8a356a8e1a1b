import type { Ownership } from "../../kv/options.ts";
import { Handle } from "../../process/handle.ts";
import type { Contender } from "./contender.ts";
import { noteRelease } from "./run.ts";

/** The base class of locks and leaderships: an ownership that has been acquired and can be released. */
export abstract class Held extends Handle implements Ownership, AsyncDisposable {
  /** @internal */
  static readonly tracedAs: string = "lock";
  readonly #contender: Contender;

  protected constructor(contender: Contender) {
    super();
    this.#contender = contender;
  }

  /** Gives other recipes the contender, which is not part of the public API. */
  static contenderOf(held: Held): Contender {
    return held.#contender;
  }

  get key(): string {
    return this.#contender.key;
  }

  /** Fencing token: strictly increasing with every owner of the key. */
  get token(): number {
    return this.#contender.token;
  }

  /** Whether others may own the key at the same time. */
  get shared(): boolean {
    return this.#contender.shared;
  }

  /** Path of this owner's entry in the queue. */
  get path(): string {
    return this.#contender.path;
  }

  /** Aborted once the ownership has been released or may have been lost. */
  get signal(): AbortSignal {
    return this.#contender.signal;
  }

  /**
   * Aborted when a client requests its release with `Quorate.requestRelease`; the reason is an AbortError
   * with the note of the request. The ownership is held until the owner releases it.
   */
  get releaseRequested(): AbortSignal {
    return this.#contender.releaseRequested;
  }

  /** Whether this client believes that it is still the owner. Only a `fence` makes sure. */
  get held(): boolean {
    return !this.signal.aborted;
  }

  /** Whether the ownership ended by an explicit release rather than by being lost. */
  get isReleased(): boolean {
    return this.#contender.isReleased;
  }

  /**
   * Returns the ownership in the form that `fence` accepts, and whether this client believes that it is still
   * held.
   */
  toJSON(): Readonly<Record<string, unknown>> {
    const { key, token, shared } = this;
    return { key, token, ...(shared ? { shared } : {}), held: this.held };
  }

  /** Releases the ownership. Resolves when the next waiter can acquire it. */
  protected release(): Promise<void> {
    noteRelease(this);
    return this.#contender.release();
  }

  /** Releases the ownership at the end of an `await using` block. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.release();
  }
}

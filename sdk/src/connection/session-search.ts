import type { EndpointPool } from "../endpoints/endpoint-pool.ts";
import { isUnservedCode } from "../errors/classification.ts";
import { mostInformativeError } from "../errors/most-informative-error.ts";
import type { QuorateError } from "../errors/quorate-error.ts";

/** A search that waits for the session's. */
export interface Follower {
  /** Called with each error of the session's search. */
  onError(error: QuorateError): void;
  /** Called when the session's search has ended. */
  onEnd(): void;
}

/**
 * Makes a client run one search at a time: while its session looks for a node, its
 * watches wait for the result. They would only compete with the session, whose locks have a deadline.
 */
export class SessionSearch {
  readonly #pool: EndpointPool;
  readonly #followers = new Set<Follower>();
  #isRunning = false;
  #lastError: QuorateError | undefined;

  constructor(pool: EndpointPool) {
    this.#pool = pool;
  }

  /**
   * The shortest interval at which a request is repeated on the stream that the session is leaving, in
   * milliseconds. The search finds a quorum sooner, but this stream may be the only one that can be had.
   */
  get retryIntervalMs(): number {
    return this.#isRunning ? this.#pool.waits().repeatMs : 0;
  }

  get isRunning(): boolean {
    return this.#isRunning;
  }

  /** The most informative error of the running search. */
  get lastError(): QuorateError | undefined {
    return this.#lastError;
  }

  /** A follower stays registered for as long as its client. */
  addFollower(follower: Follower): void {
    this.#followers.add(follower);
  }

  started(): void {
    this.#isRunning = true;
  }

  /** A node that rejects the session itself may still serve the others, so they stop waiting. */
  failed(error: QuorateError): void {
    if (!isUnservedCode(error.code)) this.ended();
    if (!this.#isRunning) return;
    this.#lastError = mostInformativeError(this.#lastError, error);
    for (const follower of this.#followers) follower.onError(error);
  }

  ended(): void {
    if (!this.#isRunning) return;
    this.#isRunning = false;
    this.#lastError = undefined;
    for (const follower of this.#followers) follower.onEnd();
  }
}

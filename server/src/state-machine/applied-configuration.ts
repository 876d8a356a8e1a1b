import { CONFIGURATION_TAG, Digest, type StateHash } from "./hash.ts";

const NONE = new Uint8Array(0);

/**
 * The cluster's configuration as of the applied index. The state machine keeps it, so that it is part of
 * every snapshot and two nodes with different ones differ in their hash; only Raft interprets it.
 */
export class AppliedConfiguration {
  readonly #hash: StateHash;
  readonly #digest = new Digest();
  #index = 0;
  #encoded: Uint8Array = NONE;

  constructor(hash: StateHash) {
    this.#hash = hash;
  }

  /** Index of the log entry that holds it, 0 for none yet. */
  get index(): number {
    return this.#index;
  }

  /** The encoded configuration; empty if none has been applied yet. */
  get encoded(): Uint8Array {
    return this.#encoded;
  }

  /** Replaces the configuration. Keeps a copy of the bytes: a view would pin the log entry's buffer. */
  set(index: number, encoded: Uint8Array): void {
    const digest = this.#digest;
    if (this.#index !== 0) this.#hash.remove(digest.a, digest.b);
    this.#index = index;
    this.#encoded = Uint8Array.from(encoded);
    digest.start(CONFIGURATION_TAG);
    digest.number(index);
    digest.bytes(this.#encoded);
    digest.finish();
    this.#hash.add(digest.a, digest.b);
  }
}

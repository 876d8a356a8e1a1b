import { Digest, HISTORY_ID_TAG, type StateHash } from "./hash.ts";

/**
 * The cluster's history ID; "" until it is set.
 * Revisions, sessions and fencing tokens are valid only under the history ID that issued them.
 *
 * Invariant: no command changes the ID once it is set. Only a new cluster, such as one restored from a
 * backup, gets a different ID.
 */
export class HistoryId {
  readonly #hash: StateHash;
  #id = "";
  #changed = false;

  constructor(hash: StateHash) {
    this.#hash = hash;
  }

  get current(): string {
    return this.#id;
  }

  /** Gives the history its id, unless it has one: if two leaders propose one each, the first wins. */
  begin(id: string): void {
    if (this.#id !== "") return;
    this.#id = id;
    const { a, b } = digestOf(id);
    this.#hash.add(a, b);
    this.#changed = true;
  }

  /** Replaces the history ID, for a new cluster that is created from this state. */
  renew(id: string): void {
    if (this.#id !== "") {
      const { a, b } = digestOf(this.#id);
      this.#hash.remove(a, b);
      this.#id = "";
    }
    this.begin(id);
  }

  /** Returns the id if it was set since the last call. */
  takeChanged(): string | undefined {
    if (!this.#changed) return undefined;
    this.#changed = false;
    return this.#id;
  }

  /** Restores the id of a saved state. */
  restore(id: string): void {
    this.begin(id);
    this.#changed = false;
  }
}

function digestOf(id: string): Digest {
  const digest = new Digest();
  digest.start(HISTORY_ID_TAG);
  digest.text(id);
  digest.finish();
  return digest;
}

import { Digest, HISTORY_ID_TAG, type StateHash } from "./hash.js";

/**
 * The id of the log's history; "" while it has none, for example while some member's version does not know
 * such ids. Revisions, sessions and tokens of another history mean nothing in this one.
 *
 * Invariant: once there is an id, no command changes it. Only a new history, made from a backup for example,
 * gets another one.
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

  /** Ends the history and begins another. */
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

import { Digest, PREDECESSORS_TAG, type StateHash } from "./hash.ts";
import { PREDECESSORS_MAX } from "./limits.ts";

/** The history IDs of the clusters from which this one was restored or recovered, the latest first. */
export class Predecessors {
  readonly #hash: StateHash;
  #ids: readonly string[] = [];

  constructor(hash: StateHash) {
    this.#hash = hash;
  }

  get ids(): readonly string[] {
    return this.#ids;
  }

  /** Puts `ids` in front. Beyond the limit, the oldest are forgotten. */
  add(ids: readonly string[]): void {
    if (ids.length === 0) return;
    if (this.#ids.length > 0) {
      const { a, b } = digestOf(this.#ids);
      this.#hash.remove(a, b);
    }
    this.#ids = [...new Set([...ids, ...this.#ids])].slice(0, PREDECESSORS_MAX);
    const { a, b } = digestOf(this.#ids);
    this.#hash.add(a, b);
  }
}

function digestOf(ids: readonly string[]): Digest {
  const digest = new Digest();
  digest.start(PREDECESSORS_TAG);
  for (const id of ids) digest.text(id);
  digest.finish();
  return digest;
}

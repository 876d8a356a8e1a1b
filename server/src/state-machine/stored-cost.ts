import type { CommandBody, KeyRange, TxnOperation } from "./command.ts";
import type { Key } from "./keys/key.ts";
import type { Mvcc } from "./keys/mvcc.ts";
import { valueLength } from "./keys/stored-entry.ts";
import { comparedBytes } from "./txn/compare.ts";
import { rangesOf } from "./writer.ts";

/** The maximum number of keys sampled across a command's ranges, and the minimum for each range. */
const SAMPLED_KEYS_MAX = 512;
const SAMPLED_KEYS_MIN = 4;

/** Bytes of stored values that applying a command reads. */
export interface StoredCost {
  /** Bytes read by compares, and by puts that keep the value. */
  readonly usedBytes: number;
  /** Bytes read for the command's result. */
  readonly returnedBytes: number;
}

/**
 * Estimates the cost from the current state. Counts both branches of a transaction, and extrapolates a long
 * range from its first keys. The estimate is used only for pacing; hard limits are checked when the command
 * is applied.
 */
export function storedCostOf(mvcc: Mvcc, body: CommandBody): StoredCost {
  const estimate = new Estimate(mvcc);
  estimate.add(body);
  return estimate;
}

class Estimate implements StoredCost {
  usedBytes = 0;
  returnedBytes = 0;
  readonly #mvcc: Mvcc;
  #samplesLeft = SAMPLED_KEYS_MAX;

  constructor(mvcc: Mvcc) {
    this.#mvcc = mvcc;
  }

  add(body: CommandBody | TxnOperation): void {
    if (body.kind === "put") {
      if (body.ignoreValue) this.usedBytes += this.#lengthOf(body.key);
      if (body.returnPrevious) this.returnedBytes += this.#lengthOf(body.key);
    } else if (body.kind === "delete" && body.returnPrevious) {
      for (const range of rangesOf(body)) this.returnedBytes += this.#bytesIn(range, 0);
    } else if (body.kind === "range" && !body.keysOnly && !body.countOnly) {
      this.returnedBytes += this.#bytesIn(body, body.limit);
    } else if (body.kind === "txn") {
      for (const compare of body.compares) {
        if (compare.target.kind !== "value") continue;
        for (const range of rangesOf(compare)) {
          this.usedBytes += this.#bytesIn(range, 0, (length) => comparedBytes(length, compare));
        }
      }
      for (const operation of body.then) this.add(operation);
      for (const operation of body.otherwise) this.add(operation);
    }
  }

  #lengthOf(key: Key): number {
    return this.#mvcc.isStored(key) ? valueLength(this.#mvcc.get(key)) : 0;
  }

  /** A `limit` of 0 means unlimited. */
  #bytesIn({ key: from, end }: KeyRange, limit: number, costOf = (length: number) => length): number {
    if (end === undefined) return costOf(this.#lengthOf(from));
    const { live } = this.#mvcc;
    const count = Math.min(live.count(from, end), limit || Number.POSITIVE_INFINITY);
    const samples = Math.min(count, Math.max(SAMPLED_KEYS_MIN, this.#samplesLeft));
    this.#samplesLeft -= samples;
    const cursor = live.seek(from);
    let bytes = 0;
    for (let taken = 0; taken < samples && cursor.key !== undefined; taken += 1) {
      bytes += costOf(this.#lengthOf(cursor.key));
      cursor.next();
    }
    return bytes === 0 ? 0 : Math.ceil((bytes * count) / samples);
  }
}

import { Digest, QUOTA_TAG, type StateHash, USAGE_TAG } from "../hash.ts";
import type { Key } from "../keys/key.ts";
import { QUOTAS_MAX } from "../limits.ts";
import { reject } from "../results/rejection.ts";
import type { ErrorResult } from "../results/result.ts";
import type { Steps } from "../steps.ts";

/** The limits on a subtree (a key and everything below it). */
export interface Quota {
  /** The root of the subtree; "" for everything below "/". */
  readonly key: Key;
  /** Maximum number of keys, 0 for no limit. */
  readonly keysMax: number;
  /** Maximum bytes of keys and values, 0 for no limit. */
  readonly bytesMax: number;
}

/** The number of keys and bytes in a subtree. */
export interface Usage {
  readonly keys: number;
  /** Bytes of keys and values. */
  readonly bytes: number;
}

/** A quota and its subtree's current usage. */
export interface QuotaUsage extends Quota, Usage {}

/**
 * A quota with its usage. Invariant: `keys` and `bytes` equal the totals of a scan of the subtree. They are
 * derived from the keys, but are included in the state hash because they decide which writes are rejected.
 */
export class QuotaRecord implements QuotaUsage {
  readonly key: Key;
  readonly keysMax: number;
  readonly bytesMax: number;
  keys: number;
  bytes: number;
  /**
   * The amounts that each key and each byte of usage add to the state hash, so that it can be updated in
   * constant time.
   */
  readonly keyWeightA: number;
  readonly keyWeightB: number;
  readonly byteWeightA: number;
  readonly byteWeightB: number;

  constructor({ key, keysMax, bytesMax }: Quota, { keys, bytes }: Usage, digest: Digest) {
    this.key = key;
    this.keysMax = keysMax;
    this.bytesMax = bytesMax;
    this.keys = keys;
    this.bytes = bytes;
    digest.start(USAGE_TAG);
    digest.text(key);
    digest.finish();
    // The weight is odd, so that any usage difference below 2^32 changes the hash.
    this.keyWeightA = digest.a | 1;
    this.keyWeightB = digest.b | 1;
    this.byteWeightA = Math.imul(digest.a, 0x9e3779b1) | 1;
    this.byteWeightB = Math.imul(digest.b, 0x85ebca6b) | 1;
  }
}

/** The subtree quotas. Their usage is updated on every change, in time proportional to the key's depth. */
export class QuotaTable {
  readonly #quotas = new Map<Key, QuotaRecord>();
  readonly #hash: StateHash;
  readonly #digest = new Digest();
  #changed = false;

  constructor(hash: StateHash) {
    this.#hash = hash;
  }

  /** Whether no quotas are set, in which case writes skip the usage accounting. */
  get isEmpty(): boolean {
    return this.#quotas.size === 0;
  }

  get(key: Key): QuotaUsage | undefined {
    return this.#quotas.get(key);
  }

  /** Returns all quotas, in key order. */
  all(): QuotaUsage[] {
    return [...this.#quotas.values()].sort((left, right) => (left.key < right.key ? -1 : 1));
  }

  /**
   * Sets or replaces a quota, or removes it if both limits are 0. `measure` computes the subtree's usage. A
   * subtree that already exceeds its new quota can only shrink.
   */
  *set(quota: Quota, measure: () => Steps<Usage>): Steps<ErrorResult | undefined> {
    const { key, keysMax, bytesMax } = quota;
    if (!isMaximum(keysMax) || !isMaximum(bytesMax)) {
      return reject("INVALID_ARGUMENT", "a quota's limits must be non-negative whole numbers");
    }
    const before = this.#quotas.get(key);
    if (keysMax === 0 && bytesMax === 0) {
      if (before !== undefined) this.#remove(before);
      return undefined;
    }
    if (before === undefined && this.#quotas.size >= QUOTAS_MAX) {
      return reject(
        "INVALID_ARGUMENT",
        `the limit of ${QUOTAS_MAX} quotas has been reached: remove one first`,
      );
    }
    const usage = before ?? (yield* measure());
    if (before !== undefined) this.#remove(before);
    this.#add(new QuotaRecord(quota, usage, this.#digest));
    this.#changed = true;
    return undefined;
  }

  /** Returns the quotas of the subtrees that contain `key`, outermost first. */
  enclosingQuotas(key: Key): QuotaRecord[] {
    const found: QuotaRecord[] = [];
    for (let slash = key.indexOf("/"); slash !== -1; slash = key.indexOf("/", slash + 1)) {
      const quota = this.#quotas.get(key.slice(0, slash));
      if (quota !== undefined) found.push(quota);
    }
    const own = this.#quotas.get(key);
    if (own !== undefined) found.push(own);
    return found;
  }

  /** Updates the usage after a change to `key` that added `keys` keys (1, 0 or -1) and `bytes` bytes. */
  changed(key: Key, keys: number, bytes: number): void {
    for (const quota of this.enclosingQuotas(key)) {
      quota.keys += keys;
      quota.bytes += bytes;
      this.#count(quota, keys, bytes);
    }
  }

  /** All quotas, if any was set or removed since the last call. */
  takeChanged(): Quota[] | undefined {
    if (!this.#changed) return undefined;
    this.#changed = false;
    return this.all().map(({ key, keysMax, bytesMax }) => ({ key, keysMax, bytesMax }));
  }

  /** Restores the quotas of a saved state. Their usage is computed afterwards. */
  restore(quotas: Iterable<Quota>): void {
    for (const quota of quotas) this.#add(new QuotaRecord(quota, { keys: 0, bytes: 0 }, this.#digest));
  }

  #add(quota: QuotaRecord): void {
    this.#quotas.set(quota.key, quota);
    this.#feed(quota);
    this.#hash.add(this.#digest.a, this.#digest.b);
    this.#count(quota, quota.keys, quota.bytes);
  }

  #remove(quota: QuotaRecord): void {
    this.#quotas.delete(quota.key);
    this.#feed(quota);
    this.#hash.remove(this.#digest.a, this.#digest.b);
    this.#count(quota, -quota.keys, -quota.bytes);
    this.#changed = true;
  }

  /** Adds a change of a subtree's usage to the hash. */
  #count(quota: QuotaRecord, keys: number, bytes: number): void {
    this.#hash.add(
      Math.imul(keys, quota.keyWeightA) + Math.imul(bytes, quota.byteWeightA),
      Math.imul(keys, quota.keyWeightB) + Math.imul(bytes, quota.byteWeightB),
    );
  }

  #feed(quota: Quota): void {
    const digest = this.#digest;
    digest.start(QUOTA_TAG);
    digest.text(quota.key);
    digest.number(quota.keysMax);
    digest.number(quota.bytesMax);
    digest.finish();
  }
}

function isMaximum(value: number): boolean {
  return Number.isSafeInteger(value) && value >= 0;
}

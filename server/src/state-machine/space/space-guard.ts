import type { DeleteRange, Put } from "../command.ts";
import { type Key, sequentialKey, shownKey } from "../keys/key.ts";
import { KeyTable } from "../keys/key-table.ts";
import { type Mvcc, versionBytes } from "../keys/mvcc.ts";
import { valueLength } from "../keys/stored-entry.ts";
import { GROWTH_STOPPED_BYTES, RESERVE } from "../limits.ts";
import { walkKeys } from "../reads/range-read.ts";
import { reject } from "../results/rejection.ts";
import type { ErrorResult } from "../results/result.ts";
import type { StepBudget } from "../step-budget.ts";
import type { Steps } from "../steps.ts";
import { rangesOf } from "../writer.ts";
import type { AgreedLimits } from "./agreed-limits.ts";
import type { QuotaRecord, QuotaTable, Usage } from "./quota.ts";
import { growthStopped } from "./stopped-growth.ts";

const NO_RESERVE: Usage = { keys: 0, bytes: 0 };

/**
 * Checks a command against the subtree quotas and the store's space limit before any of it is applied.
 *
 * Invariant: no subtree grows beyond its quota, or grows at all while over it, and no put takes the store
 * over its space limit. The exception is empty-valued puts that request the reserve, which may use up to that
 * reserve. Commands that only free space always pass. The check depends only on the state, so all nodes
 * agree.
 */
export class SpaceGuard {
  readonly #mvcc: Mvcc;
  readonly #quotas: QuotaTable;
  readonly #limits: AgreedLimits;
  #curableNoSpaceRevision = 0;

  constructor(mvcc: Mvcc, quotas: QuotaTable, limits: AgreedLimits) {
    this.#mvcc = mvcc;
    this.#quotas = quotas;
    this.#limits = limits;
  }

  /** Whether any quota or space limit is in effect. */
  get isLimited(): boolean {
    return !this.#quotas.isEmpty || this.#limits.current.spaceBytesMax !== 0;
  }

  /**
   * The revision at which a put was last rejected for lack of space that compaction could have freed, 0 for
   * none. Not part of the state.
   */
  get curableNoSpaceRevision(): number {
    return this.#curableNoSpaceRevision;
  }

  /** Returns an error if the put would exceed a quota or the space limit. */
  checkPut(put: Put): ErrorResult | undefined {
    if (!this.#quotas.isEmpty) {
      const { key, keys, bytes } = this.#effectOf(put);
      for (const quota of this.#quotas.enclosingQuotas(key)) {
        const rejection = exceeded(quota, keys, bytes, NO_RESERVE);
        if (rejection !== undefined) return rejection;
      }
    }
    return this.#checkSpace(this.#versionOf(put), NO_RESERVE);
  }

  /**
   * Returns an error if these writes together would exceed a quota or the space limit. They change distinct
   * keys, except that deletes may overlap.
   */
  *checkAll(
    writes: readonly (Put | DeleteRange)[],
    usesReserve: boolean,
    budget: StepBudget,
  ): Steps<ErrorResult | undefined> {
    // Only puts can increase usage.
    if (!writes.some(({ kind }) => kind === "put")) return undefined;
    const reserve = usesReserve && !writes.some(putsValue) ? RESERVE : NO_RESERVE;
    return (
      (yield* this.#checkQuotas(writes, reserve, budget)) ??
      this.#checkSpace(this.#versionsOf(writes), reserve)
    );
  }

  *#checkQuotas(
    writes: readonly (Put | DeleteRange)[],
    reserve: Usage,
    budget: StepBudget,
  ): Steps<ErrorResult | undefined> {
    if (this.#quotas.isEmpty) return undefined;
    const net = new Map<QuotaRecord, { keys: number; bytes: number }>();
    const count = (key: Key, keys: number, bytes: number): void => {
      for (const quota of this.#quotas.enclosingQuotas(key)) {
        const sum = net.get(quota) ?? { keys: 0, bytes: 0 };
        net.set(quota, { keys: sum.keys + keys, bytes: sum.bytes + bytes });
      }
    };
    // Deletes may overlap each other; each key counts once.
    const deleted = new KeyTable<true>();
    for (const write of writes) {
      if (write.kind === "put") {
        const { key, keys, bytes } = this.#effectOf(write);
        count(key, keys, bytes);
        continue;
      }
      for (const key of walkDeletedKeys(this.#mvcc, write)) {
        if (budget.yieldsBefore(1)) yield;
        if (deleted.get(key)) continue;
        deleted.set(key, true);
        count(key, -1, -this.#bytesOf(key));
      }
    }
    for (const [quota, { keys, bytes }] of net) {
      const rejection = exceeded(quota, keys, bytes, reserve);
      if (rejection !== undefined) return rejection;
    }
    return undefined;
  }

  /** Every put adds a version, and the replaced version still uses space until it is compacted. */
  #versionsOf(writes: readonly (Put | DeleteRange)[]): number {
    return writes.reduce((sum, write) => sum + (write.kind === "put" ? this.#versionOf(write) : 0), 0);
  }

  #checkSpace(bytes: number, reserve: Usage): ErrorResult | undefined {
    const { spaceBytesMax } = this.#limits.current;
    const { heldBytes, spaceBytes, historyBytes, revision } = this.#mvcc;
    if (spaceBytesMax === GROWTH_STOPPED_BYTES) return growthStopped();
    if (spaceBytesMax === 0 || heldBytes + bytes <= spaceBytesMax + reserve.bytes) return undefined;
    if (spaceBytes - historyBytes + bytes <= spaceBytesMax) this.#curableNoSpaceRevision = revision;
    return reject(
      "SPACE_EXCEEDED",
      `the store is full: it uses ${spaceBytes} of ${spaceBytesMax} bytes, including history, and this would add ${bytes}: delete keys, or raise --space-bytes-max on every node`,
    );
  }

  /** Returns a put's key, and the number of keys and bytes that it adds. */
  #effectOf(put: Put): { readonly key: Key; readonly keys: number; readonly bytes: number } {
    const key = this.#keyOf(put);
    const before = this.#mvcc.get(key);
    if (before === undefined) return { key, keys: 1, bytes: key.length + put.value.length };
    return { key, keys: 0, bytes: put.ignoreValue ? 0 : put.value.length - valueLength(before) };
  }

  #versionOf(put: Put): number {
    const key = this.#keyOf(put);
    const kept = put.ignoreValue ? this.#mvcc.get(key) : undefined;
    return versionBytes(key, kept === undefined ? put.value.length : valueLength(kept));
  }

  #keyOf(put: Put): Key {
    return put.sequential ? sequentialKey(put.key, this.#mvcc.writeRevision) : put.key;
  }

  #bytesOf(key: Key): number {
    return key.length + valueLength(this.#mvcc.get(key));
  }
}

/** Yields the existing keys that a delete covers. */
function* walkDeletedKeys(mvcc: Mvcc, command: DeleteRange): Generator<Key> {
  for (const range of rangesOf(command)) yield* walkKeys(mvcc, range);
}

function putsValue(write: Put | DeleteRange): boolean {
  return write.kind === "put" && (write.value.length > 0 || write.ignoreValue);
}

function exceeded(quota: QuotaRecord, keys: number, bytes: number, reserve: Usage): ErrorResult | undefined {
  const { keysMax, bytesMax } = quota;
  if (keys > 0 && keysMax !== 0 && quota.keys + keys > keysMax + reserve.keys) {
    return beyond(quota, `${keysMax} keys`, quota.keys, keys);
  }
  if (bytes > 0 && bytesMax !== 0 && quota.bytes + bytes > bytesMax + reserve.bytes) {
    return beyond(quota, `${bytesMax} bytes`, quota.bytes, bytes);
  }
  return undefined;
}

function beyond({ key }: QuotaRecord, limit: string, held: number, added: number): ErrorResult {
  const path = key === "" ? "/" : shownKey(key);
  return reject(
    "QUOTA_EXCEEDED",
    `the quota of ${path} is ${limit}; it holds ${held}, and this would add ${added}`,
  );
}

import type { DeleteRange, Txn, TxnOperation } from "../command.ts";
import { type Key, subtreeEnd, subtreeStart } from "../keys/key.ts";
import { SEQUENTIAL_DIGITS, TXN_DEPTH_MAX, TXN_OPERATIONS_MAX_DEFAULT } from "../limits.ts";

/** A defect of a transaction that does not depend on the state. */
export type TxnDefect =
  | { readonly kind: "tooManyOperations"; readonly operationsMax: number }
  | { readonly kind: "tooDeep"; readonly depthMax: number }
  /** Two operations that can both be applied would change `key` twice at one revision. */
  | { readonly kind: "duplicateKey"; readonly key: Key };

/**
 * Validates a transaction without reading the state: it must stay within `operationsMax` and the nesting
 * limit, and change no key twice. Its operation count is the length of the longest of its three lists, plus
 * the counts of nested transactions. The two branches are mutually exclusive and may change the same keys,
 * and deletes may overlap each other.
 */
export function checkTxn(
  txn: Txn,
  operationsMax: number = TXN_OPERATIONS_MAX_DEFAULT,
): TxnDefect | undefined {
  if (isNestedTooDeeply(txn, TXN_DEPTH_MAX)) return { kind: "tooDeep", depthMax: TXN_DEPTH_MAX };
  if (spend(txn, operationsMax) < 0) return { kind: "tooManyOperations", operationsMax };
  const key = duplicateKey(txn);
  return key === undefined ? undefined : { kind: "duplicateKey", key };
}

/** Returns a key that the transaction might change twice, or undefined if there is none. */
export function duplicateKey(txn: Txn): Key | undefined {
  if (isPlain(txn.then) && isPlain(txn.otherwise)) return undefined;
  const then = writesOf(txn.then);
  if (then.duplicate !== undefined) return then.duplicate;
  return writesOf(txn.otherwise).duplicate;
}

function isNestedTooDeeply(txn: Txn, depthLeft: number): boolean {
  if (depthLeft === 0) return true;
  const nested = (operation: TxnOperation) =>
    operation.kind === "txn" && isNestedTooDeeply(operation, depthLeft - 1);
  return txn.then.some(nested) || txn.otherwise.some(nested);
}

/**
 * Subtracts a transaction's operation count from `budget`. A negative result means that the limit is
 * exceeded.
 */
function spend(txn: Txn, budget: number): number {
  let left = budget - Math.max(txn.compares.length, txn.then.length, txn.otherwise.length);
  for (const operations of [txn.then, txn.otherwise]) {
    for (const operation of operations) {
      if (left < 0) return left;
      if (operation.kind === "txn") left = spend(operation, left);
    }
  }
  return left;
}

/**
 * Detects the common case in which writes cannot overlap: no nesting, and either at most one write or only
 * puts of distinct keys.
 */
function isPlain(operations: readonly TxnOperation[]): boolean {
  let writes = 0;
  for (const operation of operations) {
    if (operation.kind === "txn") return false;
    if (operation.kind !== "range") writes += 1;
  }
  if (writes <= 1) return true;
  const keys = new Set<Key>();
  for (const operation of operations) {
    if (operation.kind === "put" && !operation.sequential) keys.add(operation.key);
  }
  return keys.size === writes;
}

/** The keys that a list of operations writes. */
class Writes {
  readonly puts = new Set<Key>();
  /** Prefixes of sequential puts. */
  readonly sequences = new Set<Key>();
  /** Deleted ranges [first, end); "" for no end. */
  readonly deletes: (readonly [Key, Key])[] = [];
  /**
   * The deletes split into single keys and ranges, since a transaction may delete thousands of single keys.
   */
  readonly #deletedKeys = new Set<Key>();
  readonly #deletedRanges: (readonly [Key, Key])[] = [];
  /** A key that is written twice. */
  duplicate: Key | undefined = undefined;

  delete(range: readonly [Key, Key]): void {
    const [key, end] = range;
    this.deletes.push(range);
    if (end === `${key}\0`) this.#deletedKeys.add(key);
    else this.#deletedRanges.push(range);
  }

  join(other: Writes): void {
    for (const key of other.puts) this.puts.add(key);
    for (const prefix of other.sequences) this.sequences.add(prefix);
    for (const range of other.deletes) this.delete(range);
    this.duplicate ??= other.duplicate;
  }

  /** Returns a key that both sets of writes change, ignoring keys that both only delete. */
  overlap(other: Writes): Key | undefined {
    if (other.#deletedRanges.length > 0 || other.sequences.size > 0 || this.sequences.size > 0) {
      return this.#overlapOfPuts(other) ?? other.#overlapOfPuts(this);
    }
    // `other` touches only single keys, so look them up instead of scanning all earlier operations.
    for (const key of other.#deletedKeys) if (this.puts.has(key)) return key;
    return other.#overlapOfPuts(this);
  }

  #deletesKey(key: Key): boolean {
    return (
      this.#deletedKeys.has(key) ||
      this.#deletedRanges.some(([from, end]) => from <= key && (end === "" || key < end))
    );
  }

  #overlapOfPuts(other: Writes): Key | undefined {
    for (const key of this.puts) {
      if (other.puts.has(key) || other.#deletesKey(key)) return key;
      const prefix = sequencePrefix(key);
      if (prefix !== undefined && other.sequences.has(prefix)) return key;
    }
    for (const prefix of this.sequences) {
      const first = `${prefix}/${"0".repeat(SEQUENTIAL_DIGITS)}`;
      const last = `${prefix}/${"9".repeat(SEQUENTIAL_DIGITS)}`;
      if (other.sequences.has(prefix) || other.#deletesFrom(first, last)) return prefix;
    }
    return undefined;
  }

  /** Whether a delete touches a key from `first` to `last`, both included. */
  #deletesFrom(first: Key, last: Key): boolean {
    return this.deletes.some(([from, end]) => from <= last && (end === "" || first < end));
  }
}

function writesOf(operations: readonly TxnOperation[]): Writes {
  const all = new Writes();
  for (const operation of operations) {
    const own = writesOfOne(operation);
    all.duplicate ??= own.duplicate ?? all.overlap(own);
    if (all.duplicate !== undefined) return all;
    all.join(own);
  }
  return all;
}

function writesOfOne(operation: TxnOperation): Writes {
  const writes = new Writes();
  switch (operation.kind) {
    case "range":
      return writes;
    case "put":
      (operation.sequential ? writes.sequences : writes.puts).add(operation.key);
      return writes;
    case "delete":
      for (const range of deletedRanges(operation)) writes.delete(range);
      return writes;
    case "txn":
      // Only one of the branches is applied, so they may overlap each other.
      writes.join(writesOf(operation.then));
      writes.join(writesOf(operation.otherwise));
      return writes;
  }
}

function deletedRanges(operation: DeleteRange): (readonly [Key, Key])[] {
  const { key, end } = operation;
  if (end !== undefined) return end === "" || key < end ? [[key, end]] : [];
  const own = [key, `${key}\0`] as const;
  return operation.subtree ? [own, [subtreeStart(key), subtreeEnd(key)]] : [own];
}

/** Returns the prefix under which a sequential put could create `key`, or undefined if there is none. */
function sequencePrefix(key: Key): Key | undefined {
  const slash = key.length - SEQUENTIAL_DIGITS - 1;
  if (slash < 0 || key[slash] !== "/") return undefined;
  return /^[0-9]+$/.test(key.slice(slash + 1)) ? key.slice(0, slash) : undefined;
}

import type { DeleteRange, Put, Txn, TxnOperation } from "../command.ts";
import type { Mvcc } from "../keys/mvcc.ts";
import { valueLength } from "../keys/stored-entry.ts";
import { TXN_KEPT_BYTES_MAX, TXN_PAST_BYTES_MAX } from "../limits.ts";
import { checkOneKindAmong } from "../lock-kinds.ts";
import { checkRevision, readRange } from "../reads/range-read.ts";
import { reject } from "../results/rejection.ts";
import type { ErrorResult, Result, TxnResult } from "../results/result.ts";
import { resultBytes } from "../results/result-bytes.ts";
import type { SpaceGuard } from "../space/space-guard.ts";
import type { StepBudget } from "../step-budget.ts";
import type { Steps } from "../steps.ts";
import type { Writer } from "../writer.ts";
import { Comparer, holds } from "./compare.ts";
import { duplicateKey } from "./txn-check.ts";

/**
 * Applies a transaction incrementally but atomically. First, all comparisons, including nested ones, are
 * evaluated against the initial state. Next, everything that could fail in the chosen branches is checked.
 * Only then are the operations applied, each seeing the effects of the earlier ones.
 */
export function* applyTxn(
  mvcc: Mvcc,
  writer: Writer,
  spaceGuard: SpaceGuard,
  txn: Txn,
  budget: StepBudget,
): Steps<TxnResult | ErrorResult> {
  // The API rejects these already. Checked again, since no input may ever change a key twice at one revision.
  const key = duplicateKey(txn);
  if (key !== undefined) return reject("INVALID_ARGUMENT", `the transaction changes "${key}" twice`);
  const path: boolean[] = [];
  const comparer = new Comparer(txn.limitsValueReads === true);
  yield* decideBranches(mvcc, txn, path, budget, comparer);
  const run = new TxnRun(mvcc, writer, path, budget);
  const rejection =
    comparer.rejection ??
    run.check(txn) ??
    (writer.keepsKindsApart ? checkOneKindAmong(run.rewound().writes(txn)) : undefined) ??
    (txn.limitsValueReads === true ? checkKeptValues(mvcc, run.rewound().writes(txn)) : undefined) ??
    (txn.limitsPastReads === true ? yield* run.rewound().measurePastReads(txn) : undefined) ??
    (spaceGuard.isLimited
      ? yield* spaceGuard.checkAll(run.rewound().writes(txn), txn.usesReserve === true, budget)
      : undefined);
  return rejection ?? (yield* run.rewound().apply(txn));
}

/**
 * Appends the outcome of the transaction's compares, and of those nested in its chosen branch, depth first.
 */
function* decideBranches(
  mvcc: Mvcc,
  txn: Txn,
  path: boolean[],
  budget: StepBudget,
  comparer: Comparer,
): Steps<void> {
  let succeeded = true;
  for (const compare of txn.compares) {
    // Comparing a value may read it from the storage.
    if (budget.yieldsBefore(0)) yield;
    const held = holds(mvcc, compare, budget, comparer);
    succeeded = typeof held === "boolean" ? held : yield* held;
    if (!succeeded) break;
  }
  path.push(succeeded);
  for (const operation of succeeded ? txn.then : txn.otherwise) {
    if (operation.kind === "txn") yield* decideBranches(mvcc, operation, path, budget, comparer);
  }
}

function checkKeptValues(mvcc: Mvcc, writes: readonly (Put | DeleteRange)[]): ErrorResult | undefined {
  let bytes = 0;
  for (const write of writes)
    if (write.kind === "put" && write.ignoreValue) bytes += valueLength(mvcc.get(write.key));
  if (bytes <= TXN_KEPT_BYTES_MAX) return undefined;
  return reject(
    "TOO_LARGE",
    `the puts of a transaction can keep at most ${TXN_KEPT_BYTES_MAX} bytes of existing values: split it`,
  );
}

/** Walks the chosen branches of a transaction, using the compare results computed earlier. */
class TxnRun {
  readonly #mvcc: Mvcc;
  readonly #writer: Writer;
  readonly #path: readonly boolean[];
  readonly #budget: StepBudget;
  #at = 0;
  #pastBytesLeft = TXN_PAST_BYTES_MAX;

  constructor(mvcc: Mvcc, writer: Writer, path: readonly boolean[], budget: StepBudget) {
    this.#budget = budget;
    this.#mvcc = mvcc;
    this.#writer = writer;
    this.#path = path;
  }

  rewound(): this {
    this.#at = 0;
    return this;
  }

  /** Returns an error if the transaction cannot be applied. */
  check(txn: Txn): ErrorResult | undefined {
    for (const operation of this.#branch(this.#decision(), txn)) {
      const rejection = this.#checkOne(operation);
      if (rejection !== undefined) return rejection;
    }
    return undefined;
  }

  /**
   * Rejects the transaction if it reads too many bytes at past revisions. Its own writes cannot change those
   * reads, so they are measured before anything is written.
   */
  *measurePastReads(txn: Txn): Steps<ErrorResult | undefined> {
    for (const operation of this.#branch(this.#decision(), txn)) {
      if (operation.kind === "txn") {
        const rejection = yield* this.measurePastReads(operation);
        if (rejection !== undefined) return rejection;
      } else if (operation.kind === "range" && operation.revision !== 0) {
        const read = readRange(this.#mvcc, { ...operation, bytesMax: this.#pastBytesLeft }, this.#budget);
        this.#pastBytesLeft -= resultBytes("kind" in read ? read : yield* read);
        if (this.#pastBytesLeft < 0) {
          return reject(
            "TOO_LARGE",
            `a transaction that writes can read at most ${TXN_PAST_BYTES_MAX} bytes at past revisions: read that data outside the transaction`,
          );
        }
      }
    }
    return undefined;
  }

  /** Returns the transaction's writes, in order. */
  writes(txn: Txn, into: (Put | DeleteRange)[] = []): readonly (Put | DeleteRange)[] {
    for (const operation of this.#branch(this.#decision(), txn)) {
      if (operation.kind === "txn") this.writes(operation, into);
      else if (operation.kind !== "range") into.push(operation);
    }
    return into;
  }

  *apply(txn: Txn): Steps<TxnResult> {
    const succeeded = this.#decision();
    const results: Result[] = [];
    for (const operation of this.#branch(succeeded, txn)) {
      if (this.#budget.yieldsBefore(0)) yield;
      const outcome = this.#applyOne(operation);
      results.push("kind" in outcome ? outcome : yield* outcome);
    }
    return { kind: "txn", succeeded, revision: this.#mvcc.revision, results };
  }

  #decision(): boolean {
    const decision = this.#path[this.#at];
    this.#at += 1;
    return decision === true;
  }

  #branch(succeeded: boolean, txn: Txn): readonly TxnOperation[] {
    return succeeded ? txn.then : txn.otherwise;
  }

  #checkOne(operation: TxnOperation): ErrorResult | undefined {
    switch (operation.kind) {
      case "range":
        return checkRevision(this.#mvcc, operation.revision);
      case "put":
        return this.#writer.checkPut(operation);
      case "delete":
        return undefined;
      case "txn":
        return this.check(operation);
    }
  }

  #applyOne(operation: TxnOperation): Result | Steps<Result> {
    switch (operation.kind) {
      case "range":
        return readRange(this.#mvcc, operation, this.#budget);
      case "put":
        return this.#writer.put(operation);
      case "delete":
        return this.#writer.delete(operation, this.#budget);
      case "txn":
        return this.apply(operation);
    }
  }
}

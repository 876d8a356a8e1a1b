import { bounds } from "../../bounds.ts";
import {
  type ByteBudget,
  type Compare,
  Comparer,
  cut,
  type ErrorResult,
  type KeyRange,
  PAGE_STORAGE_READS_MAX,
  type Range,
  type RangeResult,
  type Result,
  resultBytes,
  type StateMachine,
  type Steps,
  subtreeEnd,
  subtreeStart,
  type Txn,
  type TxnResult,
} from "../../state-machine/index.ts";
import { operationBounds } from "../bounds.ts";
import { isProblem, type Problem, RequestError } from "../errors.ts";
import { readBoundedInSteps } from "./bounded-read.ts";
import { ReadStep, STEP_ENTRIES } from "./read-step.ts";
import { ResponseTooLarge, readUnpagedInSteps } from "./unpaged-read.ts";

type Read = Pick<StateMachine, "read" | "revision" | "countChildren">;

/**
 * Returns the maximum response size of a read-only transaction, which depends on whether the protocol
 * supports pagination.
 */
export function txnBytesMax(isUnpaged: boolean): number {
  return isUnpaged ? bounds.unpagedResponseBytesMax : bounds.responseBytesMax;
}

/**
 * Evaluates a read-only transaction incrementally. The state may change between steps. If the byte limit is
 * exceeded, it fails when `isUnpaged` is set, and is otherwise truncated like any native API response.
 *
 * Invariant: the result equals that of applying the transaction at the revision of the first step. Returns
 * undefined if that revision is compacted midway.
 */
export function* evaluateTxn(
  machine: () => Read,
  txn: Txn,
  isUnpaged: boolean,
  bytesMax = txnBytesMax(isUnpaged),
): Steps<TxnResult | Problem | undefined> {
  const read = new TxnRead(machine, isUnpaged, bytesMax);
  const outcome = yield* read.evaluate(txn);
  const isOvertaken =
    outcome.kind === "error" && outcome.code === "COMPACTED" && outcome.revision > read.revision;
  return isOvertaken ? undefined : outcome;
}

class TxnRead {
  readonly revision: number;
  readonly #machine: () => Read;
  readonly #isUnpaged: boolean;
  readonly #byteBudget: ByteBudget;
  readonly #comparer = new Comparer(true);
  readonly #step = new ReadStep();

  constructor(machine: () => Read, isUnpaged: boolean, bytesMax: number) {
    this.revision = machine().revision;
    this.#machine = machine;
    this.#isUnpaged = isUnpaged;
    this.#byteBudget = { leftBytes: bytesMax };
  }

  *evaluate(txn: Txn): Steps<TxnResult | Problem> {
    let succeeded = true;
    for (const compare of txn.compares) {
      const held = yield* this.#compare(compare);
      if (typeof held !== "boolean") return held;
      succeeded = held;
      if (!held) break;
    }
    const results: Result[] = [];
    for (const operation of succeeded ? txn.then : txn.otherwise) {
      if (operation.kind === "put" || operation.kind === "delete") {
        return new RequestError("INTERNAL", "a write transaction was evaluated as a read");
      }
      const outcome = yield* operation.kind === "txn" ? this.evaluate(operation) : this.#read(operation);
      if (isProblem(outcome)) return outcome;
      results.push(outcome);
    }
    return { kind: "txn", succeeded, revision: this.revision, results };
  }

  *#compare(compare: Compare): Steps<boolean | ErrorResult> {
    let isFound = false;
    const comparer = this.#comparer;
    const comparesValues = compare.target.kind === "value";
    for (const { key: first, end } of rangesOf(compare)) {
      for (let key: string | undefined = first; key !== undefined;) {
        const page = this.#machine().read({
          kind: "range",
          key,
          end,
          limit: comparesValues ? PAGE_STORAGE_READS_MAX : STEP_ENTRIES,
          revision: this.revision,
          keysOnly: !comparesValues,
          defersValues: true,
          countOnly: false,
          childrenOf: undefined,
          uncounted: true,
          bytesMax: bounds.unreservedBytesMax,
        });
        if (page.kind === "error") return page;
        const { readBytes } = comparer;
        const holds = page.entries.every(({ entry }) => comparer.holdsFor(entry, compare));
        const last = page.entries.at(-1);
        isFound ||= last !== undefined;
        key = page.more && last !== undefined ? `${last.key}\0` : undefined;
        yield* this.#charge(page, comparer.readBytes - readBytes);
        if (!holds) return comparer.rejection ?? false;
      }
    }
    return isFound || comparer.holdsFor(undefined, compare);
  }

  *#read(range: Range): Steps<Result | Problem> {
    const { revision } = this;
    if (range.revision > revision) {
      const message = `revision ${range.revision} has not happened yet`;
      return { kind: "error", code: "FUTURE_REVISION", message, revision };
    }
    const outcome = yield* this.#fetch(range.revision === 0 ? { ...range, revision } : range);
    if (isProblem(outcome)) return outcome;
    const found = { ...outcome, revision };
    yield* this.#charge(found);
    if (!this.#isUnpaged) return cut(found, this.#byteBudget);
    this.#byteBudget.leftBytes -= resultBytes(found);
    return this.#byteBudget.leftBytes < 0 ? new ResponseTooLarge(txnBytesMax(true)) : found;
  }

  *#fetch(range: Range): Steps<RangeResult | Problem> {
    if (range.end === undefined) return this.#machine().read(range);
    const { leftBytes } = this.#byteBudget;
    if (this.#isUnpaged) return yield* readUnpagedInSteps(this.#machine, range, leftBytes);
    return yield* readBoundedInSteps(
      this.#machine,
      { ...range, limit: range.limit || operationBounds.responseItemsMax },
      leftBytes,
    );
  }

  /** Charges a read's result against the current step's budget. */
  *#charge(read: RangeResult, bytes = resultBytes(read)): Steps<void> {
    // Revision 0 stands for the current one in a read, so an empty store is read in a single step.
    if (this.revision > 0) yield* this.#step.charge(Math.max(1, read.entries.length), bytes);
  }
}

function rangesOf({ key, end, subtree }: Compare): KeyRange[] {
  const own = { key, end };
  return subtree && end === undefined ? [own, { key: subtreeStart(key), end: subtreeEnd(key) }] : [own];
}

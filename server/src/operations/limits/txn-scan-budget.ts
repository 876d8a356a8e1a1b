import { overloaded } from "../../node/failure.ts";
import { operationBounds } from "../bounds.ts";
import { type Problem, RequestError } from "../errors.ts";

/**
 * Limits the number of keys scanned by the transactions in flight at this node, which every node must
 * execute. One request can contain a hundred comparisons over whole subtrees, and a few such requests would
 * block every node for minutes.
 */
export class TxnScanBudget {
  #keys = 0;

  /** Returns the reason for rejecting a transaction that scans `keys` keys, if there is one. */
  check(keys: number): Problem | undefined {
    if (keys > operationBounds.txnKeysMax) {
      return new RequestError(
        "TOO_LARGE",
        `the transaction's compares and lists scan more than ${operationBounds.txnKeysMax} keys: use smaller ranges`,
      );
    }
    if (keys > operationBounds.txnKeysFree && this.#keys + keys > operationBounds.txnKeysMax) {
      return overloaded("keys scanned by this node's in-flight transactions", operationBounds.txnKeysMax);
    }
    return undefined;
  }

  /** Counts a transaction that has passed `check`, until `end` is called. */
  begin(keys: number): void {
    this.#keys += keys;
  }

  end(keys: number): void {
    this.#keys -= keys;
  }
}

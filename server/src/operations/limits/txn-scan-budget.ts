import { bounds } from "../../bounds.js";
import { overloaded } from "../../node/failure.js";
import { type Problem, RequestError } from "../errors.js";

/**
 * Limits how many keys the transactions in flight at this node make all nodes scan. One request can ask for a
 * hundred compares, each of a whole tree. A few of those would keep every node from applying anything, and
 * from being heard, for minutes.
 */
export class TxnScanBudget {
  #keys = 0;

  /**
   * Admits a transaction that scans `keys` keys, after which `end` must be called; or returns why it is
   * refused.
   */
  begin(keys: number): Problem | undefined {
    if (keys > bounds.txnKeysMax) {
      return new RequestError(
        "TOO_LARGE",
        `the transaction's compares and lists scan more than ${bounds.txnKeysMax} keys: use smaller ranges`,
      );
    }
    if (keys > bounds.txnKeysFree && this.#keys + keys > bounds.txnKeysMax) {
      return overloaded("keys scanned by this node's in-flight transactions", bounds.txnKeysMax);
    }
    this.#keys += keys;
    return undefined;
  }

  end(keys: number): void {
    this.#keys -= keys;
  }
}

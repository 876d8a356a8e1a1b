import { bounds } from "../../bounds.ts";
import { operationBounds } from "../bounds.ts";

/** Encoding overhead per entry (numbers, tags and lengths), in bytes. */
export const ENTRY_OVERHEAD_BYTES = 64;

/** The remaining size budget of a response. The results of a transaction share one. */
export class ResponseBudget {
  #leftBytes: number = bounds.responseBytesMax;
  #leftItems: number = operationBounds.responseItemsMax;

  /**
   * Charges the estimated size of an entry, node or path, and returns whether it fits. The first item always
   * fits: with a raised limit, one value can exceed the whole budget.
   */
  take(bytes: number): boolean {
    const isFirst = this.#leftItems === operationBounds.responseItemsMax;
    if ((bytes > this.#leftBytes && !isFirst) || this.#leftItems === 0) return false;
    this.#leftItems -= 1;
    this.#leftBytes -= bytes;
    return true;
  }
}

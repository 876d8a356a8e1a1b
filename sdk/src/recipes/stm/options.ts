import type { PutFields } from "../../kv/options.js";

/** Options of `ids`. */
export interface IdOptions {
  /**
   * How many numbers the client reserves at once, to give out without asking the cluster. Up to that many are
   * lost when the program ends. Default 100.
   */
  readonly block?: number | undefined;
}

/** Options of a put in the function of `transact`. */
export type TransactionPutOptions = Pick<PutFields, "lease">;

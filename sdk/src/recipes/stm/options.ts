import type { PutFields } from "../../kv/options.ts";

/** Options of `ids`. */
export interface IdOptions {
  /**
   * How many numbers the client reserves with one request. Up to that many are skipped when the application
   * exits. Default 100. A restore skips billions of blocks, so blocks of over 100,000 can exhaust the numbers.
   */
  readonly block?: number | undefined;
}

/** Options of a put inside `transact`. */
export type TransactionPutOptions = Pick<PutFields, "lease" | "ttlMs">;

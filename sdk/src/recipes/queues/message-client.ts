import type { Entry } from "../../kv/entry.js";
import type { ListOptions, MutationOptions, PutOptions } from "../../kv/options.js";
import type { Listing, PutOutcome, TxnOutcome } from "../../kv/outcome.js";
import type { TxnSpec } from "../../kv/txn.js";
import type { CallOptions } from "../../process/call-options.js";
import type { MeasuringClient } from "./length-limit.js";

/** The client methods that a message queue uses, besides the session. */
export interface MessageClient extends MeasuringClient {
  get(path: string, options?: CallOptions): Promise<Entry | undefined>;
  list(path: string, options?: ListOptions): Promise<Listing>;
  put(path: string, value: string | Uint8Array, options?: PutOptions): Promise<PutOutcome>;
  txn(spec: TxnSpec, options?: MutationOptions): Promise<TxnOutcome>;
}

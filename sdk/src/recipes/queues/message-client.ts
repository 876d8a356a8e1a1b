import type { Entry } from "../../kv/entry.ts";
import type { ListOptions, MutationOptions, PutOptions } from "../../kv/options.ts";
import type { Listing, PutOutcome, TxnOutcome } from "../../kv/outcome.ts";
import type { TxnSpec } from "../../kv/txn.ts";
import type { CallOptions } from "../../process/call-options.ts";
import type { MeasuringClient } from "./length-limit.ts";

/** The client methods that a message queue uses, besides the session. */
export interface MessageClient extends MeasuringClient {
  get(path: string, options?: CallOptions): Promise<Entry | undefined>;
  list(path: string, options?: ListOptions): Promise<Listing>;
  put(path: string, value: string | Uint8Array, options?: PutOptions): Promise<PutOutcome>;
  txn(spec: TxnSpec, options?: MutationOptions): Promise<TxnOutcome>;
}

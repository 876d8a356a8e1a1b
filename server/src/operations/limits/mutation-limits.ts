import { bounds } from "../../bounds.js";
import type { Limits } from "../../state-machine/index.js";

/** The limits of a request that operators can raise. */
export interface RequestLimits {
  readonly txnOperationsMax: number;
  readonly valueBytesMax: number;
  /** Bytes of all keys and values. */
  readonly requestBytesMax: number;
}

/** Derives the request limits from the cluster's replicated limits. */
export function requestLimitsOf({
  txnOperationsMax = bounds.txnOperationsMax,
  valueBytesMax = bounds.valueBytesMax,
}: Limits): RequestLimits {
  const requestBytesMax = bounds.requestBytesMax + valueBytesMax - bounds.valueBytesMax;
  return { txnOperationsMax, valueBytesMax, requestBytesMax };
}

/** A protocol's limits on mutations. */
export interface MutationLimits {
  /** Operations of a transaction, nested ones included; absent for the limit that the cluster agreed on. */
  readonly txnOperationsMax?: number;
  readonly leaseTtlMaxMs: number;
  /** Whether the protocol has no pages, so that the reads of a transaction are complete or fail. */
  readonly readsWhole?: true;
}

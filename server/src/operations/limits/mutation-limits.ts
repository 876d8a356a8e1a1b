import { bounds } from "../../bounds.ts";
import type { Limits } from "../../state-machine/index.ts";

/** The limits of a request that operators can raise. */
export interface RequestLimits {
  readonly txnOperationsMax: number;
  readonly valueBytesMax: number;
  /** Maximum total size of a request's keys and values, in bytes. */
  readonly requestBytesMax: number;
}

/** Derives the request limits from the cluster's replicated limits. */
export function requestLimitsOf({
  txnOperationsMax = bounds.txnOperationsMax,
  valueBytesMax = bounds.valueBytesMax,
}: Pick<Limits, "txnOperationsMax" | "valueBytesMax">): RequestLimits {
  const requestBytesMax = bounds.requestBytesMax + valueBytesMax - bounds.valueBytesMax;
  return { txnOperationsMax, valueBytesMax, requestBytesMax };
}

/** A protocol's limits on mutations. */
export interface MutationLimits {
  /**
   * Maximum number of operations in a transaction, including nested ones. If absent, the cluster-wide limit
   * applies.
   */
  readonly txnOperationsMax?: number;
  readonly leaseTtlMaxMs: number;
  /**
   * Set for protocols without pagination, where a transaction's reads must either return everything or fail.
   */
  readonly isUnpaged?: true;
}

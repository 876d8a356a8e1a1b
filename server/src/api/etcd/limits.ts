import { bounds } from "../../bounds.ts";
import type { MutationLimits } from "../../operations/limits/mutation-limits.ts";
import type { Client, Origin } from "../../operations/origin.ts";

/** etcd's maximum TTL, in seconds. */
export const TTL_MAX = bounds.etcdLeaseTtlMaxMs / 1_000;

const limits: MutationLimits = {
  // No limit here: `toTxn` enforces etcd's limit on transaction operations.
  txnOperationsMax: Number.POSITIVE_INFINITY,
  leaseTtlMaxMs: bounds.etcdLeaseTtlMaxMs,
  isUnpaged: true,
};

/** The origin of an etcd API request, with the etcd-specific request limits. */
export function originOf(client: Client): Origin {
  return { client, limits };
}

import type { MutationLimits } from "../operations/limits/mutation-limits.js";
import type { Client, Origin } from "../operations/origin.js";

/** Seconds: the longest TTL of etcd. */
export const TTL_MAX = 9_000_000_000;

const limits: MutationLimits = {
  // Counted as etcd does when a request is translated.
  txnOperationsMax: Number.POSITIVE_INFINITY,
  leaseTtlMaxMs: TTL_MAX * 1_000,
};

/** The origin of a request by etcd's API, which has bounds of its own. */
export function originOf(client: Client): Origin {
  return { client, limits };
}

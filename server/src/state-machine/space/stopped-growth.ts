import type { CommandBody } from "../command.ts";
import { GROWTH_STOPPED_BYTES } from "../limits.ts";
import { reject } from "../results/rejection.ts";
import type { ErrorResult } from "../results/result.ts";
import type { Limits } from "./agreed-limits.ts";

/** The error for a write that needs space while too many nodes are low on it. */
export function growthStopped(): ErrorResult {
  return reject(
    "SPACE_EXCEEDED",
    "too many nodes are low on disk space or memory: `quorate status` shows which. Free some space there; reads, deletes and existing leases still work",
  );
}

/**
 * Returns an error for a lease grant while nodes are low on space, since leases use memory too. Check this
 * before proposing, not when applying, because stored entries must keep their meaning. Sessions are exempt,
 * since clients need them to delete keys.
 */
export function checkLeaseSpace(body: CommandBody, { spaceBytesMax }: Limits): ErrorResult | undefined {
  if (body.kind !== "grant" || body.session || spaceBytesMax !== GROWTH_STOPPED_BYTES) return undefined;
  return growthStopped();
}

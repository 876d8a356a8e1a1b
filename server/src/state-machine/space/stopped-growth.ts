import type { CommandBody } from "../command.js";
import { GROWTH_STOPPED_BYTES } from "../limits.js";
import { refuse } from "../results/refusal.js";
import type { ErrorResult } from "../results/result.js";
import type { Limits } from "./agreed-limits.js";

/** The error for a write that needs space while too many nodes are low on it. */
export function growthStopped(): ErrorResult {
  return refuse(
    "SPACE_EXCEEDED",
    "too many nodes are low on disk space or memory: `quorate status` shows which. Free some space there; reads, deletes and existing leases still work",
  );
}

/**
 * Why no lease can be granted now: leases take memory too. To be asked before a command is proposed, and not
 * when it is applied: older versions would grant the lease. Sessions are always granted, since clients need
 * them to delete things.
 */
export function refusalOfLease(body: CommandBody, { spaceBytesMax }: Limits): ErrorResult | undefined {
  if (body.kind !== "grant" || body.session || spaceBytesMax !== GROWTH_STOPPED_BYTES) return undefined;
  return growthStopped();
}

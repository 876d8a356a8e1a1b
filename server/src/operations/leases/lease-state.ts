import { bounds } from "../../bounds.ts";
import type { Key, LeaseInfo, StateMachine } from "../../state-machine/index.ts";
import type { Problem } from "../errors.ts";
import type { LeaseRequest } from "../operation-request.ts";
import { ResponseBudget } from "../reads/response-budget.ts";
import { checkStatus } from "./lease-visibility.ts";
import { checkKeys, isOwnerless } from "./ownerless-leases.ts";

/** Encoding overhead per path (tag and length), in bytes. */
const PATH_OVERHEAD_BYTES = 8;

/** The remaining time and keys of a lease. */
export interface LeaseState {
  readonly kind: "lease";
  /** Milliseconds until it expires; 0 if there is no such lease. */
  readonly remainingMs: number;
  readonly lease: LeaseInfo | undefined;
  /** The keys that were asked for, as many as fit in one response. */
  readonly keys: readonly Key[];
  /** Whether the lease has more keys than were returned. */
  readonly more: boolean;
}

/** The state of a lease with this remaining time, or an error if the user may not see it. */
export function leaseState(
  machine: StateMachine,
  user: string,
  { lease: id, keys: wanted, lockEntry }: LeaseRequest,
  remainingMs: number,
): LeaseState | Problem {
  const denial =
    wanted === undefined
      ? checkStatus(machine, user, id, lockEntry)
      : machine.auth.checkLease(user, id, "list");
  if (denial !== undefined) return denial;
  const lease = machine.leaseInfo(id);
  if (lease === undefined || wanted === undefined) {
    return { kind: "lease", remainingMs, lease, keys: [], more: false };
  }
  const isGuarded = isOwnerless(machine, user, lease);
  const limit = wanted.limit === 0 ? bounds.listNodesMax : Math.min(wanted.limit, bounds.listNodesMax);
  const byteBudget = new ResponseBudget();
  const keys: Key[] = [];
  let more = false;
  for (const key of lease.keys(wanted.after === "" ? "" : `${wanted.after}\0`)) {
    more = keys.length >= limit || !byteBudget.take(key.length + PATH_OVERHEAD_BYTES);
    if (more) break;
    keys.push(key);
  }
  const hidden = isGuarded ? checkKeys(machine, user, "list", keys) : undefined;
  return hidden ?? { kind: "lease", remainingMs, lease, keys, more };
}

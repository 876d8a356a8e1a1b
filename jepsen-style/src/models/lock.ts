import type { Model } from "./model.ts";
import { modelOf } from "./object.ts";

/** A call on a lock with fencing tokens. */
export type LockCall =
  /** Returns the token; undefined when the outcome is unknown. */
  | { readonly f: "acquire"; readonly key: string; readonly token: number | undefined }
  /**
   * A write that the token protects. `accepted` is undefined when it was refused or the outcome is unknown: a
   * lock can end at any time, say when its lease expires, so a refusal proves nothing.
   */
  | {
      readonly f: "write";
      readonly key: string;
      readonly token: number;
      readonly accepted: true | undefined;
      /**
       * Whether the write is conditional on the owner's lease. While that lease is alive, the owner must
       * still hold the lock.
       */
      readonly byLease?: true;
    }
  | { readonly f: "release"; readonly key: string; readonly token: number };

/** The state of a lock that last issued this token. */
function stateOf(token: number, isHeld: boolean): string {
  return `${isHeld ? "held" : "free, last held"} under ${token}`;
}

function stepOf(state: string, call: LockCall): string | undefined {
  const isHeld = call.token !== undefined && state === stateOf(call.token, true);
  switch (call.f) {
    case "acquire":
      return call.token !== undefined && call.token > Number(state.slice(state.lastIndexOf(" ")))
        ? stateOf(call.token, true)
        : undefined;
    case "write":
      return call.accepted === undefined || isHeld ? state : undefined;
    case "release":
      return isHeld ? stateOf(call.token, false) : state;
  }
}

/** Explains an acquisition whose token is too low, or a write that was wrongly accepted. */
export function tokenMismatch(before: readonly LockCall[], call: LockCall): string | undefined {
  if (call.f === "write")
    return call.byLease ? "expected expired, got alive" : "expected refused, got accepted";
  const last = before.findLast(({ f }) => f === "acquire")?.token ?? Number.NEGATIVE_INFINITY;
  const isTooLow = call.f === "acquire" && call.token !== undefined && call.token <= last;
  return isTooLow ? `expected a token above ${last}, got ${call.token}` : undefined;
}

/** Whether a completed call proves anything: a release and a refused write are legal for any lock. */
export function observesLock(call: LockCall): boolean {
  return call.f === "acquire" || (call.f === "write" && call.accepted === true);
}

/** The initial token is below 0, since some systems issue tokens from 0. */
const INITIAL = stateOf(Number.MIN_SAFE_INTEGER, false);

/**
 * Locks with fencing, one per key: tokens increase from owner to owner, and a write is accepted only under
 * the token of the current owner. An owner may lose the lock at any time, so it is legal for two clients to
 * believe they have it.
 */
export const lockModel: Model<LockCall> = modelOf<LockCall>({
  name: "lock",
  behaviour: () => ({ initial: INITIAL, step: stepOf }),
  readsOnly: ({ f }) => f === "write",
  describe: (call) => {
    if (call.f === "acquire") return `acquire -> token ${call.token ?? "unknown"}`;
    if (call.f === "release") return `release token ${call.token}`;
    if (call.byLease)
      return `confirm the lease of token ${call.token} -> ${call.accepted === true ? "alive" : "expired or unknown"}`;
    return `write under token ${call.token} -> ${call.accepted === true ? "accepted" : "refused or unknown"}`;
  },
  describeStateAfter: (calls) => {
    const after = calls.reduce((state, call) => stepOf(state, call) ?? state, INITIAL);
    return after === INITIAL ? "free, never held" : after;
  },
  mismatch: (before, call) => tokenMismatch(before, call) ?? "expected a fencing token",
  observes: observesLock,
  // Drop acquisitions with an unknown token: the client cannot have used the token.
  prune: (operations) => operations.filter(({ call }) => call.f !== "acquire" || call.token !== undefined),
});

import type { Node } from "../node/node.ts";
import { hashOf } from "../node/tokens/new-token.ts";
import type { KeylessLease, LeaseId, StateMachine } from "../state-machine/index.ts";
import { type Problem, RequestError } from "./errors.ts";

// Invariant: a session that was opened with a secret can be resumed, kept alive and queried only by callers
// that present the secret. The session id is not enough, since lists and logs show it.
//
// The server stores the SHA-256 of the SHA-256 of the secret. Whoever has only the single hash can ask for
// the outcome of mutations, and nothing else. So that hash may be stored with the mutations and may appear in
// logs.

/** Maximum length of a session secret. */
const SECRET_LENGTH_MAX = 128;

/** The secret that a call presents, hashed for comparison with what the session stores. */
export interface PresentedSecret {
  /** Equals the session's stored hash if the call presented the secret itself; "" if it presented none. */
  readonly hash: string;
  /**
   * Equals the session's stored hash if the call presented only the secret's hash, which permits only outcome
   * queries.
   */
  readonly queryHash: string;
}

export const noSecret: PresentedSecret = { hash: "", queryHash: "" };

/**
 * Hashes the secret sent with a call. `value` is "" if none was sent.
 * @throws RequestError if the secret is too long.
 */
export function presentedSecret(value: string): PresentedSecret {
  if (value === "") return noSecret;
  if (value.length > SECRET_LENGTH_MAX) {
    throw new RequestError(
      "INVALID_ARGUMENT",
      `a session's secret is limited to ${SECRET_LENGTH_MAX} characters`,
    );
  }
  const queryHash = hashOf(value);
  return { hash: hashOf(queryHash), queryHash };
}

/** Returns an error if the presented secret does not permit using the lease or session. */
export function checkSecret(lease: KeylessLease, { hash }: PresentedSecret): Problem | undefined {
  return lease.secretHash === "" || lease.secretHash === hash ? undefined : secretRequired(lease);
}

/**
 * Returns an error if the presented secret does not permit querying the outcomes of the session's mutations.
 */
export function checkQuerySecret(lease: KeylessLease, presented: PresentedSecret): Problem | undefined {
  return lease.secretHash === presented.queryHash ? undefined : checkSecret(lease, presented);
}

function secretRequired({ id }: KeylessLease): RequestError {
  return new RequestError(
    "PERMISSION_DENIED",
    `session ${id} requires its secret, which this call did not present: only the session's own client can use it`,
  );
}

/** The node interface needed to look up leases. */
export interface LeaseKnowingNode extends Pick<Node, "read"> {
  readonly machine: Pick<StateMachine, "leaseWithoutKeys">;
}

/**
 * Calls `done` once all of these leases that exist are in this node's state. A lagging node could not
 * otherwise check their owners and secrets. Keepalives set `isKeepAlive`, which exempts them from load shedding.
 */
export function whenKnown(
  node: LeaseKnowingNode,
  ids: readonly LeaseId[],
  done: (failure?: Problem) => void,
  isKeepAlive = false,
): void {
  if (ids.every((id) => node.machine.leaseWithoutKeys(id) !== undefined)) done();
  else node.read(done, isKeepAlive);
}

/**
 * Checks with `check` that a call may use a session, and calls `done` with the error, if any. Nothing may
 * be proposed under the session's ID before then: a session created later with that ID would treat the
 * proposal as its own client's.
 */
export function checkSession(
  node: LeaseKnowingNode,
  id: number,
  presented: PresentedSecret,
  check: (session: KeylessLease, presented: PresentedSecret) => Problem | undefined,
  done: (problem?: Problem) => void,
): void {
  whenKnown(node, [id], (failure) => {
    const session = node.machine.leaseWithoutKeys(id);
    // Ids are never reused: a session that is still unknown here has ended, or its id was never given to a
    // client.
    done(failure ?? (session === undefined ? expired(id) : check(session, presented)));
  });
}

/** Returns the error for a session that does not exist. */
export function expired(id: number): RequestError {
  return new RequestError("SESSION_EXPIRED", `session ${id} has ended; open a new one`);
}

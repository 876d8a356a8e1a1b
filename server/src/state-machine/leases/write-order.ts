import { isWithdrawn } from "../mutation-withdrawal.ts";
import { reject } from "../results/rejection.ts";
import type { ErrorResult } from "../results/result.ts";
import type { Session } from "./session.ts";

// Invariant: the ordered mutations of a session are executed in the order of their sequence numbers.
//
// `isOvertaken` enforces this by rejecting a mutation that arrives after a later one. `checkPredecessor`
// ensures that this happens only to mutations that the client has abandoned: each mutation names the last
// earlier one that the client was waiting for, and is executed only after that one.

/** Whether a later mutation of the session has been executed, so that this one must never be. */
export function isOvertaken(session: Session, sequence: number): boolean {
  return sequence < session.highestExecuted;
}

/**
 * Rejects a mutation whose predecessor `predecessor` has not been executed. The session does not store the
 * rejection, and the client sends both again.
 */
export function checkPredecessor(session: Session, predecessor: number): ErrorResult | undefined {
  if (predecessor < session.lowestPending) return undefined;
  const result = session.results.get(predecessor)?.result;
  // A mutation cancelled by an outcome query did not wait for its own predecessor, so it does not prove that
  // earlier mutations were executed.
  if (result !== undefined && !isWithdrawn(result)) return undefined;
  return reject("OVERLOADED", "an earlier write of the session has not been applied: retry both in order");
}

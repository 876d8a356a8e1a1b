import { bounds } from "../../bounds.js";
import type { Node } from "../../node/node.js";
import type { Done } from "../../node/requests/proposals.js";
import { withdrawal } from "../../state-machine/index.js";
import { type Problem, RequestError } from "../errors.js";
import { checkSession, type PresentedSecret, refusalOfQuestion } from "../session-secret.js";

/** Identifies a mutation of a session, and the caller that wants its outcome. */
export interface OutcomeQuery {
  readonly user: string;
  readonly secret: PresentedSecret;
  readonly sessionId: number;
  readonly sequence: number;
}

type QueriedNode = Pick<Node, "machine" | "read" | "submit">;

/**
 * Finds the outcome of a mutation. The query goes through the log as a withdrawal with the mutation's
 * sequence number. It returns the result of the mutation to `done` or, if there is none, takes its place.
 * `rejected` is called instead if the query is not submitted.
 *
 * Invariant: once the query has a result, the outcome of the mutation cannot change. A copy of the mutation
 * that is still in transit comes later in the log, and finds a result there. Reading the stored results could
 * not guarantee that.
 */
export function queryOutcome(
  node: QueriedNode,
  { user, secret, sessionId, sequence }: OutcomeQuery,
  done: Done,
  rejected: (problem: Problem) => void,
): void {
  checkSession(node, sessionId, secret, refusalOfQuestion, (refusal) => {
    // To other users the state machine treats the session as non-existent. They would conclude that the
    // mutation will never be applied.
    const stranger = node.machine.auth.refusalOfLease(user, sessionId);
    const problem = refusal ?? stranger ?? problemOfDistance(node, sessionId, sequence);
    if (problem !== undefined) {
      rejected(problem);
      return;
    }
    // `lowestPending` is 0, as the query acknowledges no results: only the client knows which ones it still
    // waits for.
    node.submit({ user, sessionId, sequence, lowestPending: 0, fence: undefined, body: withdrawal }, done);
  });
}

function problemOfDistance(
  { machine }: QueriedNode,
  sessionId: number,
  sequence: number,
): Problem | undefined {
  const lowest = machine.leaseWithoutKeys(sessionId)?.session?.lowestPending ?? 1;
  if (sequence <= lowest + bounds.outcomeAheadMax) return undefined;
  return new RequestError(
    "INVALID_ARGUMENT",
    `sequence ${sequence} is too far ahead of session ${sessionId}, whose lowest pending sequence is ${lowest}`,
  );
}

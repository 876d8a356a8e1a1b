import type { Node } from "../../node/node.ts";
import type { Done } from "../../node/requests/proposals.ts";
import { withdrawal } from "../../state-machine/index.ts";
import { operationBounds } from "../bounds.ts";
import { type Problem, RequestError } from "../errors.ts";
import { checkQuerySecret, checkSession, type PresentedSecret } from "../session-secret.ts";

/** Identifies a mutation of a session, and the caller that wants its outcome. */
export interface OutcomeQuery {
  readonly user: string;
  readonly secret: PresentedSecret;
  readonly sessionId: number;
  readonly sequence: number;
}

type QueriedNode = Pick<Node, "machine" | "read" | "submit">;

/**
 * Determines the outcome of a mutation by proposing a withdrawal with the same sequence number. If the
 * mutation has a result, `done` receives it; otherwise the withdrawal takes the mutation's place. `rejected`
 * is called instead if the query is not submitted.
 *
 * Invariant: once the query has a result, the mutation's outcome cannot change. A delayed copy of the
 * mutation comes later in the log and is treated as a duplicate. Merely reading the stored results would not
 * guarantee this.
 */
export function queryOutcome(
  node: QueriedNode,
  { user, secret, sessionId, sequence }: OutcomeQuery,
  done: Done,
  rejected: (problem: Problem) => void,
): void {
  checkSession(node, sessionId, secret, checkQuerySecret, (rejection) => {
    // Reject other users here. The state machine would tell them that the session does not exist, which would
    // wrongly imply that the mutation will never be applied.
    const denial = node.machine.auth.checkLease(user, sessionId);
    const problem = rejection ?? denial ?? problemOfDistance(node, sessionId, sequence);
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
  if (sequence <= lowest + operationBounds.outcomeAheadMax) return undefined;
  return new RequestError(
    "INVALID_ARGUMENT",
    `sequence ${sequence} is too far ahead of session ${sessionId}, whose lowest pending sequence is ${lowest}`,
  );
}

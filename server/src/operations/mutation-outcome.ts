import type { Failure } from "../node/failure.ts";
import { isWithdrawn, type Result } from "../state-machine/index.ts";
import type { Decision } from "./admission.ts";
import { isProblem, type Problem, RequestError } from "./errors.ts";
import type { Mutation, MutationResults } from "./operation-request.ts";

/** The kind of result that each mutation has. */
const resultKinds: { readonly [Kind in Mutation["kind"]]: MutationResults[Kind]["kind"] } = {
  put: "put",
  delete: "delete",
  txn: "txn",
  grant: "grant",
  revoke: "done",
};

/** The mutation will never be applied under this sequence number. */
const withdrawn = new RequestError(
  "CANCELLED",
  "the mutation was not applied, because its client had already queried the outcome, or a later write was applied first: send it again with a new sequence number",
);

/**
 * Translates the result of a submitted command into the outcome that the client gets. The command was the
 * mutation itself if the decision is `accept`, and otherwise a no-op under its sequence number.
 */
export function mutationOutcome(
  mutation: Mutation,
  decision: Decision,
  result: Result | Failure,
): Result | Problem {
  if (result.kind === "error") {
    // A withdrawal is a revoke of lease 0. For a client that asks for exactly that, the error is the answer.
    const revokesLeaseZero = mutation.kind === "revoke" && mutation.lease === 0;
    if (isWithdrawn(result) && !revokesLeaseZero) {
      return decision.kind === "accept" ? withdrawn : decision.problem;
    }
    // The no-op of `retryLater` returns OVERLOADED if it finds no earlier result.
    if (decision.kind === "retryLater" && result.code === "OVERLOADED") return decision.problem;
  }
  if (isProblem(result) || result.kind === resultKinds[mutation.kind]) return result;
  // If a client uses one sequence number for two mutations, the second gets the result of the first. A result
  // of the wrong kind then fails that call, not the node.
  return new RequestError("INTERNAL", `a command returned ${result.kind}`);
}

import { withUnknownOutcome } from "../errors/error-class.ts";
import { TooLarge } from "../errors/quorate-error.ts";
import type { DeleteOutcome, TxnOutcome } from "./outcome.ts";
import type { TxnBranches } from "./txn.ts";
import { failOnRead } from "./unreadable-field.ts";

// A write has one response, so the entries that it returns may not all fit. The call cannot fail then, because
// it has been applied. Reading the incomplete field fails instead.

/** Makes `previous` throw TooLarge if it lacks entries. For a delete with `returnPrevious`. */
export function guardPrevious(path: string, outcome: DeleteOutcome): DeleteOutcome {
  const { previous, deleted, revision } = outcome;
  if (previous.length < deleted) {
    const advice = `read them with \`walk\` at revision ${revision - 1}`;
    markIncomplete(
      outcome,
      "previous",
      `delete ${path} was applied, but its ${deleted} entries do not fit in a response: ${advice}`,
    );
  }
  return outcome;
}

/** Guards the results of a transaction's deletes, and of its lists without a limit. */
export function guardResults(spec: TxnBranches, outcome: TxnOutcome): TxnOutcome {
  const operations = outcome.succeeded ? spec.then : spec.otherwise;
  outcome.results.forEach((result, index) => {
    const operation = operations?.[index];
    if (result.kind === "txn" && operation?.kind === "txn") guardResults(operation.spec, result);
    if (result.kind === "delete" && operation?.kind === "delete" && operation.options.returnPrevious) {
      guardPrevious(operation.path, result);
    }
    if (result.kind === "list" && operation?.kind === "list" && result.more && !operation.options.limit) {
      const advice = "use `list` outside the transaction, or pass `limit` to get a page";
      markIncomplete(
        result,
        "nodes",
        `txn was applied, but the list of ${operation.path} does not fit in a response: ${advice}`,
      );
    }
  });
  return outcome;
}

function markIncomplete<Result extends object>(result: Result, field: keyof Result, message: string): void {
  failOnRead(result, field, () => withUnknownOutcome(new TooLarge(message)));
}

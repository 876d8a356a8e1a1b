import type { OperationName } from "../../operations/calls.ts";
import { RequestError } from "../../operations/errors.ts";
import type { Operations } from "../../operations/operations.ts";
import type { Client } from "../../operations/origin.ts";
import { EtcdError } from "./errors.ts";

/**
 * Translates a request for the state machine. A request that `translate` rejects is counted and audited like
 * any failed operation.
 */
export function translated<Request, Question>(
  operations: Pick<Operations, "reject">,
  name: OperationName,
  client: Client,
  request: Request,
  translate: (request: Request) => Question,
): Question {
  try {
    return translate(request);
  } catch (thrown) {
    const problem = thrown instanceof EtcdError ? new RequestError(thrown.outcome, thrown.message) : thrown;
    operations.reject({ client }, name, [], problem, () => undefined);
    throw thrown;
  }
}

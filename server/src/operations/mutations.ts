import type { Failure } from "../node/failure.ts";
import type { Node } from "../node/node.ts";
import type { WeighedCommand } from "../node/requests/command-weight.ts";
import {
  acknowledgement,
  isReadOnly,
  type Result,
  type Revoke,
  type Txn,
  withdrawal,
} from "../state-machine/index.ts";
import { type Admission, type AdmittingNode, type CheckedMutation, WriteAdmission } from "./admission.ts";
import { withoutHiddenRoots } from "./auth/hidden-roots.ts";
import { operationBounds } from "./bounds.ts";
import type { InFlightOperation } from "./in-flight-operation.ts";
import { checkEnd } from "./leases/ownerless-leases.ts";
import { checked } from "./limits/mutation-bounds.ts";
import { requestLimitsOf } from "./limits/mutation-limits.ts";
import type { RequestScheduler } from "./limits/request-scheduler.ts";
import { mutationOutcome } from "./mutation-outcome.ts";
import type { Mutation } from "./operation-request.ts";
import type { Origin } from "./origin.ts";
import { readTxn } from "./reads/read-only-txns.ts";
import type { ReadPace } from "./reads/read-pace.ts";
import { checkSecret, checkSession } from "./session-secret.ts";
import { SessionWrites } from "./session-writes.ts";
import { acknowledgeResults, type ReceivedResults } from "./sessions/acknowledgements.ts";

/** The parts of a node that mutations need. */
type ChangingNode = AdmittingNode & Pick<Node, "submit" | "read">;

/** Submits clients' mutations to the cluster, and serves read-only transactions itself. */
export class Mutations {
  readonly #node: ChangingNode;
  readonly #pace: ReadPace;
  readonly #admission: WriteAdmission;
  readonly #sessionWrites = new SessionWrites();

  constructor(node: ChangingNode, pace: ReadPace, scheduler: RequestScheduler) {
    this.#node = node;
    this.#pace = pace;
    this.#admission = new WriteAdmission(node, scheduler, this.#sessionWrites);
  }

  /** Returns the mutation as it is to be submitted. @throws RequestError if it is invalid. */
  check(origin: Origin, mutation: Mutation): Mutation {
    const { limits, auth, leaseAliases } = this.#node.machine;
    const valid = checked(mutation, origin.limits, requestLimitsOf(limits));
    return withoutHiddenRoots(auth, origin.client.user, leaseAliases.resolveIn(valid));
  }

  /** Executes a mutation that the scheduler has started, and ends its operation. */
  execute(operation: InFlightOperation<Result>, mutation: CheckedMutation): void {
    const { sessionId = 0, secret } = operation.origin;
    if (sessionId === 0 || secret === undefined) {
      this.#begin(operation, mutation);
      return;
    }
    checkSession(this.#node, sessionId, secret, checkSecret, (problem) => {
      if (problem === undefined) this.#begin(operation, mutation);
      else operation.end(problem);
    });
  }

  /** See {@link acknowledgeResults}. */
  acknowledge(received: ReceivedResults): void {
    acknowledgeResults(this.#node, this.#sessionWrites, received);
  }

  #begin(operation: InFlightOperation<Result>, mutation: CheckedMutation): void {
    const { body } = mutation;
    if (body.kind === "txn") this.#txn(operation, body, mutation);
    else if (body.kind === "revoke") this.#revoke(operation, body, mutation);
    else this.#submit(operation, mutation, 0);
  }

  #revoke(operation: InFlightOperation<Result>, body: Revoke, mutation: CheckedMutation): void {
    const { client, sessionId } = operation.origin;
    const { machine } = this.#node;
    // A session is already authenticated on its own stream. A lease's owner is checked when the revoke is
    // applied.
    const isCheckedLater =
      body.lease === sessionId || (machine.leaseWithoutKeys(body.lease)?.owner ?? "") !== "";
    if (!machine.auth.isOn || body.lease === 0 || isCheckedLater) {
      this.#submit(operation, mutation, 0);
      return;
    }
    checkEnd(this.#node, this.#pace, client, body.lease, (problem) => {
      if (problem === undefined) this.#submit(operation, mutation, 0);
      else operation.end(problem);
    });
  }

  #txn(operation: InFlightOperation<Result>, txn: Txn, mutation: CheckedMutation): void {
    const { fence } = mutation;
    const { machine } = this.#node;
    const reach = machine.reachOf(txn, operationBounds.txnKeysMax);
    // A caller without permission for these keys must not learn how many there are, so its transaction is
    // rejected before any key is read.
    const isDenied =
      reach > operationBounds.txnKeysFree &&
      machine.auth.check(operation.origin.client.user, txn, fence) !== undefined;
    const keys = isDenied ? 0 : reach;
    if (keys <= operationBounds.txnKeysMax && isReadOnly(txn)) {
      const { origin } = operation;
      this.#sessionWrites.after(origin.sessionId ?? 0, () =>
        readTxn(this.#node, this.#pace, { origin, txn, fence }, (outcome) => operation.end(outcome)),
      );
      return;
    }
    this.#submit(operation, mutation, keys);
  }

  /** Carries out the decision of admission, and responds once the write has been released. */
  #submit(operation: InFlightOperation<Result>, mutation: CheckedMutation, scannedKeys: number): void {
    const admission = this.#admission.admit(operation.origin, mutation, scannedKeys);
    const { decision } = admission;
    if (decision.kind === "reject") {
      admission.release();
      operation.end(decision.problem);
      return;
    }
    const { body } = mutation;
    const done = (result: Result | Failure): void => {
      admission.release();
      operation.end(mutationOutcome(body, decision, result));
    };
    const command = commandFor(operation.origin, mutation, admission);
    this.#node.submit(command, done, operation.trace);
  }
}

/** Returns the command for the log: the mutation if it was accepted, and otherwise the decision's no-op. */
function commandFor(
  origin: Origin,
  { body, fence }: CheckedMutation,
  { decision, bytes }: Admission,
): WeighedCommand {
  const { client, sessionId = 0, sequence = 0, lowestPending: sent = 0, after } = origin;
  const { user } = client;
  // The client may have acknowledged more results while this mutation was queued.
  const lowestPending = Math.max(sent, Math.min(sequence, client.lowestPending ?? 0));
  if (decision.kind === "accept") {
    return { user, sessionId, sequence, lowestPending, after, fence, body, bytes };
  }
  const noOp = decision.kind === "retryLater" ? acknowledgement : withdrawal;
  return { user, sessionId, sequence, lowestPending, fence: undefined, body: noOp };
}

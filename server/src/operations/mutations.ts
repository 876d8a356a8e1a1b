import { bounds } from "../bounds.js";
import type { Failure } from "../node/failure.js";
import type { Node } from "../node/node.js";
import { cost, type WeighedCommand, weight } from "../node/requests/command-weight.js";
import {
  acknowledgement,
  checkLeaseSpace,
  type Fence,
  isReadOnly,
  isWithdrawn,
  type Result,
  type Revoke,
  type Txn,
  withdrawal,
} from "../state-machine/index.js";
import { withoutHiddenRoots } from "./auth/hidden-roots.js";
import { isProblem, RequestError } from "./errors.js";
import type { InFlightOperation } from "./in-flight-operation.js";
import { checkEnd } from "./leases/ownerless-leases.js";
import { checked } from "./limits/mutation-bounds.js";
import { requestLimitsOf } from "./limits/mutation-limits.js";
import type { RequestScheduler } from "./limits/request-scheduler.js";
import { checkRetainedBytes } from "./limits/retained-results.js";
import { TxnScanBudget } from "./limits/txn-scan-budget.js";
import type { Mutation, MutationResults } from "./operation-request.js";
import { checkQueuesLocally } from "./queue-checks.js";
import { readTxn } from "./reads/read-only-txns.js";
import type { ReadPace } from "./reads/read-pace.js";
import { checkSecret, checkSession } from "./session-secret.js";
import { SessionWrites } from "./session-writes.js";
import { acknowledgeResults, type ReceivedResults } from "./sessions/acknowledgements.js";

/** The parts of a node that mutations need. */
type ChangingNode = Pick<Node, "machine" | "submit" | "read" | "memory" | "memberList">;

/** A valid mutation, with its fence and its approximate size in the log. */
interface CheckedMutation {
  readonly body: Mutation;
  readonly fence: Fence | undefined;
  readonly bytes: number;
}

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

/** Submits clients' mutations to the cluster, and serves read-only transactions itself. */
export class Mutations {
  readonly #node: ChangingNode;
  readonly #pace: ReadPace;
  readonly #scheduler: RequestScheduler;
  readonly #txnScanBudget = new TxnScanBudget();
  readonly #sessionWrites = new SessionWrites();

  constructor(node: ChangingNode, pace: ReadPace, scheduler: RequestScheduler) {
    this.#scheduler = scheduler;
    this.#node = node;
    this.#pace = pace;
  }

  /** @throws RequestError for an invalid mutation. */
  check(operation: InFlightOperation<Result>, mutation: Mutation, fence: Fence | undefined): CheckedMutation {
    const { limits, auth, leaseAliases } = this.#node.machine;
    const valid = checked(mutation, operation.origin.limits, requestLimitsOf(limits));
    const body = withoutHiddenRoots(auth, operation.origin.client.user, leaseAliases.resolveIn(valid));
    return { body, fence, bytes: weight(body) };
  }

  make(operation: InFlightOperation<Result>, mutation: CheckedMutation): void {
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
    const reach = machine.reachOf(txn, bounds.txnKeysMax);
    // A caller without permission for these keys must not learn how many there are, so its transaction is
    // rejected before any key is read.
    const isDenied =
      reach > bounds.txnKeysFree &&
      machine.auth.check(operation.origin.client.user, txn, fence) !== undefined;
    const keys = isDenied ? 0 : reach;
    if (keys <= bounds.txnKeysMax && isReadOnly(txn)) {
      const { origin } = operation;
      this.#sessionWrites.after(origin.sessionId ?? 0, () =>
        readTxn(this.#node, this.#pace, { origin, txn, fence }, (outcome) => operation.end(outcome)),
      );
      return;
    }
    const rejection = this.#txnScanBudget.begin(keys);
    if (rejection === undefined) this.#submit(operation, mutation, keys);
    else operation.end(rejection);
  }

  /**
   * Submits a mutation, given the number of keys that it scans. If a client uses one sequence number for two
   * mutations, the second gets the result of the first. A result of the wrong kind then fails that call, not
   * the node.
   */
  #submit(operation: InFlightOperation<Result>, mutation: CheckedMutation, keys: number): void {
    const { body, fence } = mutation;
    const { usedBytes, returnedBytes } = this.#node.machine.storedCostOf(body);
    const bytes = mutation.bytes + usedBytes + returnedBytes;
    const { client, sessionId = 0, sequence = 0, lowestPending: sent = 0, after } = operation.origin;
    // The client may have acknowledged more results while this mutation was queued.
    const lowestPending = Math.max(sent, Math.min(sequence, client.lowestPending ?? 0));
    const { user } = client;
    const isNumbered = sessionId !== 0;
    const { auth, limits } = this.#node.machine;
    const tooMuch =
      auth.checkLeaseShare(user, body) ??
      checkLeaseSpace(body, limits) ??
      checkQueuesLocally(this.#node, body, fence) ??
      (isNumbered ? checkRetainedBytes(this.#node, { user, sessionId, body, returnedBytes }) : undefined);
    if (isNumbered) this.#sessionWrites.begin(sessionId);
    // A rejected mutation reaches the log only as a no-op.
    const work = tooMuch === undefined ? cost(body, bytes) : 1;
    const isMostlyStored = tooMuch === undefined && bytes > 2 * (mutation.bytes + bounds.costUnitBytes);
    this.#scheduler.proposed(work, isMostlyStored);
    const isRetryable = tooMuch?.code === "SESSION_FULL";
    const done = (outcome: Result | Failure): void => {
      this.#scheduler.settled(work, isMostlyStored);
      if (isNumbered) this.#sessionWrites.end(sessionId);
      if (keys > 0) this.#txnScanBudget.end(keys);
      const isItself = body.kind === "revoke" && body.lease === 0;
      if (outcome.kind === "error" && isWithdrawn(outcome) && !isItself) operation.end(tooMuch ?? withdrawn);
      else if (isRetryable && outcome.kind === "error" && outcome.code === "OVERLOADED")
        operation.end(tooMuch);
      else if (isProblem(outcome) || outcome.kind === resultKinds[body.kind]) operation.end(outcome);
      else operation.end(new RequestError("INTERNAL", `a command returned ${outcome.kind}`));
    };
    if (tooMuch !== undefined && !isNumbered) {
      done(tooMuch);
      return;
    }
    // A rejected mutation may be a retry of one that was already applied, so submit a no-op under its
    // sequence number, which returns the earlier result. If there is none, a withdrawal cancels the mutation,
    // and an acknowledgement leaves the number for the client's retry.
    const noOp = isRetryable ? acknowledgement : withdrawal;
    const command: WeighedCommand =
      tooMuch === undefined
        ? { user, sessionId, sequence, lowestPending, after, fence, body, bytes }
        : { user, sessionId, sequence, lowestPending, fence: undefined, body: noOp };
    this.#node.submit(command, done, operation.trace);
  }
}

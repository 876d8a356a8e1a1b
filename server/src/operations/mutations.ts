import { bounds } from "../bounds.js";
import type { Failure } from "../node/failure.js";
import type { Node } from "../node/node.js";
import {
  type Fence,
  isReadOnly,
  isWithdrawn,
  type Result,
  type Revoke,
  refusalOfLease,
  type Txn,
  withdrawal,
} from "../state-machine/index.js";
import { isProblem, RequestError } from "./errors.js";
import { checkEnd } from "./leases/ownerless-leases.js";
import { checked } from "./limits/mutation-bounds.js";
import { TxnRoom } from "./limits/txn-room.js";
import type { Mutation, MutationResults } from "./question.js";
import { readTxn } from "./reads/read-only-txns.js";
import type { ReadPace } from "./reads/read-pace.js";
import { checkSession, refusalOfSecret } from "./session-secret.js";
import { SessionWrites } from "./session-writes.js";
import type { Underway } from "./underway.js";

/** The parts of a node that mutations need. */
type ChangingNode = Pick<Node, "machine" | "submit" | "read">;

/** The kind of result that each mutation has. */
const resultKinds: { readonly [Kind in Mutation["kind"]]: MutationResults[Kind]["kind"] } = {
  put: "put",
  delete: "delete",
  txn: "txn",
  grant: "grant",
  revoke: "done",
};

/**
 * The mutation's outcome was asked for before it was applied, so it will never be applied under this number.
 */
const withdrawn = new RequestError(
  "CANCELLED",
  "not applied, since its client had already asked for the outcome: make the change again, under a new sequence number",
);

/** Submits clients' mutations to the cluster, and serves read-only transactions itself. */
export class Mutations {
  readonly #node: ChangingNode;
  readonly #pace: ReadPace;
  readonly #txnRoom = new TxnRoom();
  readonly #sessionWrites = new SessionWrites();

  constructor(node: ChangingNode, pace: ReadPace) {
    this.#node = node;
    this.#pace = pace;
  }

  /** @throws RequestError for an invalid mutation. */
  make(underway: Underway<Result>, mutation: Mutation, fence: Fence | undefined): void {
    const body = checked(mutation, underway.origin.limits);
    const { sessionId = 0, secret } = underway.origin;
    if (sessionId === 0 || secret === undefined) {
      this.#begin(underway, body, fence);
      return;
    }
    checkSession(this.#node, sessionId, secret, refusalOfSecret, (problem) => {
      if (problem === undefined) this.#begin(underway, body, fence);
      else underway.end(problem);
    });
  }

  #begin(underway: Underway<Result>, body: Mutation, fence: Fence | undefined): void {
    if (body.kind === "txn") this.#txn(underway, body, fence);
    else if (body.kind === "revoke") this.#revoke(underway, body, fence);
    else this.#submit(underway, body, fence, 0);
  }

  #revoke(underway: Underway<Result>, body: Revoke, fence: Fence | undefined): void {
    const { client, sessionId } = underway.origin;
    const { machine } = this.#node;
    // On its own stream, a session has shown who it is. An owner is checked when the end is applied.
    const isCheckedLater =
      body.lease === sessionId || (machine.leaseWithoutKeys(body.lease)?.owner ?? "") !== "";
    if (!machine.auth.isOn || body.lease === 0 || isCheckedLater) {
      this.#submit(underway, body, fence, 0);
      return;
    }
    checkEnd(this.#node, this.#pace, client, body.lease, (problem) => {
      if (problem === undefined) this.#submit(underway, body, fence, 0);
      else underway.end(problem);
    });
  }

  #txn(underway: Underway<Result>, txn: Txn, fence: Fence | undefined): void {
    const { machine } = this.#node;
    const reach = machine.reachOf(txn, bounds.txnKeysMax);
    // A caller without permission for these keys must not learn how many there are, so its transaction is
    // refused before any key is read.
    const isRefused =
      reach > bounds.txnKeysFree &&
      machine.auth.refusalOf(underway.origin.client.user, txn, fence) !== undefined;
    const keys = isRefused ? 0 : reach;
    if (keys <= bounds.txnKeysMax && isReadOnly(txn)) {
      const { origin } = underway;
      this.#sessionWrites.after(origin.sessionId ?? 0, () =>
        readTxn(this.#node, this.#pace, { origin, txn, fence }, (outcome) => underway.end(outcome)),
      );
      return;
    }
    const refusal = this.#txnRoom.begin(keys);
    if (refusal === undefined) this.#submit(underway, txn, fence, keys);
    else underway.end(refusal);
  }

  /**
   * Submits a mutation that goes over so many keys. If a client uses one sequence number for two mutations,
   * the second gets the result of the first. A result of the wrong kind is then an error of that call, not of
   * the node.
   */
  #submit(underway: Underway<Result>, body: Mutation, fence: Fence | undefined, keys: number): void {
    const { client, sessionId = 0, sequence = 0, lowestPending = 0 } = underway.origin;
    const { user } = client;
    const isNumbered = sessionId !== 0;
    const { auth, limits } = this.#node.machine;
    const tooMuch = auth.refusalOfMore(user, body, isNumbered) ?? refusalOfLease(body, limits);
    if (isNumbered) this.#sessionWrites.begin(sessionId);
    const done = (outcome: Result | Failure): void => {
      if (isNumbered) this.#sessionWrites.end(sessionId);
      if (keys > 0) this.#txnRoom.end(keys);
      const isItself = body.kind === "revoke" && body.lease === 0;
      if (outcome.kind === "error" && isWithdrawn(outcome) && !isItself) underway.end(tooMuch ?? withdrawn);
      else if (isProblem(outcome) || outcome.kind === resultKinds[body.kind]) underway.end(outcome);
      else underway.end(new RequestError("INTERNAL", `a command returned ${outcome.kind}`));
    };
    if (tooMuch !== undefined && !isNumbered) {
      done(tooMuch);
      return;
    }
    // This may be a retry of a mutation that was already applied. So a withdrawal is submitted under its
    // number: it returns the earlier result or, if there is none, takes the mutation's place.
    const command =
      tooMuch === undefined
        ? { user, sessionId, sequence, lowestPending, fence, body }
        : { user, sessionId, sequence, lowestPending, fence: undefined, body: withdrawal };
    this.#node.submit(command, done, underway.trace);
  }
}

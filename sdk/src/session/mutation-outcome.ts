import { grpcServiceDefinition, type OutcomeResponse, SessionService, Verdict } from "#proto";
import { type OperationResponse, responseOf } from "../calls/operation.ts";
import type { UnaryRunner } from "../calls/unary-runner.ts";
import { Internal, InvalidArgument, type MutationId, QuorateError } from "../errors/quorate-error.ts";
import { errorOfWire } from "../errors/wire-error.ts";
import {
  type DeleteOutcome,
  deleteOutcome,
  type PutOutcome,
  putOutcome,
  type TxnOutcome,
  txnOutcome,
} from "../kv/outcome.ts";
import { int64 } from "../kv/request.ts";
import type { CallOptions } from "../process/call-options.ts";
import type { Session } from "./session.ts";

const { outcome: method } = grpcServiceDefinition(SessionService);

/** The result of a mutation that was applied. A conditional put or delete is a transaction. */
export type MutationResult =
  | ({ readonly kind: "put" } & PutOutcome)
  | ({ readonly kind: "delete" } & DeleteOutcome)
  /** A `get` inside the transaction is returned as a `list` result with at most one key. */
  | ({ readonly kind: "txn" } & TxnOutcome)
  | { readonly kind: "grant"; readonly lease: number; readonly ttlMs: number }
  | { readonly kind: "revoke"; readonly revision: number };

/** The outcome of a mutation whose call failed with OutcomeUnknown. */
export type MutationOutcome =
  | { readonly kind: "applied"; readonly result: MutationResult }
  /** The mutation was not applied and never will be. `refusal` is the error, if the servers rejected it. */
  | { readonly kind: "not-applied"; readonly refusal: QuorateError | undefined }
  /**
   * The result is no longer stored: the session ended, the outcome was already queried, or the client has
   * issued too many operations since. If the mutation has not been applied, it never will be.
   */
  | { readonly kind: "forgotten" };

/**
 * Queries the outcome of a mutation. The query prevents a pending mutation from being applied, so the outcome
 * is final. The query is therefore idempotent, and is not treated as a mutation when errors are classified.
 */
export async function outcomeOf(
  mutation: MutationId,
  session: Session | undefined,
  unary: UnaryRunner,
  options: CallOptions,
): Promise<MutationOutcome> {
  const { history, proof } = mutation;
  const own = session?.isOwn(mutation) ? session : undefined;
  if (own !== undefined) checkGivenUp(own, mutation.sequence);
  const request = {
    $typeName: "quorate.v1.OutcomeRequest" as const,
    sessionId: int64("mutation.sessionId", mutation.sessionId),
    sequence: int64("mutation.sequence", mutation.sequence),
  };
  const response = await unary.call(
    { method, request, mutation: false, needsQuorum: true, sessionSecret: proof },
    { ...options, history },
  );
  const outcome = outcomeFrom(response);
  // The outcome is now known, so the servers can discard the result.
  own?.forgetOutcome(mutation.sequence);
  return outcome;
}

/**
 * Rejects an outcome query for a pending or unused sequence number. If nothing has been applied under that
 * number yet, the query would invalidate it, and the mutation sent with it would be lost.
 */
function checkGivenUp(session: Session, sequence: number): void {
  if (!session.isPending(sequence) && sequence < session.nextSequence) return;
  throw new InvalidArgument(`outcome: sequence ${sequence} of this session is still pending; await its call`);
}

function outcomeFrom({ verdict, result, refusal }: OutcomeResponse): MutationOutcome {
  switch (verdict) {
    case Verdict.APPLIED: {
      const response = responseOf(result?.result ?? { case: undefined });
      if (response instanceof QuorateError) throw response;
      return { kind: "applied", result: resultFrom(response) };
    }
    case Verdict.NOT_APPLIED:
      return { kind: "not-applied", refusal: refusal === undefined ? undefined : errorOfWire(refusal) };
    case Verdict.FORGOTTEN:
      return { kind: "forgotten" };
    default:
      throw new Internal(`outcome: this client does not know the verdict ${String(verdict)}`);
  }
}

function resultFrom(response: OperationResponse): MutationResult {
  switch (response.case) {
    case "put":
      return { kind: "put", ...putOutcome(response.value) };
    case "delete":
      return { kind: "delete", ...deleteOutcome(response.value) };
    case "txn":
      return { kind: "txn", ...txnOutcome(response.value) };
    case "grant": {
      const { leaseId, ttlMs } = response.value;
      return { kind: "grant", lease: Number(leaseId), ttlMs: Number(ttlMs) };
    }
    case "revoke":
      return { kind: "revoke", revision: Number(response.value.revision) };
    default:
      throw new Internal(`protocol violation: got a ${response.case} response as the result of a mutation`);
  }
}

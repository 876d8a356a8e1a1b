import {
  Consistency,
  type GetRequest,
  type ListRequest,
  type Operation,
  type TimeToLiveRequest,
  type TxnRequest,
  type Fence as WireFence,
} from "#proto";
import { isProblem, type Problem, RequestError } from "../../operations/errors.ts";
import type { LeaseRequest, Mutation } from "../../operations/operation-request.ts";
import type { Operations } from "../../operations/operations.ts";
import type { Origin } from "../../operations/origin.ts";
import { keyOf } from "../../operations/path.ts";
import type { Freshness } from "../../operations/reads/key-reads.ts";
import { ResponseBudget } from "../../operations/reads/response-budget.ts";
import { leaseIdOf } from "../../state-machine/index.ts";
import {
  revision,
  safeInteger,
  toDelete,
  toFence,
  toGet,
  toGrant,
  toList,
  toPut,
  toTxn,
} from "./requests.ts";
import { toCachedListResponse } from "./responses/list-response.ts";
import {
  type OpResponse,
  toGetResponse,
  toKeepAliveResponse,
  toResponse,
  toTimeToLiveResponse,
} from "./responses/responses.ts";

/** Called with an operation's response or error. */
export type Reply = (response: OpResponse | Problem) => void;

/**
 * Executes an operation from a session stream or the equivalent unary call. Never throws: an invalid
 * operation gets an error response.
 */
export function execute(
  operations: Operations,
  operation: Operation["operation"],
  origin: Origin,
  reply: Reply,
): void {
  if (operation.case === undefined) {
    reply(unknownOperation);
    return;
  }
  try {
    translate(operations, operation, origin, reply);
  } catch (thrown) {
    operations.reject(origin, operation.case, pathsIn(operation), thrown, reply);
  }
}

type KnownOperation = Exclude<Operation["operation"], { case: undefined }>;

const unknownOperation = new RequestError(
  "INVALID_ARGUMENT",
  "the operation is empty or of a kind unknown to this server",
);

/** @throws RequestError for a request that cannot be translated. */
function translate(
  operations: Operations,
  { case: name, value }: KnownOperation,
  origin: Origin,
  reply: Reply,
): void {
  switch (name) {
    case "put":
      change(operations, origin, toPut(value), value.fence, reply);
      return;
    case "delete":
      change(operations, origin, toDelete(value), value.fence, reply);
      return;
    case "txn":
      change(operations, origin, toTxn(value), value.fence, reply);
      return;
    case "grant":
      change(operations, origin, toGrant(value), value.fence, reply);
      return;
    case "revoke":
      change(operations, origin, { kind: "revoke", lease: leaseIdOf(value.leaseId) }, value.fence, reply);
      return;
    case "get":
      operations.read(
        origin,
        toGet(value),
        (outcome) =>
          reply(
            isProblem(outcome)
              ? outcome
              : { case: "get", value: toGetResponse(outcome, new ResponseBudget(), operations) },
          ),
        freshnessOf(value),
      );
      return;
    case "list":
      operations.read(
        origin,
        toList(value),
        (outcome) =>
          reply(
            isProblem(outcome) ? outcome : { case: "list", value: toCachedListResponse(outcome, operations) },
          ),
        freshnessOf(value),
      );
      return;
    case "keepAlive":
      operations.keepAlive(origin, value.leaseIds.map(leaseIdOf), (outcome) =>
        reply(isProblem(outcome) ? outcome : { case: "keepAlive", value: toKeepAliveResponse(outcome) }),
      );
      return;
    case "timeToLive":
      operations.timeToLive(origin, toLeaseRequest(value), (outcome) =>
        reply(isProblem(outcome) ? outcome : { case: "timeToLive", value: toTimeToLiveResponse(outcome) }),
      );
  }
}

function change(
  operations: Operations,
  origin: Origin,
  mutation: Mutation,
  fence: WireFence | undefined,
  reply: Reply,
): void {
  operations.change<Mutation["kind"]>(
    origin,
    mutation,
    (outcome) => reply(isProblem(outcome) ? outcome : toResponse(outcome, mutation)),
    toFence(fence),
  );
}

function freshnessOf({ consistency, minRevision }: GetRequest | ListRequest): Freshness {
  return consistency === Consistency.SERIALIZABLE ? revision(minRevision) : "linearizable";
}

function toLeaseRequest({ leaseId: id, keys, after, limit, lockEntry }: TimeToLiveRequest): LeaseRequest {
  const page = {
    after: after === "" ? "" : keyOf(after),
    limit: safeInteger(limit, "a limit"),
  };
  return {
    kind: "timeToLive",
    lease: leaseIdOf(id),
    keys: keys ? page : undefined,
    ...(lockEntry && { lockEntry: keyOf(lockEntry) }),
  };
}

/** Returns the paths that an operation changes, without validating them. */
function pathsIn(operation: KnownOperation): string[] {
  if (operation.case === "txn") return writtenIn(operation.value);
  return "path" in operation.value ? [operation.value.path] : [];
}

function writtenIn({ then, otherwise }: TxnRequest): string[] {
  return [...then, ...otherwise].flatMap(({ operation }) => {
    if (operation.case === "txn") return writtenIn(operation.value);
    return operation.case === "put" || operation.case === "delete" ? [operation.value.path] : [];
  });
}

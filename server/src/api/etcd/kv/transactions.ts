import type { Message } from "@bufbuild/protobuf";
import type { Written } from "#proto";
import {
  type RequestOp,
  type ResponseHeader,
  type ResponseOp,
  ResponseOpSchema,
  type TxnRequest,
  type TxnResponse,
  TxnResponseSchema,
} from "#proto/etcd";
import { bounds } from "../../../bounds.ts";
import {
  checkTxn,
  type Result,
  type Steps,
  type Txn,
  type TxnOperation,
  type TxnResult,
} from "../../../state-machine/index.ts";
import { etcdError } from "../errors.ts";
import { LongResponse, type NestedResponse, responseWith } from "../responses/long-response.ts";
import { toCompare } from "./compares.ts";
import { bytesOfEntry } from "./key-value.ts";
import { buildRangeResponse, toRange } from "./ranges.ts";
import { toDelete, toDeleteResponse, toPut, toPutResponse } from "./writes.ts";

/**
 * `limit` is the maximum number of operations per list, minus those of the enclosing transactions.
 * @throws EtcdError for a transaction that etcd rejects.
 */
export function toTxn(request: TxnRequest, limit: number = bounds.txnOperationsMax): Txn {
  const txn = toPart(request, limit);
  const defect = checkTxn(txn, Number.POSITIVE_INFINITY);
  if (defect?.kind === "duplicateKey") throw etcdError("duplicateKey");
  if (defect !== undefined) throw etcdError("tooManyOps");
  return txn;
}

function toPart({ compare, success, failure }: TxnRequest, operationsMax: number): Txn {
  const left = operationsMax - Math.max(compare.length, success.length, failure.length);
  if (left < 0) throw etcdError("tooManyOps");
  return {
    kind: "txn",
    compares: compare.map(toCompare),
    then: success.map((operation) => toOperation(operation, left)),
    otherwise: failure.map((operation) => toOperation(operation, left)),
  };
}

function toOperation({ request }: RequestOp, operationsMax: number): TxnOperation {
  switch (request.case) {
    case "requestRange":
      return toRange(request.value);
    case "requestPut":
      return toPut(request.value);
    case "requestDeleteRange":
      return toDelete(request.value);
    case "requestTxn":
      return toPart(request.value, operationsMax);
    case undefined:
      throw etcdError("keyNotFound");
  }
}

/**
 * Builds a transaction's response, in steps if it is large. The headers of nested responses contain only the
 * revision.
 */
export function* buildTxnResponse(
  request: TxnRequest,
  { succeeded, results }: TxnResult,
  header: Written<ResponseHeader>,
): Steps<Written<TxnResponse> | LongResponse> {
  const operations = succeeded ? request.success : request.failure;
  const responses: (Written<ResponseOp> | NestedResponse)[] = [];
  for (const [at, operation] of operations.entries()) {
    responses.push(within(yield* buildReply(operation, results[at])));
  }
  const head = { $typeName: "etcdserverpb.TxnResponse", header, succeeded, responses: [] } as const;
  if (responses.some((response) => "nested" in response)) {
    const slices = responses.map((response) => ("nested" in response ? response : [response]));
    return new LongResponse(TxnResponseSchema, head, "responses", slices);
  }
  return responseWith<TxnResponse, number>(TxnResponseSchema, { ...head, responses: [] }, "responses", {
    items: [...responses.keys()],
    bytesOf: (at) => bytesIn(results[at]),
    make: (at) => responses[at],
  });
}

/** The response to one operation of a transaction, and the `ResponseOp` field that holds it. */
interface OpReply {
  readonly field: Exclude<ResponseOp["response"]["case"], undefined>;
  readonly reply: Written<Message> | LongResponse;
}

function* buildReply({ request }: RequestOp, result: Result | undefined): Steps<OpReply> {
  if (request.case === "requestRange" && result?.kind === "range") {
    const reply = yield* buildRangeResponse(request.value, result, headerAt(result.revision));
    return { field: "responseRange", reply };
  }
  if (request.case === "requestPut" && result?.kind === "put") {
    return { field: "responsePut", reply: toPutResponse(result, headerAt(result.revision)) };
  }
  if (request.case === "requestDeleteRange" && result?.kind === "delete") {
    return { field: "responseDeleteRange", reply: toDeleteResponse(result, headerAt(result.revision)) };
  }
  if (request.case === "requestTxn" && result?.kind === "txn") {
    return { field: "responseTxn", reply: yield* buildTxnResponse(request.value, result, headerAt(0)) };
  }
  throw new Error(`${request.case} had the result ${result?.kind}`);
}

function within({ field, reply }: OpReply): Written<ResponseOp> | NestedResponse {
  if (reply instanceof LongResponse) return { desc: ResponseOpSchema, field, nested: reply };
  const response = { case: field, value: reply } as Written<ResponseOp["response"]>;
  return { $typeName: "etcdserverpb.ResponseOp", response };
}

/** About how many bytes a result takes in a response. */
function bytesIn(result: Result | undefined): number {
  switch (result?.kind) {
    case "range":
      return result.entries.reduce(
        (sum, { entry }) => sum + (entry === undefined ? 0 : bytesOfEntry(entry)),
        0,
      );
    case "delete":
      return result.previous.reduce((sum, entry) => sum + bytesOfEntry(entry), 0);
    case "put":
      return result.previous === undefined ? 0 : bytesOfEntry(result.previous);
    case "txn":
      return result.results.reduce((sum, inner) => sum + bytesIn(inner), 0);
    default:
      return 0;
  }
}

function headerAt(revision: number): Written<ResponseHeader> {
  return { $typeName: "etcdserverpb.ResponseHeader", clusterId: 0, memberId: 0, revision, raftTerm: 0 };
}

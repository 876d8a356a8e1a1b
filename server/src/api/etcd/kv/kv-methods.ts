import type { Written } from "#proto";
import { type CompactionResponse, KV } from "#proto/etcd";
import { bounds } from "../../../bounds.ts";
import { changes, operationCalls } from "../../../operations/calls.ts";
import { outcomeOf } from "../../../operations/errors.ts";
import type { Operations } from "../../../operations/operations.ts";
import type { Client } from "../../../operations/origin.ts";
import { runPaced } from "../../../operations/reads/paced-steps.ts";
import { ResponseTooLarge } from "../../../operations/reads/unpaged-read.ts";
import {
  type DeleteResult,
  isReadOnly,
  omitsValues,
  type PutResult,
  type RangeResult,
  type Result,
  readsPast,
  resultBytes,
  TXN_PAST_BYTES_MAX,
  type TxnResult,
} from "../../../state-machine/index.ts";
import { appliedButTooLarge, responseTooLarge } from "../errors.ts";
import type { Headers } from "../header.ts";
import { originOf } from "../limits.ts";
import { type UnaryMethod, unary } from "../method.ts";
import { numberOf } from "../numbers.ts";
import { streamedIfLarge } from "../responses/long-response.ts";
import { checkMessageLength } from "../responses/message-length.ts";
import { translated } from "../translated.ts";
import { buildRangeResponse, readOptionsOf, toRange } from "./ranges.ts";
import { buildTxnResponse, toTxn } from "./transactions.ts";
import { toDelete, toDeleteResponse, toPut, toPutResponse } from "./writes.ts";

const rangeCall = {
  ...operationCalls.list,
  isLocal: (request: object) => "serializable" in request && request.serializable === true,
};

/** Implements etcd's KV service. */
export function kvMethods(operations: Operations, headers: Headers): UnaryMethod[] {
  return [
    unary(KV.method.range, rangeCall, async (request, client) => {
      const range = translated(operations, "list", client, request, toRange);
      const freshness = request.serializable ? 0 : "linearizable";
      const result = await outcomeOf<RangeResult>((done) => {
        if (range.end === undefined) operations.read({ client }, range, done, freshness);
        else operations.readUnpaged({ client }, range, done, freshness, readOptionsOf(request));
      }).catch(rethrowReworded);
      const bytes = range.end === undefined ? 0 : resultBytes(result);
      checkMessageLength(bytes);
      // No memory has been reserved yet for a result that came from the list cache.
      if (bytes > bounds.unreservedBytesMax && client.memory?.isReserved === false)
        await reserved(client, bytes);
      const response = await runPaced(
        buildRangeResponse(request, result, headers.at(result.revision)),
        operations.pace,
        client,
      );
      return streamedIfLarge(response, bytes);
    }),
    unary(KV.method.put, operationCalls.put, async (request, client) => {
      const put = translated(operations, "put", client, request, toPut);
      const result = await outcomeOf<PutResult>((done) => operations.change(originOf(client), put, done));
      if (omitsValues(result)) throw appliedButTooLarge();
      return toPutResponse(result, headers.at(result.revision));
    }),
    unary(KV.method.deleteRange, operationCalls.delete, async (request, client) => {
      const command = translated(operations, "delete", client, request, toDelete);
      const expectedBytes = operations.state.returnedBytesOf(command);
      if (expectedBytes > bounds.responseBytesMax) await reserved(client, expectedBytes);
      const result = await outcomeOf<DeleteResult>((done) =>
        operations.change(originOf(client), command, done),
      );
      await reservedFor(client, result);
      return streamedIfLarge(toDeleteResponse(result, headers.at(result.revision)), resultBytes(result));
    }),
    unary(KV.method.txn, operationCalls.txn, async (request, client) => {
      const txn = translated(operations, "txn", client, request, (given) =>
        toTxn(given, operations.state.requestLimits.txnOperationsMax),
      );
      // Reserve memory before the write. Otherwise results waiting for a reservation could use unbounded
      // memory.
      const expectedBytes = isReadOnly(txn)
        ? 0
        : Math.max(operations.state.returnedBytesOf(txn), readsPast(txn) ? TXN_PAST_BYTES_MAX : 0);
      if (expectedBytes > bounds.responseBytesMax) await reserved(client, expectedBytes);
      const result = await outcomeOf<TxnResult>((done) =>
        operations.change(originOf(client), txn, done),
      ).catch(rethrowReworded);
      await reservedFor(client, result);
      const response = await runPaced(
        buildTxnResponse(request, result, headers.at(result.revision)),
        operations.pace,
        client,
      );
      return streamedIfLarge(response, resultBytes(result));
    }),
    unary(
      KV.method.compact,
      // Compaction removes history for all users.
      changes("administrator"),
      async ({ revision }, client): Promise<Written<CompactionResponse>> => ({
        $typeName: "etcdserverpb.CompactionResponse",
        header: headers.at(await operations.cluster.compact(client.user, numberOf(revision))),
      }),
    ),
  ];
}

/** Rewords TOO_LARGE, because etcd's message for it says that the request is too large, not the response. */
function rethrowReworded(thrown: unknown): never {
  throw thrown instanceof ResponseTooLarge ? responseTooLarge(thrown) : thrown;
}

/** Resolves once `bytes` are reserved for the response to a call, or the call has ended. */
async function reserved({ memory }: Client, bytes: number): Promise<void> {
  if (memory !== undefined) await new Promise<void>((ready) => memory.reserve(bytes, ready));
}

/**
 * Reserves memory for the response to this result, waiting if necessary. Small responses need no reservation.
 * @throws EtcdError if the response can never fit, or if values were omitted from the result, which etcd's
 * protocol cannot express. Only a write returns such a result, and that write has been applied.
 */
async function reservedFor(client: Client, result: Result): Promise<void> {
  const bytes = resultBytes(result);
  if (bytes > bounds.largeResponsesBytesMax || omitsValues(result)) throw appliedButTooLarge();
  if (bytes > bounds.unreservedBytesMax || client.memory?.isReserved === true) await reserved(client, bytes);
}

import type {
  DeleteResponse,
  GetResponse,
  GrantResponse,
  KeepAliveResponse,
  ListResponse,
  OperationResult,
  PutResponse,
  RevokeResponse,
  TimeToLiveResponse,
  TxnOperationResult,
  TxnResponse,
  Entry as WireEntry,
  Node as WireNode,
  Written,
} from "#proto";
import { clientToMessage } from "../../../codec/client-codec.ts";
import { RequestError } from "../../../operations/errors.ts";
import type { KeptAlive } from "../../../operations/leases/keep-alive.ts";
import type { LeaseState } from "../../../operations/leases/lease-state.ts";
import type { Mutation } from "../../../operations/operation-request.ts";
import type { Operations } from "../../../operations/operations.ts";
import { pathOf } from "../../../operations/path.ts";
import { bytesOf } from "../../../operations/reads/bounded-read.ts";
import { ENTRY_OVERHEAD_BYTES, ResponseBudget } from "../../../operations/reads/response-budget.ts";
import {
  type DeleteResult,
  type DoneResult,
  type Entry,
  type ErrorResult,
  type GrantResult,
  leaseAliasOf,
  leaseIdField,
  type PutResult,
  type RangeEntry,
  type RangeResult,
  type Result,
  type Txn,
  type TxnOperation,
  type TxnResult,
  type Value,
} from "../../../state-machine/index.ts";

/**
 * Converts results to responses. Messages are written as literals: `create` would double the cost of the hot
 * path. Large results are cut to fit in one response, as proto/quorate/v1/kv.proto says: by then the
 * operation has been applied, so it cannot be rejected.
 */

export function toEntry(entry: Entry): Written<WireEntry> {
  return toWireEntry(entry, entry.value, entry.valueOmitted === true);
}

/** Converts an entry, omitting its value if that exceeds the budget. */
function toEntryWithin(budget: ResponseBudget, entry: Entry): Written<WireEntry> {
  if (budget.take(entryBytes(entry))) return toEntry(entry);
  return toWireEntry(entry, "", entry.valueOmitted === true || entry.value.length > 0);
}

function toWireEntry(entry: Entry, value: Value, valueOmitted: boolean): Written<WireEntry> {
  return {
    $typeName: "quorate.v1.Entry",
    path: pathOf(entry.key),
    value,
    createRevision: entry.createRevision,
    modRevision: entry.modRevision,
    version: entry.version,
    leaseId: leaseIdField(entry.lease),
    valueOmitted,
    user: entry.user ?? "",
    timeMs: entry.timeMs ?? 0,
    ttlMs: entry.ttlMs ?? 0,
    leaseAlias: typeof entry.lease === "string" ? leaseAliasOf(entry.lease) : undefined,
    queued: entry.queued,
  };
}

/** Returns the size of an entry in a message, in bytes. */
function entryBytes(entry: Entry): number {
  return entry.key.length + entry.value.length + ENTRY_OVERHEAD_BYTES;
}

/**
 * The response to a mutation. `mutation` is missing when only the result remains, as for an abandoned write.
 * A transaction's gets then cannot be distinguished from its lists.
 */
export function toResponse(result: Exclude<Result, ErrorResult>, mutation?: Mutation): OpResponse {
  const budget = new ResponseBudget();
  switch (result.kind) {
    case "put":
      return { case: "put", value: toPutResponse(result, budget) };
    case "delete":
      return { case: "delete", value: toDeleteResponse(result, budget) };
    case "txn": {
      const txn = mutation?.kind === "txn" ? mutation : shapeOf(result);
      return { case: "txn", value: toTxnResponse(txn, result, budget) };
    }
    case "grant":
      return { case: "grant", value: toGrantResponse(result) };
    case "done":
      return { case: "revoke", value: toRevokeResponse(result) };
    case "range":
      throw new RequestError("INTERNAL", "a range is not a mutation");
  }
}

/** Builds a transaction with the same structure as `result`. */
function shapeOf(result: TxnResult): Txn {
  const branch = result.results.map((part) =>
    part.kind === "txn" ? shapeOf(part) : ({ kind: "txn", compares: [], then: [], otherwise: [] } as const),
  );
  return { kind: "txn", compares: [], then: branch, otherwise: branch };
}

function toPutResponse(result: PutResult, budget: ResponseBudget): Written<PutResponse> {
  const response: Written<PutResponse> = {
    $typeName: "quorate.v1.PutResponse",
    revision: result.revision,
    // A put that is only for a free lock may have written no key.
    path: result.key === "" ? "" : pathOf(result.key),
    leaseId: result.lease ?? 0,
    holdsLock: result.holdsLock,
  };
  if (result.previous !== undefined) response.previous = toEntryWithin(budget, result.previous);
  return response;
}

export function toDeleteResponse(result: DeleteResult, budget: ResponseBudget): Written<DeleteResponse> {
  const previous: Written<WireEntry>[] = [];
  for (const entry of result.previous) {
    if (budget.take(entryBytes(entry))) previous.push(toEntry(entry));
    else {
      if (previous.length === 0) previous.push(toEntryWithin(budget, entry));
      break;
    }
  }
  return {
    $typeName: "quorate.v1.DeleteResponse",
    revision: result.revision,
    deleted: result.deleted,
    previous,
  };
}

/** Knows the remaining time of keys. The reads of a transaction do not report it. */
export type KeyTimes = Pick<Operations, "remainingMs">;

function withRemainingTime(wire: Written<WireEntry>, entry: Entry, times?: KeyTimes): Written<WireEntry> {
  if (entry.ttlMs !== undefined) wire.remainingMs = times?.remainingMs(entry);
  return wire;
}

export function toGetResponse(
  result: RangeResult,
  budget: ResponseBudget,
  times?: KeyTimes,
): Written<GetResponse> {
  const response: Written<GetResponse> = { $typeName: "quorate.v1.GetResponse", revision: result.revision };
  const entry = result.entries[0]?.entry;
  if (entry !== undefined) response.entry = withRemainingTime(toEntryWithin(budget, entry), entry, times);
  return response;
}

export function toListResponse(
  result: RangeResult,
  budget: ResponseBudget,
  times?: KeyTimes,
): Written<ListResponse> {
  const nodes: Written<WireNode>[] = [];
  for (const found of result.entries) {
    const { entry } = found;
    const fits = budget.take(bytesOf(found));
    // Return at least one node, or the client would have no cursor for the next page.
    if (!fits && nodes.length > 0) break;
    const wire =
      entry && withRemainingTime(fits ? toEntry(entry) : toEntryWithin(budget, entry), entry, times);
    nodes.push(toNode(found, wire));
    if (!fits) break;
  }
  return {
    $typeName: "quorate.v1.ListResponse",
    revision: result.revision,
    more: result.more || nodes.length < result.entries.length,
    nodes,
  };
}

function toNode(
  { key, childCount = 0 }: RangeEntry,
  entry: Written<WireEntry> | undefined,
): Written<WireNode> {
  return entry === undefined
    ? { $typeName: "quorate.v1.Node", path: pathOf(key), childCount }
    : { $typeName: "quorate.v1.Node", path: entry.path, entry, childCount };
}

function toGrantResponse(result: GrantResult): Written<GrantResponse> {
  return {
    $typeName: "quorate.v1.GrantResponse",
    leaseId: leaseIdField(result.lease),
    ttlMs: result.ttlMs,
  };
}

function toRevokeResponse({ revision }: DoneResult): Written<RevokeResponse> {
  return { $typeName: "quorate.v1.RevokeResponse", revision: BigInt(revision) };
}

export function toKeepAliveResponse({ ttlsMs }: KeptAlive): Written<KeepAliveResponse> {
  return { $typeName: "quorate.v1.KeepAliveResponse", ttlsMs: [...ttlsMs] };
}

export function toTimeToLiveResponse({
  remainingMs,
  lease,
  keys,
  more,
}: LeaseState): Written<TimeToLiveResponse> {
  return {
    $typeName: "quorate.v1.TimeToLiveResponse",
    remainingMs: remainingMs === 0 ? -1n : BigInt(remainingMs),
    grantedTtlMs: BigInt(lease?.ttlMs ?? 0),
    paths: keys.map(pathOf),
    more,
    session: lease?.isSession ?? false,
    keyCount: BigInt(lease?.keyCount ?? 0),
    endsWithKeys: lease?.deadlineMs !== undefined,
    ...clientToMessage(lease?.client),
    ...(typeof lease?.id === "string" && { leaseId: BigInt(lease.id), leaseAlias: leaseAliasOf(lease.id) }),
  };
}

/** `txn` is the request: it distinguishes gets from lists, which are both ranges to the state machine. */
export function toTxnResponse(txn: Txn, result: TxnResult, budget: ResponseBudget): Written<TxnResponse> {
  const branch = result.succeeded ? txn.then : txn.otherwise;
  return {
    $typeName: "quorate.v1.TxnResponse",
    succeeded: result.succeeded,
    revision: result.revision,
    results: result.results.map((part, i) => toOperationResult(branch[i], part, budget)),
  };
}

function toOperationResult(
  operation: TxnOperation | undefined,
  result: Result,
  budget: ResponseBudget,
): Written<TxnOperationResult> {
  return { $typeName: "quorate.v1.TxnOperationResult", result: toCase(operation, result, budget) };
}

function toCase(
  operation: TxnOperation | undefined,
  result: Result,
  budget: ResponseBudget,
): Written<TxnOperationResult["result"]> {
  switch (result.kind) {
    case "put":
      return { case: "put", value: toPutResponse(result, budget) };
    case "delete":
      return { case: "delete", value: toDeleteResponse(result, budget) };
    case "range":
      return isGet(operation)
        ? { case: "get", value: toGetResponse(result, budget) }
        : { case: "list", value: toListResponse(result, budget) };
    case "txn":
      if (operation?.kind !== "txn") break;
      return { case: "txn", value: toTxnResponse(operation, result, budget) };
    case "error":
    case "grant":
    case "done":
      break;
  }
  throw new RequestError("INTERNAL", `a transaction cannot return ${result.kind}`);
}

function isGet(operation: TxnOperation | undefined): boolean {
  return operation?.kind === "range" && operation.end === undefined;
}

/** The response to an operation of a session stream, or to a unary call. */
export type OpResponse = Written<OperationResult["result"]>;

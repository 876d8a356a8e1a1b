import {
  type Compare,
  Consistency,
  type DeleteRequest,
  type Fence,
  type FenceLock,
  type GetRequest,
  type ListRequest,
  type PutRequest,
  Relation,
  type TxnOperation,
  type TxnRequest,
} from "#proto";
import { InvalidArgument } from "../errors/quorate-error.ts";
import { locksOf } from "./joint-fence.ts";
import { wireLeaseId } from "./lease-id.ts";
import type {
  DeleteFields,
  GetOptions,
  ListOptions,
  MutationOptions,
  PutFields,
  ReadOptions,
} from "./options.ts";
import type { RecipeTxn, Relation as RelationName, TxnCompare, TxnOp } from "./txn.ts";

// Messages are built as object literals, which is several times faster than create(). The compiler checks
// that no field is missing.

function bytesOf(value: string | Uint8Array): Uint8Array {
  return typeof value === "string" ? Buffer.from(value) : value;
}

/**
 * Converts a whole number for an int64 field. Throws InvalidArgument for anything else, or if it is negative.
 */
export function int64(name: string, value: number | undefined): bigint {
  if (value === undefined || value === 0) return 0n;
  if (!Number.isSafeInteger(value) || value < 0) {
    throw new InvalidArgument(`${name}: ${value} is not a non-negative whole number`);
  }
  return BigInt(value);
}

/**
 * Validates a path for sending. Unpaired surrogates are rejected, because UTF-8 encoding would silently
 * replace them.
 */
export function wirePath(path: string): string {
  if (/\p{Surrogate}/u.test(path)) {
    throw new InvalidArgument(
      `a path must be well-formed text, but ${JSON.stringify(path)} has an unpaired surrogate`,
    );
  }
  return path;
}

function consistencyOf(choice: ReadOptions["consistency"]): Consistency {
  switch (choice) {
    case undefined:
    case "linearizable":
      return Consistency.LINEARIZABLE;
    case "serializable":
      return Consistency.SERIALIZABLE;
  }
}

/** Converts a fence to its wire form. */
export function fenceOf(fence: MutationOptions["fence"]): Fence | undefined {
  if (fence === undefined || fence === null) return undefined;
  const locks = locksOf(fence).map(
    ({ key, token, shared }): FenceLock => ({
      $typeName: "quorate.v1.FenceLock",
      key: wirePath(key),
      token: int64("fence.token", token),
      shared: shared === true,
    }),
  );
  const [first] = locks;
  if (first === undefined) throw new InvalidArgument("fence: expected at least one lock, got none");
  // A node that does not know `locks` rejects the token 0, so it never checks only some of the locks.
  if (locks.length > 1) return { $typeName: "quorate.v1.Fence", key: "", token: 0n, shared: false, locks };
  return {
    $typeName: "quorate.v1.Fence",
    key: first.key,
    token: first.token,
    shared: first.shared,
    locks: [],
  };
}

function leaseOf(lease: PutFields["lease"], sessionId: number): bigint {
  if (lease === undefined || lease === 0) return 0n;
  if (lease === "session") {
    if (sessionId === 0) throw new InvalidArgument('lease "session": this client has no session');
    return BigInt(sessionId);
  }
  return wireLeaseId(typeof lease === "object" ? (lease.exactId ?? lease.id) : lease);
}

export function getRequest(path: string, options: GetOptions): GetRequest {
  return {
    $typeName: "quorate.v1.GetRequest",
    path: wirePath(path),
    consistency: consistencyOf(options.consistency),
    minRevision: int64("minRevision", options.minRevision),
    revision: int64("revision", options.revision),
    keysOnly: options.keysOnly ?? false,
  };
}

export function listRequest(path: string, options: ListOptions): ListRequest {
  return {
    $typeName: "quorate.v1.ListRequest",
    path: wirePath(path),
    recursive: options.recursive ?? false,
    limit: int64("limit", options.limit),
    after: wirePath(options.after ?? ""),
    keysOnly: options.keysOnly ?? false,
    consistency: consistencyOf(options.consistency),
    minRevision: int64("minRevision", options.minRevision),
    revision: int64("revision", options.revision),
  };
}

export function putRequest(
  path: string,
  value: string | Uint8Array,
  fields: PutFields,
  fence: MutationOptions["fence"],
  sessionId: number,
): PutRequest {
  return {
    $typeName: "quorate.v1.PutRequest",
    path: wirePath(path),
    value: bytesOf(value),
    leaseId: leaseOf(fields.lease, sessionId),
    ttlMs: int64("ttlMs", Math.ceil(fields.ttlMs ?? 0)),
    sequential: fields.sequential ?? false,
    returnPrevious: fields.returnPrevious ?? false,
    fence: fenceOf(fence),
  };
}

export function deleteRequest(
  path: string,
  fields: DeleteFields,
  fence: MutationOptions["fence"],
): DeleteRequest {
  return {
    $typeName: "quorate.v1.DeleteRequest",
    path: wirePath(path),
    recursive: fields.recursive ?? false,
    returnPrevious: fields.returnPrevious ?? false,
    fence: fenceOf(fence),
  };
}

export function txnRequest(spec: RecipeTxn, fence: MutationOptions["fence"], sessionId: number): TxnRequest {
  return {
    $typeName: "quorate.v1.TxnRequest",
    compares: (spec.compares ?? []).map(compareOf),
    then: (spec.then ?? []).map((operation) => operationOf(operation, sessionId)),
    otherwise: (spec.otherwise ?? []).map((operation) => operationOf(operation, sessionId)),
    fence: fenceOf(fence),
    usesReserve: spec.usesReserve ?? false,
    waitsForEtcd: spec.waitsForEtcd ?? false,
  };
}

function relationOf(relation: RelationName): Relation {
  switch (relation) {
    case "equal":
      return Relation.EQUAL;
    case "not-equal":
      return Relation.NOT_EQUAL;
    case "less":
      return Relation.LESS;
    case "greater":
      return Relation.GREATER;
  }
}

function compareOf(condition: TxnCompare): Compare {
  return {
    $typeName: "quorate.v1.Compare",
    path: wirePath(condition.path),
    recursive: condition.recursive,
    relation: relationOf(condition.relation),
    target: targetOf(condition),
  };
}

function targetOf({ target }: TxnCompare): Compare["target"] {
  switch (target.attribute) {
    case "value":
      return { case: "value", value: bytesOf(target.bytes) };
    case "lease":
      return { case: "leaseId", value: int64("compare", target.number) };
    case "version":
    case "createRevision":
    case "modRevision":
      return { case: target.attribute, value: int64("compare", target.number) };
  }
}

function operationOf(operation: TxnOp, sessionId: number): TxnOperation {
  return { $typeName: "quorate.v1.TxnOperation", operation: operationCase(operation, sessionId) };
}

function operationCase(operation: TxnOp, sessionId: number): TxnOperation["operation"] {
  switch (operation.kind) {
    case "get":
      return { case: "get", value: getRequest(operation.path, { revision: operation.revision }) };
    case "list":
      return { case: "list", value: listRequest(operation.path, operation.options) };
    case "put":
      return {
        case: "put",
        value: putRequest(operation.path, operation.value, operation.options, undefined, sessionId),
      };
    case "delete":
      return { case: "delete", value: deleteRequest(operation.path, operation.options, undefined) };
    case "txn":
      return { case: "txn", value: txnRequest(operation.spec, undefined, sessionId) };
  }
}

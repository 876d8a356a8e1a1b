import {
  type Compare as CompareRequest,
  type DeleteRequest,
  type Fence as FenceRequest,
  type GetRequest,
  type GrantRequest,
  type ListRequest,
  type LockRequest,
  type PutRequest,
  type TxnOperation as TxnOperationRequest,
  type TxnRequest,
  Relation as WireRelation,
} from "#proto";
import { bounds } from "../../bounds.ts";
import { withoutEtcdQueueChecks } from "../../codec/etcd-queue-checks.ts";
import { lockKinds } from "../../codec/operation-codec.ts";
import { BYTE_KEYS } from "../../operations/byte-keys.ts";
import { RequestError } from "../../operations/errors.ts";
import { checkedPutTtl } from "../../operations/limits/mutation-bounds.ts";
import { directoryKeyOf, keyOf } from "../../operations/path.ts";
import { keyRange, listRange, storeRange } from "../../operations/ranges.ts";
import {
  type Compare,
  type DeleteRange,
  type Fence,
  type Grant,
  type Key,
  type LockMode,
  leaseIdOf,
  type Put,
  type Range,
  type Relation,
  type Txn,
  type TxnOperation,
} from "../../state-machine/index.ts";

/** Converts a put request to a state machine command. */
export function toPut(request: PutRequest): Put {
  const ttlMs = request.ttlMs === 0n ? undefined : checkedPutTtl(Number(request.ttlMs));
  const key = keyOf(request.path);
  const isEntry = request.sequential && (request.leaseId !== 0n || ttlMs !== undefined);
  if (request.lock !== undefined && !isEntry) {
    throw new RequestError("INVALID_ARGUMENT", "a put with `lock` must be sequential, and have a lease");
  }
  return {
    kind: "put",
    key,
    value: request.value,
    lease: ttlMs === undefined ? leaseIdOf(request.leaseId) : 0,
    sequential: request.sequential,
    returnPrevious: request.returnPrevious,
    ignoreValue: false,
    ignoreLease: false,
    unlessEtcdQueued: (isEntry && request.lock === undefined) || undefined,
    ttlMs,
    lock: request.lock && { ...toLockMode(key, request.lock), onlyIfFree: request.lock.onlyIfFree },
  };
}

/** The end of each kind's queue. */
const queueEnds: Readonly<Record<LockMode["kind"], string>> = {
  mutex: "",
  read: "/read",
  write: "/write",
  semaphore: "/turn",
};

/** Converts the way in which an entry of `queue` contends. The default is a mutex. */
export function toLockMode(queue: Key, request: LockRequest | undefined): LockMode {
  if (request === undefined) return { kind: "mutex", permits: 0 };
  const kind = lockKinds[request.kind];
  if (kind === undefined) throw new RequestError("INVALID_ARGUMENT", `unknown kind of lock ${request.kind}`);
  const end = queueEnds[kind];
  if (!queue.endsWith(end) || queue === end) {
    throw new RequestError("INVALID_ARGUMENT", `the queue of this kind of lock is KEY${end}`);
  }
  const permits = safeInteger(request.permits, "the number of permits");
  if ((kind === "semaphore") !== permits > 0) {
    throw new RequestError(
      "INVALID_ARGUMENT",
      "a semaphore needs `permits`, and no other kind of lock has any",
    );
  }
  return { kind, permits };
}

export function toDelete(request: DeleteRequest): DeleteRange {
  const { key, end, subtree } = toCovered(request);
  return { kind: "delete", key, end, subtree, returnPrevious: request.returnPrevious };
}

/** The range covered by a delete or compare: the path's key and, with `recursive`, its subtree. */
function toCovered({
  path,
  recursive,
}: DeleteRequest | CompareRequest): Pick<DeleteRange, "key" | "end" | "subtree"> {
  // Every key begins with "/", so a range that ends at the next character, "0", covers all keys.
  if (path === "/" && recursive) return { key: "/", end: "0", subtree: false };
  return { key: keyOf(path), end: undefined, subtree: recursive };
}

export function toGet(request: GetRequest): Range {
  const range = keyRange(keyOf(request.path), revision(request.revision));
  return request.keysOnly ? { ...range, keysOnly: true } : range;
}

export function toList(request: ListRequest): Range {
  const listing = {
    limit: limitWithin(request.limit, bounds.listNodesMax),
    after: request.after === "" ? "" : keyOf(request.after),
    revision: revision(request.revision),
    keysOnly: request.keysOnly,
    recursive: request.recursive,
  };
  if (request.path === BYTE_KEYS && request.recursive) return storeRange(listing);
  return listRange({ directory: directoryKeyOf(request.path), ...listing });
}

export function toTxn(request: TxnRequest): Txn {
  const checked = toNestedTxn(request, 0);
  const txn = request.waitsForEtcd ? withoutEtcdQueueChecks(checked) : checked;
  return request.usesReserve ? { ...txn, usesReserve: true } : txn;
}

/** Deeper nesting than the operation limit cannot be valid, and must not exhaust the stack. */
function toNestedTxn(request: TxnRequest, depth: number): Txn {
  if (depth > bounds.txnOperationsMax)
    throw new RequestError("TOO_LARGE", "transactions are nested too deeply");
  return {
    kind: "txn",
    compares: request.compares.map(toCompare),
    then: request.then.map((operation) => toOperation(operation, depth)),
    otherwise: request.otherwise.map((operation) => toOperation(operation, depth)),
  };
}

function toOperation({ operation }: TxnOperationRequest, depth: number): TxnOperation {
  switch (operation.case) {
    case "get":
      return toGet(operation.value);
    case "list":
      return toList(operation.value);
    case "put":
      checkNested(operation.value);
      if (operation.value.lock !== undefined) {
        throw new RequestError("INVALID_ARGUMENT", "a put with `lock` cannot be part of a transaction");
      }
      return toPut(operation.value);
    case "delete":
      checkNested(operation.value);
      return toDelete(operation.value);
    case "txn":
      checkNested(operation.value);
      return toNestedTxn(operation.value, depth + 1);
    case undefined:
      throw new RequestError("INVALID_ARGUMENT", "an operation of the transaction is empty");
  }
}

function checkNested(request: {
  readonly fence?: FenceRequest | undefined;
  readonly exactlyOnce?: unknown;
}): void {
  if (request.fence !== undefined || request.exactlyOnce !== undefined) {
    throw new RequestError("INVALID_ARGUMENT", "fence and exactly_once belong on the outermost transaction");
  }
}

const RELATIONS: Record<WireRelation, Relation> = {
  [WireRelation.UNSPECIFIED]: "equal",
  [WireRelation.EQUAL]: "equal",
  [WireRelation.NOT_EQUAL]: "notEqual",
  [WireRelation.LESS]: "less",
  [WireRelation.GREATER]: "greater",
};

function toCompare(request: CompareRequest): Compare {
  const relation = RELATIONS[request.relation];
  if (relation === undefined)
    throw new RequestError("INVALID_ARGUMENT", `unknown relation ${request.relation}`);
  const { key, end, subtree } = toCovered(request);
  return { key, end, subtree, relation, target: toTarget(request) };
}

function toTarget({ target }: CompareRequest): Compare["target"] {
  switch (target.case) {
    case "version":
    case "createRevision":
    case "modRevision":
      return { kind: target.case, number: safeInteger(target.value, "a number to compare with") };
    case "leaseId":
      return { kind: "lease", number: leaseIdOf(target.value) };
    case "value":
      return { kind: "value", value: target.value };
    case undefined:
      throw new RequestError("INVALID_ARGUMENT", "a compare has no target");
  }
}

export function toFence(request: FenceRequest | undefined): Fence | undefined {
  if (request === undefined) return undefined;
  const { locks } = request;
  const [first] = locks;
  if (first === undefined) return toLockFence(request);
  if (request.key !== "" || request.token !== 0n || request.shared) {
    throw new RequestError(
      "INVALID_ARGUMENT",
      "a fence with locks must not set its own key, token or shared",
    );
  }
  if (locks.length === 1) return toLockFence(first);
  if (locks.length > bounds.fenceLocksMax) {
    throw new RequestError("TOO_LARGE", `a fence has at most ${bounds.fenceLocksMax} locks`);
  }
  return { ...toLockFence(first), others: locks.slice(1).map(toLockFence) };
}

function toLockFence(request: Pick<FenceRequest, "key" | "token" | "shared">): Fence {
  if (request.token <= 0n) {
    throw new RequestError("INVALID_ARGUMENT", `a fencing token must be positive; got ${request.token}`);
  }
  return {
    key: keyOf(request.key),
    token: safeInteger(request.token, "a fencing token"),
    owner: request.shared ? "anyQueued" : "firstContender",
  };
}

export function toGrant(request: GrantRequest): Grant {
  return {
    kind: "grant",
    ttlMs: Number(request.ttlMs),
    lease: leaseIdOf(request.leaseId),
    session: false,
    ...(request.restored && {
      restored: {
        remainingMs: safeInteger(request.restored.remainingMs, "the remaining time"),
        owner: request.restored.user,
        ...(request.restored.endsWithKeys && { endsWithKeys: true }),
      },
    }),
  };
}

/**
 * Converts a session ID, where 0 means none. Unlike other lease IDs, a session ID is never chosen by the
 * client.
 */
export function toSessionId(id: bigint): number {
  return safeInteger(id, "a lease id");
}

/** Returns the requested result limit, capped at `max`. A limit of 0 means `max`. */
export function limitWithin(value: bigint, max: number): number {
  const limit = safeInteger(value, "a limit");
  return limit === 0 ? max : Math.min(limit, max);
}

/** Converts the revision to read at, where 0 means the current revision. */
export function revision(value: bigint): number {
  return safeInteger(value, "a revision");
}

/**
 * Converts a 64-bit integer from the wire to a number. All incoming integers must go through this function,
 * because an out-of-range value would be rounded or could not be written to the log.
 */
export function safeInteger(value: bigint, what: string): number {
  const number = Number(value);
  if (!(number >= 0 && Number.isSafeInteger(number))) {
    throw new RequestError("INVALID_ARGUMENT", `${what} must be non-negative and below 2^53; got ${value}`);
  }
  return number;
}

import {
  type DeleteRange,
  type DeleteResult,
  type DoneResult,
  type Grant,
  type GrantResult,
  isReadOnly,
  type Key,
  type LeaseId,
  noPath,
  type Put,
  type PutResult,
  type Range,
  type Revoke,
  scopeOf,
  type Txn,
  type TxnOperation,
  type TxnResult,
} from "../state-machine/index.ts";
import type { OperationCall } from "./calls.ts";
import type { Origin } from "./origin.ts";
import { shortPathOf } from "./path.ts";

/** The mutations that clients ask for. */
export type Mutation = Put | DeleteRange | Txn | Grant | Revoke;

/** What each mutation returns. */
export interface MutationResults {
  readonly put: PutResult;
  readonly delete: DeleteResult;
  readonly txn: TxnResult;
  readonly grant: GrantResult;
  readonly revoke: DoneResult;
}

/** A request about one lease. */
export interface LeaseRequest {
  readonly kind: "timeToLive";
  readonly lease: LeaseId;
  /**
   * The keys to return: up to `limit` (0 for as many as fit) after the key `after` ("" for the start). Absent
   * for none.
   */
  readonly keys?: { readonly after: Key; readonly limit: number } | undefined;
  /** An entry of a lock's queue, whose readers may see the status of its lease. */
  readonly lockEntry?: Key;
}

/** The fields of an operation's request that logs and traces use. */
export type OperationRequest =
  | Mutation
  | Range
  | LeaseRequest
  | { readonly kind: "history" | "stat"; readonly key: Key }
  | { readonly kind: "keepAlive"; readonly leases: readonly LeaseId[] }
  | { readonly kind: "leases" }
  | Untranslated;

/** A request that its API could not translate, with its unvalidated paths. */
export interface Untranslated {
  readonly kind: "untranslated";
  readonly paths: readonly string[];
}

/** The result of an operation that succeeded. */
export interface OpResult {
  readonly kind: string;
  /** The store's revision after a change. */
  readonly revision?: number;
}

/** Whether an operation's result is a newly granted lease. */
export function isGranted(outcome: object): outcome is GrantResult {
  return "kind" in outcome && outcome.kind === "grant";
}

/** An operation, as its observers see it. */
export interface RequestInfo {
  readonly call: OperationCall;
  readonly request: OperationRequest;
  readonly origin: Origin;
}

/** Whether a request can change the state. That of a transaction depends on its operations. */
export function isWrite(call: OperationCall, request: OperationRequest): boolean {
  return request.kind === "txn" ? !isReadOnly(request) : call.changes;
}

/** At most this many keys of a transaction, or leases of a keepalive, are recorded. */
const SUBJECTS_MAX = 32;

/**
 * Returns the path in a request, or undefined unless there is exactly one. The path is not validated and may
 * exceed the length limit.
 */
export function pathIn(request: OperationRequest): string | undefined {
  switch (request.kind) {
    case "put":
    case "delete":
    case "history":
      return shortPathOf(request.key);
    case "range":
      return pathOfRange(request);
    case "stat":
      return directoryOf(request.key);
    case "untranslated":
      return request.paths.length === 1 ? request.paths[0] : undefined;
    default:
      return undefined;
  }
}

/**
 * Returns the paths and leases that a request refers to. If permission was denied, this includes keys that a
 * transaction only reads or compares, since they may be the cause.
 */
export function subjectsOf(request: OperationRequest, isDenied: boolean): readonly string[] {
  switch (request.kind) {
    case "txn":
      return [...pathsIn(request, isDenied)].slice(0, SUBJECTS_MAX);
    case "grant":
    case "revoke":
    case "timeToLive":
      return request.lease === 0 ? [] : [`lease ${request.lease}`];
    case "keepAlive":
      return request.leases.slice(0, SUBJECTS_MAX).map((id) => `lease ${id}`);
    case "untranslated":
      return request.paths.slice(0, SUBJECTS_MAX);
    default: {
      const path = pathIn(request);
      return path === undefined ? [] : [path];
    }
  }
}

function pathsIn(
  { compares, then, otherwise }: Txn,
  withReads: boolean,
  found = new Set<string>(),
): Set<string> {
  if (withReads) for (const { key } of compares.slice(0, SUBJECTS_MAX)) found.add(shortPathOf(key));
  for (const operation of [...then, ...otherwise]) {
    if (found.size >= SUBJECTS_MAX) break;
    if (operation.kind === "txn") pathsIn(operation, withReads, found);
    else if (operation.kind !== "range" || withReads) found.add(pathOfPart(operation));
  }
  return found;
}

function pathOfPart(operation: Exclude<TxnOperation, Txn>): string {
  return operation.kind === "range" ? pathOfRange(operation) : shortPathOf(operation.key);
}

/**
 * Returns the path of a single key or listed directory. For any other range, returns the path of its first
 * key.
 */
function pathOfRange(range: Range): string {
  if (range.end === undefined) return shortPathOf(range.key);
  const { key, part } = scopeOf(range, false);
  return key === noPath || part !== undefined ? shortPathOf(range.key) : directoryOf(key);
}

function directoryOf(key: Key): string {
  return key === "" ? "/" : shortPathOf(key);
}

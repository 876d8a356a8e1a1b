import { LockKind, type LockRequest } from "#proto";
import { type OperationResponse, unexpectedResponse } from "../calls/operation.ts";

/** How an entry contends for its lock. */
export interface LockMode {
  readonly kind: "mutex" | "read" | "write" | "semaphore";
  /** Only for a semaphore. */
  readonly permits?: number;
  /** Whether nothing is to be written if the entry would have to wait. Default false. */
  readonly onlyIfFree?: boolean;
}

/** The response to the put of an entry. */
export interface EntryOutcome {
  /** Empty if `onlyIfFree` found the lock taken. */
  readonly path: string;
  readonly token: number;
  /** Undefined if the node is too old to know of lock modes. */
  readonly holdsLock: boolean | undefined;
}

const kinds: Readonly<Record<LockMode["kind"], LockKind>> = {
  mutex: LockKind.MUTEX,
  read: LockKind.READ,
  write: LockKind.WRITE,
  semaphore: LockKind.SEMAPHORE,
};

/** Converts a lock mode for a put or a watch. */
export function lockRequest({ kind, permits = 0, onlyIfFree = false }: LockMode): LockRequest {
  return { $typeName: "quorate.v1.LockRequest", kind: kinds[kind], permits: BigInt(permits), onlyIfFree };
}

/** Reads the response to the put of an entry. */
export function toEntryOutcome(response: OperationResponse): EntryOutcome {
  if (response.case !== "put") throw unexpectedResponse("put", response);
  const { path, revision, holdsLock } = response.value;
  return { path, token: Number(revision), holdsLock };
}

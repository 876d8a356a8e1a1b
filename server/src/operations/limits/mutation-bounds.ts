import { bounds } from "../../bounds.ts";
import {
  checkTxn,
  type Grant,
  type Put,
  SEQUENTIAL_DIGITS,
  type Txn,
  type TxnOperation,
} from "../../state-machine/index.ts";
import { checkedName } from "../auth/names.ts";
import { operationBounds } from "../bounds.ts";
import { RequestError } from "../errors.ts";
import type { Mutation } from "../operation-request.ts";
import { keyOf, shortPathOf } from "../path.ts";
import type { MutationLimits, RequestLimits } from "./mutation-limits.ts";

/**
 * Validates a mutation before it is submitted, and raises a TTL that is too short. A rejected mutation has no
 * effect.
 * @throws RequestError if it is invalid or too large.
 */
export function checked(
  mutation: Mutation,
  limits: MutationLimits | undefined,
  agreed: RequestLimits,
): Mutation {
  switch (mutation.kind) {
    case "put":
    case "delete":
      checkBytes(mutation, agreed);
      return mutation;
    case "txn":
      checkTxnLimits(mutation, limits?.txnOperationsMax ?? agreed.txnOperationsMax, agreed);
      return mutation;
    case "grant":
      return checkedGrant(mutation, limits);
    case "revoke":
      return mutation;
  }
}

function checkPut({ key, value, sequential }: Put, valueBytesMax: number): void {
  if (value.length > valueBytesMax) {
    throw new RequestError(
      "TOO_LARGE",
      `the value is too large: ${value.length} bytes (limit ${valueBytesMax} bytes)`,
    );
  }
  // The key that the server generates must be a valid path, too.
  if (sequential) checkSequential(shortPathOf(key));
}

/**
 * Validates the path of a sequential key. The caller may not know that acquiring a lock creates one below the
 * lock's path.
 */
function checkSequential(path: string): void {
  const { pathBytesMax } = operationBounds;
  if (Buffer.byteLength(path) + 1 + SEQUENTIAL_DIGITS > pathBytesMax) {
    const taken = `${SEQUENTIAL_DIGITS + 1} are reserved for the suffix of a sequential key, which locks and queues also use`;
    throw new RequestError(
      "INVALID_ARGUMENT",
      `the path is too long: paths are limited to ${pathBytesMax} bytes, of which ${taken}`,
    );
  }
  keyOf(`${path}/${"0".repeat(SEQUENTIAL_DIGITS)}`);
}

/** @throws RequestError if the TTL is missing or too long. */
export function checkedGrant(grant: Grant, limits: MutationLimits = operationBounds): Grant {
  const { ttlMs, restored } = grant;
  const leaseTtlMaxMs = restored === undefined ? limits.leaseTtlMaxMs : bounds.etcdLeaseTtlMaxMs;
  if (restored !== undefined && restored.owner !== "") checkedName(restored.owner, "a user");
  if (!(ttlMs > 0 && ttlMs <= leaseTtlMaxMs)) {
    throw new RequestError(
      "INVALID_ARGUMENT",
      `a TTL must be between 1 and ${leaseTtlMaxMs} ms; got ${ttlMs}`,
    );
  }
  return ttlMs < operationBounds.leaseTtlMinMs ? { ...grant, ttlMs: operationBounds.leaseTtlMinMs } : grant;
}

/**
 * Returns the TTL of a put, raised to the minimum.
 * @throws RequestError if it is negative or too long.
 */
export function checkedPutTtl(ttlMs: number): number {
  const { putTtlMinMs, putTtlMaxMs } = operationBounds;
  if (ttlMs > 0 && ttlMs <= putTtlMaxMs) return Math.max(ttlMs, putTtlMinMs);
  throw new RequestError(
    "INVALID_ARGUMENT",
    `the TTL of a put must be between 1 and ${putTtlMaxMs} ms; got ${ttlMs}`,
  );
}

/** The most sequential puts below `key` that a transaction can apply. */
function sequentialPutsOf({ then, otherwise }: Txn, key: string): number {
  const countOf = (operations: Txn["then"]): number =>
    operations.reduce((count, each) => {
      if (each.kind === "txn") return count + sequentialPutsOf(each, key);
      return each.kind === "put" && each.sequential && each.key === key ? count + 1 : count;
    }, 0);
  return Math.max(countOf(then), countOf(otherwise));
}

function checkTxnLimits(txn: Txn, operationsMax: number, agreed: RequestLimits): void {
  const defect = checkTxn(txn, operationsMax);
  switch (defect?.kind) {
    case undefined:
      checkBytes(txn, agreed);
      return;
    case "tooManyOperations":
      throw new RequestError(
        "TOO_LARGE",
        `a transaction is limited to ${defect.operationsMax} operations, including nested ones`,
      );
    case "duplicateKey":
      throw new RequestError(
        "INVALID_ARGUMENT",
        sequentialPutsOf(txn, defect.key) > 1
          ? `a transaction takes only one sequential put below ${shortPathOf(defect.key)}, because the new key is named after the revision; so it can send one message for each queue and priority: combine the messages, or use several queues or priorities`
          : `a transaction must not change a key more than once, but this one can change ${shortPathOf(defect.key)} twice`,
      );
    case "tooDeep":
      throw new RequestError(
        "INVALID_ARGUMENT",
        `transactions are limited to ${defect.depthMax} levels of nesting, including the outermost`,
      );
  }
}

/**
 * Limits the bytes of keys and values in a request: they become one log entry, which is sent as one message.
 */
function checkBytes(operation: TxnOperation, { valueBytesMax, requestBytesMax }: RequestLimits): void {
  const bytes = bytesOf(operation, valueBytesMax);
  if (bytes > requestBytesMax) {
    throw new RequestError(
      "TOO_LARGE",
      `the request is too large: ${bytes} bytes of keys and values (limit ${requestBytesMax} bytes)`,
    );
  }
}

/** Returns an operation's size in bytes, and validates each put in it. */
function bytesOf(operation: TxnOperation, valueBytesMax: number): number {
  switch (operation.kind) {
    case "put":
      checkPut(operation, valueBytesMax);
      return operation.key.length + operation.value.length;
    case "delete":
    case "range":
      return operation.key.length + (operation.end?.length ?? 0);
    case "txn":
      return (
        sum(
          operation.compares,
          ({ key, end, target }) =>
            key.length + (end?.length ?? 0) + (target.kind === "value" ? target.value.length : 0),
        ) +
        sum(operation.then, (inner) => bytesOf(inner, valueBytesMax)) +
        sum(operation.otherwise, (inner) => bytesOf(inner, valueBytesMax))
      );
  }
}

function sum<T>(items: readonly T[], measure: (item: T) => number): number {
  return items.reduce((total, item) => total + measure(item), 0);
}

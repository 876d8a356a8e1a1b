import {
  type DeleteRangeCommand,
  type FenceCommand,
  LockKind,
  type LockRequest,
  type PutCommand,
  type RangeCommand,
  type Written,
} from "#proto";
import type { DeleteRange, Fence, LockMode, Put, Range } from "../state-machine/command.ts";
import type { Key } from "../state-machine/keys/key.ts";
import { leaseIdField, leaseIdOf } from "../state-machine/leases/lease-id.ts";
import { keyFromBytes, valueFromBytes } from "./bytes.ts";
import { UnknownFormat } from "./command-format.ts";

/**
 * Encodes a range end: empty for a single key, and a zero byte for an unbounded range.
 * @throws RangeError if the end is "\0". No key sorts before it, and it would be decoded as unbounded.
 */
export function endToWire(end: Key | undefined): string {
  if (end === "\0") throw new RangeError("a range cannot end at a single zero byte");
  return end === "" ? "\0" : (end ?? "");
}

/** Decodes a range end. */
export function endFromBytes(bytes: Uint8Array): Key | undefined {
  if (bytes.length === 0) return undefined;
  return bytes.length === 1 && bytes[0] === 0 ? "" : keyFromBytes(bytes);
}

export function fenceToMessage({ key, token, owner, others = [] }: Fence): Written<FenceCommand> {
  return {
    $typeName: "quorate.v1.FenceCommand",
    key,
    token,
    queued: owner !== "firstBelow",
    shared: owner === "anyQueued",
    countsEtcd: owner === "firstContender",
    others: others.map((other) => ({
      $typeName: "quorate.v1.OtherFenceCommand",
      key: other.key,
      token: other.token,
      shared: other.owner === "anyQueued",
    })),
  };
}

export function fenceFromMessage({ key, token, queued, shared, countsEtcd, others }: FenceCommand): Fence {
  const first = countsEtcd ? "firstContender" : "firstQueued";
  const owner = !queued ? "firstBelow" : shared ? "anyQueued" : first;
  const fence: Fence = { key: keyFromBytes(key), token: Number(token), owner };
  if (others.length === 0) return fence;
  return {
    ...fence,
    others: others.map((other) => ({
      key: keyFromBytes(other.key),
      token: Number(other.token),
      owner: other.shared ? "anyQueued" : "firstContender",
    })),
  };
}

/** The kinds of lock by their numbers on the wire and in the log. */
export const lockKinds: Readonly<Record<LockKind, LockMode["kind"]>> = {
  [LockKind.UNSPECIFIED]: "mutex",
  [LockKind.MUTEX]: "mutex",
  [LockKind.READ]: "read",
  [LockKind.WRITE]: "write",
  [LockKind.SEMAPHORE]: "semaphore",
};

const lockKindNumbers: Readonly<Record<LockMode["kind"], LockKind>> = {
  mutex: LockKind.MUTEX,
  read: LockKind.READ,
  write: LockKind.WRITE,
  semaphore: LockKind.SEMAPHORE,
};

function lockToMessage({ kind, permits, onlyIfFree }: NonNullable<Put["lock"]>): Written<LockRequest> {
  return { $typeName: "quorate.v1.LockRequest", kind: lockKindNumbers[kind], permits, onlyIfFree };
}

function lockFromMessage({ kind, permits, onlyIfFree }: LockRequest): Put["lock"] {
  const known = lockKinds[kind];
  if (known === undefined) throw new UnknownFormat(`a lock of kind ${kind}`);
  return { kind: known, permits: Number(permits), onlyIfFree };
}

export function putToMessage(put: Put): Written<PutCommand> {
  return {
    $typeName: "quorate.v1.PutCommand",
    key: put.key,
    value: put.value,
    leaseId: leaseIdField(put.lease),
    sequential: put.sequential,
    returnPrevious: put.returnPrevious,
    ignoreValue: put.ignoreValue,
    ignoreLease: put.ignoreLease,
    unlessEtcdQueued: put.unlessEtcdQueued === true,
    ttlMs: put.ttlMs ?? 0,
    lock: put.lock && lockToMessage(put.lock),
  };
}

export function putFromMessage(message: PutCommand): Put {
  return {
    kind: "put",
    key: keyFromBytes(message.key),
    value: valueFromBytes(message.value),
    lease: leaseIdOf(message.leaseId),
    sequential: message.sequential,
    returnPrevious: message.returnPrevious,
    ignoreValue: message.ignoreValue,
    ignoreLease: message.ignoreLease,
    unlessEtcdQueued: message.unlessEtcdQueued || undefined,
    ttlMs: message.ttlMs === 0n ? undefined : Number(message.ttlMs),
    lock: message.lock && lockFromMessage(message.lock),
  };
}

export function deleteToMessage(command: DeleteRange): Written<DeleteRangeCommand> {
  return {
    $typeName: "quorate.v1.DeleteRangeCommand",
    key: command.key,
    rangeEnd: endToWire(command.end),
    returnPrevious: command.returnPrevious,
    subtree: command.subtree,
  };
}

export function deleteFromMessage(message: DeleteRangeCommand): DeleteRange {
  return {
    kind: "delete",
    key: keyFromBytes(message.key),
    end: endFromBytes(message.rangeEnd),
    subtree: message.subtree,
    returnPrevious: message.returnPrevious,
  };
}

export function rangeToMessage(range: Range): Written<RangeCommand> {
  return {
    $typeName: "quorate.v1.RangeCommand",
    key: range.key,
    rangeEnd: endToWire(range.end),
    limit: range.limit,
    revision: range.revision,
    keysOnly: range.keysOnly,
    countOnly: range.countOnly,
    children: range.childrenOf !== undefined,
  };
}

export function rangeFromMessage(message: RangeCommand): Range {
  const end = endFromBytes(message.rangeEnd);
  return {
    kind: "range",
    key: keyFromBytes(message.key),
    end,
    limit: Number(message.limit),
    revision: Number(message.revision),
    keysOnly: message.keysOnly,
    countOnly: message.countOnly,
    // A range of children ends at "<directory>0". Replacing the final "0" with the preceding byte, "/", gives
    // the directory prefix.
    childrenOf: message.children && end !== undefined ? `${end.slice(0, -1)}/` : undefined,
  };
}

import type { ImportCommand } from "#proto";
import type { Import } from "../state-machine/command.ts";
import { leaseIdOf } from "../state-machine/leases/lease-id.ts";
import { keyFromBytes, keyToBytes, valueFromBytes, valueToBytes } from "./bytes.ts";

/** Converts an import to the message stored in the log. */
export function importToMessage({ revision, changes, leases }: Import): ImportCommand {
  return {
    $typeName: "quorate.v1.ImportCommand",
    revision: BigInt(revision),
    changes: changes.map(({ key, modRevision, entry }) => ({
      $typeName: "quorate.v1.ImportCommandChange",
      key: keyToBytes(key),
      modRevision: BigInt(modRevision),
      put: entry && {
        $typeName: "quorate.v1.ImportedPut",
        value: valueToBytes(entry.value),
        createRevision: BigInt(entry.createRevision),
        version: BigInt(entry.version),
        leaseId: BigInt(entry.lease),
        ...(entry.queued && { queued: true }),
      },
    })),
    leases: leases.map(({ id, ttlMs, remainingMs }) => ({
      $typeName: "quorate.v1.ImportedLease",
      leaseId: BigInt(id),
      ttlMs: BigInt(ttlMs),
      remainingMs: BigInt(remainingMs),
    })),
  };
}

/** The inverse of {@link importToMessage}. Values are copied. */
export function importFromMessage({ revision, changes, leases }: ImportCommand): Import {
  return {
    kind: "import",
    revision: Number(revision),
    changes: changes.map(({ key, modRevision, put }) => ({
      key: keyFromBytes(key),
      modRevision: Number(modRevision),
      entry: put && {
        value: valueFromBytes(put.value),
        createRevision: Number(put.createRevision),
        version: Number(put.version),
        lease: leaseIdOf(put.leaseId),
        ...(put.queued && { queued: true }),
      },
    })),
    leases: leases.map(({ leaseId, ttlMs, remainingMs }) => ({
      id: leaseIdOf(leaseId),
      ttlMs: Number(ttlMs),
      remainingMs: Number(remainingMs),
    })),
  };
}

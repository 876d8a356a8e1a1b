import type { ImportRequest } from "#proto";
import { keyOf } from "../../../operations/path.ts";
import { type Import, leaseIdOf } from "../../../state-machine/index.ts";
import { revision, safeInteger } from "../requests.ts";

/** @throws RequestError for an invalid path or number. */
export function toImport(request: ImportRequest): Import {
  return {
    kind: "import",
    revision: revision(request.revision),
    changes: request.changes.map(({ path, modRevision, put }) => ({
      key: keyOf(path),
      modRevision: revision(modRevision),
      entry: put && {
        value: put.value,
        createRevision: revision(put.createRevision),
        version: safeInteger(put.version, "a version"),
        lease: leaseIdOf(put.leaseId),
        ...(put.queued && { queued: true }),
      },
    })),
    leases: request.leases.map(({ leaseId, ttlMs, remainingMs }) => ({
      id: leaseIdOf(leaseId),
      ttlMs: safeInteger(ttlMs, "a TTL"),
      remainingMs: safeInteger(remainingMs, "the remaining time"),
    })),
  };
}

import { asWrite, type Import } from "../../state-machine/index.ts";
import { operationBounds } from "../bounds.ts";
import { RequestError } from "../errors.ts";
import { checked, checkedGrant } from "./mutation-bounds.ts";
import type { RequestLimits } from "./mutation-limits.ts";

/**
 * Checks a batch of an import against the size limits of ordinary writes, and raises TTLs that are too short.
 * @throws RequestError if it is invalid or too large.
 */
export function checkedImport(batch: Import, agreed: RequestLimits): Import {
  const { importItemsMax } = operationBounds;
  if (Math.max(batch.changes.length, batch.leases.length) > importItemsMax) {
    throw new RequestError(
      "TOO_LARGE",
      `an import batch is limited to ${importItemsMax} changes and ${importItemsMax} leases`,
    );
  }
  const writes = { kind: "txn", compares: [], then: batch.changes.map(asWrite), otherwise: [] } as const;
  checked(writes, { leaseTtlMaxMs: operationBounds.leaseTtlMaxMs, txnOperationsMax: importItemsMax }, agreed);
  const leases = batch.leases.map(({ id, ttlMs, remainingMs }) => {
    const restored = { remainingMs, owner: "" };
    const grant = checkedGrant({ kind: "grant", ttlMs, lease: id, session: false, restored });
    return { id, ttlMs: grant.ttlMs, remainingMs };
  });
  return { ...batch, leases };
}

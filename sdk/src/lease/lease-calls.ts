import type { Fence } from "#proto";
import { bounds } from "../bounds.ts";
import { type OperationRunner, unexpectedResponse } from "../calls/operation.ts";
import { InvalidArgument, LeaseNotFound } from "../errors/quorate-error.ts";
import { type LeaseId, wireLeaseId } from "../kv/lease-id.ts";
import type { MutationOptions } from "../kv/options.ts";
import { fenceOf, int64 } from "../kv/request.ts";
import type { SavedLease } from "./leases.ts";
import type { Renewer, RenewOptions } from "./renewer.ts";

/** The server's response to a lease grant. */
export interface Granted {
  readonly id: number;
  readonly ttlMs: number;
}

/**
 * Grants a lease, with an ID that the server generates unless `id` is given. Rejects with Fenced if the ownership
 * given as `fence` is not held.
 */
export async function grantLease(
  runner: OperationRunner,
  ttlMs: number,
  options: MutationOptions,
  id = 0,
): Promise<Granted> {
  if (!(ttlMs >= bounds.durationMinMs && ttlMs <= bounds.durationMaxMs)) {
    throw new InvalidArgument(
      `ttlMs: ${ttlMs} is not between ${bounds.durationMinMs} and ${bounds.durationMaxMs}`,
    );
  }
  const value = {
    $typeName: "quorate.v1.GrantRequest" as const,
    ttlMs: int64("ttlMs", Math.ceil(ttlMs)),
    leaseId: BigInt(id),
    ...fencePart(options),
  };
  return runner.run(
    { case: "grant", value },
    (response) => {
      if (response.case !== "grant") throw unexpectedResponse("grant", response);
      return { id: Number(response.value.leaseId), ttlMs: Number(response.value.ttlMs) };
    },
    options,
  );
}

/** Recreates a lease from a backup. */
export async function restoreLease(
  runner: OperationRunner,
  { id, ttlMs, remainingMs, user, endsWithKeys = false }: SavedLease,
  options: MutationOptions,
): Promise<void> {
  const value = {
    $typeName: "quorate.v1.GrantRequest" as const,
    ttlMs: int64("ttlMs", ttlMs),
    leaseId: leaseId(id),
    restored: {
      $typeName: "quorate.v1.RestoredLease" as const,
      remainingMs: int64("remainingMs", remainingMs),
      user,
      endsWithKeys,
    },
    ...fencePart(options),
  };
  await runner.run(
    { case: "grant", value },
    (response) => {
      if (response.case !== "grant") throw unexpectedResponse("grant", response);
    },
    options,
  );
}

/** Ends a lease. Rejects with LeaseNotFound when it does not exist, and with Fenced like `grantLease`. */
export async function revokeLease(
  runner: OperationRunner,
  id: LeaseId,
  options: MutationOptions,
): Promise<void> {
  const value = {
    $typeName: "quorate.v1.RevokeRequest" as const,
    leaseId: leaseId(id),
    ...fencePart(options),
  };
  await runner.run(
    { case: "revoke", value },
    (response) => {
      if (response.case !== "revoke") throw unexpectedResponse("revoke", response);
    },
    options,
  );
}

/**
 * Renews a lease and resolves with its TTL. Rejects with LeaseNotFound if it does not exist, and with
 * HistoryChanged if the history ID differs. Another user's lease fails with PermissionDenied, or with
 * LeaseNotFound if the renewal was batched with this client's own leases.
 */
export async function keepLeaseAlive(renewer: Renewer, id: LeaseId, options: RenewOptions): Promise<number> {
  leaseId(id);
  const { ttlMs, changed } = await renewer.renew(id, options);
  if (changed !== undefined) throw changed;
  if (ttlMs === 0)
    throw new LeaseNotFound(
      `lease ${id} does not exist: it expired, was revoked, was never granted, or belongs to another user`,
    );
  return ttlMs;
}

function fencePart({ fence }: MutationOptions): { readonly fence?: Fence } {
  const wire = fenceOf(fence);
  return wire === undefined ? {} : { fence: wire };
}

/** Converts a lease ID to its wire format. Throws InvalidArgument if it is invalid. */
export function leaseId(id: LeaseId): bigint {
  if (id === 0) throw new InvalidArgument("0 is not a valid lease ID");
  return wireLeaseId(id);
}

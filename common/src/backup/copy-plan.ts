// Decides what an import does with each key of an export.
import { KEY_TTL_MS_MAX } from "../key-ttl.js";
import { movesBackwards } from "../recipes/recipe-state.js";
import { decodeValue } from "../text-encoding.js";
import type { ExportedKey, ExportedMetadata } from "./exported-key.js";
import { type ClassifiedKey, mayBeProgress } from "./saved-state.js";

type LeaseId = ExportedMetadata["lease"];

/** The options that decide what an import writes. */
export interface PlanRules {
  /** Whether only keys that differ are written. */
  readonly changed: boolean;
  /** Whether leased keys are written as permanent keys. */
  readonly leased: boolean;
  /** Whether the user has asked for the state of recipes at this key. */
  readonly includesState: (key: string) => boolean;
}

/** A key in the cluster. */
export interface PresentKey {
  readonly value: Uint8Array;
  readonly lease: LeaseId;
  readonly exactLease?: LeaseId | undefined;
}

/** The cluster that the keys are imported into. */
export interface ImportTarget<Present extends PresentKey> {
  readonly historyId: string | undefined;
  get(key: string): Promise<Present | undefined>;
  /** The status of a lease; undefined if it has ended, or belongs to another user. */
  leaseStatus(lease: LeaseId): Promise<{ readonly session: boolean } | undefined>;
}

/** What ends a key; empty for a permanent one. */
export interface Lifetime {
  readonly lease?: LeaseId;
  readonly ttlMs?: number;
}

/** A key to write. */
export interface Write<Present> {
  readonly exported: ExportedKey;
  readonly fields: Lifetime;
  /** Its entry in the cluster. It is read only with `changed`, or if the write is guarded. */
  readonly present: Present | undefined;
  /** Whether the write is correct only while the entry stays as it was read. */
  readonly isGuarded: boolean;
}

/** Why a key is not written: its lease has ended, it is a recipe's state, or its number or time would go back. */
export type LeaveReason = "lease" | "recipe" | "progress";

/** What an import does with a key. */
export type Step<Present> =
  | ({ readonly kind: "write" } & Write<Present>)
  | { readonly kind: "leave"; readonly key: string; readonly reason: LeaveReason }
  | { readonly kind: "same" };

/** Returns the reason for which the file alone rules a key out, if there is one. */
export function reasonToLeave(
  { exported, isState }: ClassifiedKey,
  rules: PlanRules,
): LeaveReason | undefined {
  const { key, leased, origin, remainingMs } = exported;
  if (!leased) return isState && !rules.includesState(key) ? "recipe" : undefined;
  // A lock's entry never returns to its lease: its client has been told that it lost the lock.
  const canReturn = !isState && (origin?.history !== undefined || remainingMs !== undefined);
  return rules.leased || canReturn ? undefined : "lease";
}

/** Compares a key that {@link reasonToLeave} has let through with the cluster. */
export async function planKey<Present extends PresentKey>(
  target: ImportTarget<Present>,
  exported: ExportedKey,
  rules: PlanRules,
): Promise<Step<Present>> {
  const { key, value } = exported;
  const fields = rules.leased ? {} : await lifetimeOf(target, exported);
  if (fields === undefined) return { kind: "leave", key, reason: "lease" };
  const isGuarded = mayBeProgress(exported) && !rules.includesState(key);
  const present = rules.changed || isGuarded ? await target.get(key) : undefined;
  if (present !== undefined) {
    if (isGuarded && movesBackwards(decodeValue(present.value) ?? "", decodeValue(value) ?? ""))
      return { kind: "leave", key, reason: "progress" };
    if (rules.changed && areEqual(value, present.value) && hasLifetime(present, fields))
      return { kind: "same" };
  }
  return { kind: "write", exported, fields, present, isGuarded };
}

/** Whether a write makes a key permanent that has a TTL or a lease now. */
export function endsLease({ fields, present }: Write<PresentKey>): boolean {
  return (present?.lease ?? 0) !== 0 && fields.lease === undefined && fields.ttlMs === undefined;
}

/** The options that make a key end as it would have; undefined if it has ended, or its client recreates it. */
async function lifetimeOf(
  target: ImportTarget<PresentKey>,
  { leased, origin, remainingMs = 0 }: ExportedKey,
): Promise<Lifetime | undefined> {
  if (!leased) return {};
  if (origin?.history !== undefined) {
    const status = await target.leaseStatus(origin.lease);
    // In another cluster, the same ID names an unrelated lease.
    if (status?.session === false && origin.history === target.historyId) return { lease: origin.lease };
  }
  return remainingMs > 0 ? { ttlMs: Math.min(Math.ceil(remainingMs), KEY_TTL_MS_MAX) } : undefined;
}

function hasLifetime(present: PresentKey, { lease = 0, ttlMs }: Lifetime): boolean {
  return ttlMs !== undefined ? present.lease !== 0 : (present.exactLease ?? present.lease) === lease;
}

function areEqual(one: Uint8Array, other: Uint8Array): boolean {
  return one.length === other.length && one.every((byte, at) => byte === other[at]);
}

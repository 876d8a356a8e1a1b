// Decides what a key becomes when it is written again: by `import`, `rollback`, `cp`, `mv`, `backup restore` or
// the console. It keeps its lifetime, or is left out. It is made permanent only on request.
import { parseObject } from "../json.ts";
import { KEY_TTL_MS_MAX, KEY_TTL_MS_MIN } from "../key-ttl.ts";
import { idsRecordPath, isIdsRecord, parseCounter } from "../recipes/recipe-state.ts";
import { decodeValue } from "../text-encoding.ts";
import { type ExportedKey, type ExportedMetadata, exportedKeyOf } from "./exported-key.ts";
import { type ClassifiedKey, classifyKey } from "./saved-state.ts";

type LeaseId = ExportedMetadata["lease"];

/** Remaining times that differ by less than this share, and these milliseconds, count as equal. */
const SAME_TIME_SHARE = 0.05;
const SAME_TIME_MS_MAX = 60_000;

/** The options that decide what is written. */
export interface CopyRules {
  /** Whether only keys that differ are written. */
  readonly changed?: boolean;
  /** Whether leased keys are written as permanent keys. */
  readonly leased?: boolean;
  /** Whether the user has asked for the state of recipes at this key. */
  readonly includesState: (key: string) => boolean;
  /** Whether a leased version joins the lease that its key has now, even if that is a session. */
  readonly joinsPresentLease?: boolean;
  /** The leases that are restored together with their keys. */
  readonly restoredLeases?: ReadonlySet<LeaseId>;
}

/** The rules for keys that the user has named, in order to copy or move them. */
export const transferRules: CopyRules = { includesState: () => true };

/** The rules for one key that returns to an earlier version. */
export const rollbackRules: CopyRules = { ...transferRules, joinsPresentLease: true };

/** A key in the cluster. */
export interface PresentKey {
  readonly value: Uint8Array;
  readonly lease: LeaseId;
  readonly exactLease?: LeaseId | undefined;
  readonly ttlMs?: number | undefined;
  readonly remainingMs?: number | undefined;
}

/** The cluster that the keys are written to. */
export interface CopyTarget<Present extends PresentKey> {
  readonly historyId: string | undefined;
  get(key: string): Promise<Present | undefined>;
  /** Whether a key exists; false if the user may not know, or no key can have that path. */
  has(key: string): Promise<boolean>;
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
  /** Its entry in the cluster. It is read only with `changed`, or if the write depends on that. */
  readonly present: Present | undefined;
  /** Whether the write is correct only while the entry stays as it was read. */
  readonly isGuarded: boolean;
}

/** Why a key is not written: its lease or TTL has ended or is its client's, or it is a recipe's state. */
export type LeaveReason = "lease" | "recipe";

/** What is done with a key. */
export type Step<Present> =
  | ({ readonly kind: "write" } & Write<Present>)
  | { readonly kind: "leave"; readonly key: string; readonly reason: LeaveReason }
  | { readonly kind: "same" };

/** Returns the reason for which a key is left out of any cluster, if there is one. */
export function reasonToLeave({ exported, role }: ClassifiedKey, rules: CopyRules): LeaveReason | undefined {
  const { key, leased, origin, remainingMs } = exported;
  if (!leased) return role === "state" && !rules.includesState(key) ? "recipe" : undefined;
  if (rules.leased || rules.joinsPresentLease || rules.restoredLeases?.has(origin?.lease ?? 0))
    return undefined;
  // A lock's entry never returns to its lease: its client has been told that it lost the lock.
  const canReturn = role !== "state" && (origin?.history !== undefined || remainingMs !== undefined);
  return canReturn ? undefined : "lease";
}

/** Decides what becomes of a key. `exported.key` is the path to write. */
export async function planKey<Present extends PresentKey>(
  target: CopyTarget<Present>,
  classified: ClassifiedKey,
  rules: CopyRules,
): Promise<Step<Present>> {
  const { exported, role } = classified;
  const { key, value, leased, origin } = exported;
  const reason = reasonToLeave(classified, rules);
  if (reason !== undefined) return { kind: "leave", key, reason };
  // The cluster may have marked a counter since it was exported.
  const mayBeCounter =
    role === "counter" || (!leased && numberIn(value) > 0 && (rules.changed || origin !== undefined));
  const isGuarded = mayBeCounter && !rules.includesState(key);
  const isRead = rules.changed || isGuarded || (leased && origin?.history !== undefined);
  const present = isRead ? await target.get(key) : undefined;
  if (isGuarded && isIdsRecord(key)) {
    if (present !== undefined) return { kind: "same" };
    return {
      kind: "write",
      exported: { ...exported, value: withForeignHistory(value) },
      fields: {},
      present,
      isGuarded,
    };
  }
  if (isGuarded && present !== undefined && numberIn(value) < numberIn(present.value)) {
    if (role === "counter" || (await target.has(idsRecordPath(key))))
      return { kind: "leave", key, reason: "recipe" };
  }
  const fields = leased && !rules.leased ? await lifetimeOf(target, classified, present, rules) : {};
  if (fields === undefined) return { kind: "leave", key, reason: "lease" };
  const isSame = rules.changed && present && areEqual(value, present.value) && hasLifetime(present, fields);
  return isSame ? { kind: "same" } : { kind: "write", exported, fields, present, isGuarded };
}

/** Returns what ends a copy at `path` of an entry of the same cluster; undefined if it must be left out. */
export async function lifetimeOfCopy(
  target: CopyTarget<PresentKey>,
  entry: Parameters<typeof exportedKeyOf>[0],
  rules: CopyRules,
  path = entry.path,
): Promise<Lifetime | undefined> {
  const { exported, role } = classifyKey(exportedKeyOf(entry, target.historyId));
  const step = await planKey(target, { exported: { ...exported, key: path }, role }, rules);
  return step.kind === "write" ? step.fields : undefined;
}

/** Whether a write makes a key permanent that has a TTL or a lease now. */
export function endsLease({ fields, present }: Write<PresentKey>): boolean {
  return leaseOf(present) !== 0 && fields.lease === undefined && fields.ttlMs === undefined;
}

/** More numbers may have been issued since the export. `ids` skips them if its record is from another history. */
function withForeignHistory(record: Uint8Array): Uint8Array {
  return new TextEncoder().encode(
    JSON.stringify({ ...parseObject(decodeValue(record) ?? ""), history: "imported" }),
  );
}

function numberIn(value: Uint8Array): number {
  return parseCounter(decodeValue(value.subarray(0, 32)) ?? "") ?? 0;
}

/** The options that make a key end as it would have; undefined if it has ended, or its client recreates it. */
async function lifetimeOf(
  target: CopyTarget<PresentKey>,
  { exported: { origin, remainingMs }, role }: ClassifiedKey,
  present: PresentKey | undefined,
  rules: CopyRules,
): Promise<Lifetime | undefined> {
  const lease = origin?.lease ?? 0;
  if (rules.restoredLeases?.has(lease)) return { lease };
  // In another cluster, the same ID names an unrelated lease.
  const isLocal = origin?.history !== undefined && origin.history === target.historyId;
  if (remainingMs !== undefined) {
    // The key's own lease also knows the time that has passed since the key was read.
    if (isLocal && leaseOf(present) === lease) return { lease };
    const ttlMs = Math.min(Math.max(Math.ceil(remainingMs), KEY_TTL_MS_MIN), KEY_TTL_MS_MAX);
    return remainingMs > 0 ? { ttlMs } : undefined;
  }
  if (rules.joinsPresentLease && leaseOf(present) !== 0 && present?.ttlMs === undefined) {
    return { lease: leaseOf(present) };
  }
  const canReturn = isLocal && role !== "state" && (await target.leaseStatus(lease))?.session === false;
  return canReturn ? { lease } : undefined;
}

function leaseOf(present: PresentKey | undefined): LeaseId {
  return present?.exactLease ?? present?.lease ?? 0;
}

/** Whether a key has this lease, or about this much time left. */
export function hasLifetime(present: PresentKey, { lease = 0, ttlMs }: Lifetime): boolean {
  if (ttlMs === undefined) return leaseOf(present) === lease;
  const leftMs = present.remainingMs ?? present.ttlMs ?? 0;
  return Math.abs(leftMs - ttlMs) < Math.min(SAME_TIME_SHARE * ttlMs, SAME_TIME_MS_MAX);
}

function areEqual(one: Uint8Array, other: Uint8Array): boolean {
  return one.length === other.length && one.every((byte, at) => byte === other[at]);
}

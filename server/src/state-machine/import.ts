import { isAuthKey } from "./auth/auth-records.ts";
import type { DeleteRange, Import, ImportedChange, Put } from "./command.ts";
import { shownKey } from "./keys/key.ts";
import type { Mvcc } from "./keys/mvcc.ts";
import type { LeaseTable } from "./leases/lease.ts";
import { RAISED_REVISION_MAX } from "./limits.ts";
import { reject } from "./results/rejection.ts";
import type { ErrorResult } from "./results/result.ts";
import type { SpaceGuard } from "./space/space-guard.ts";
import type { StepBudget } from "./step-budget.ts";
import type { Steps } from "./steps.ts";
import type { Writer } from "./writer.ts";

/** The state tables that an import modifies. */
export interface ImportTables {
  readonly mvcc: Mvcc;
  readonly leases: LeaseTable;
  readonly writer: Writer;
  readonly spaceGuard: SpaceGuard;
}

/**
 * Writes keys and leases of another store under their own revisions, versions and ids. `index` is that of the
 * log entry. Returns why nothing was written, or undefined.
 *
 * Invariants:
 * 1. Only an administrator imports (`Auth`), and only from cluster version 13 on (`formatOf`).
 * 2. Revisions never fall. The batch takes place at a revision above the store's and at or above all of its
 *    own, so later revisions and fencing tokens are higher than imported ones, and a delayed duplicate of a
 *    batch is rejected. The revisions of an existing key only rise.
 * 3. Imported changes are never history. The store is raised past the batch and compacted there, so every
 *    read and every watch from before it fails with COMPACTED instead of missing a change, and revisions
 *    still rise with the number of a change wherever history can be read.
 * 4. A batch is applied entirely or not at all.
 */
export function* applyImport(
  tables: ImportTables,
  { revision, changes, leases }: Import,
  index: number,
  budget: StepBudget,
): Steps<ErrorResult | undefined> {
  const { mvcc, writer } = tables;
  if (revision >= RAISED_REVISION_MAX) {
    return reject("INVALID_ARGUMENT", `the revision must be below ${RAISED_REVISION_MAX}`);
  }
  if (revision <= mvcc.revision) {
    return reject("COMPACTED", `the store is already past revision ${revision}`, mvcc.revision);
  }
  const keys = new Set<string>();
  const granted = new Set(leases.map(({ id }) => id));
  for (const change of changes) {
    const { key, entry } = change;
    const defect = keys.has(key) ? "it is in the batch twice" : defectOf(change, revision, mvcc);
    if (defect !== undefined) return reject("INVALID_ARGUMENT", `cannot import ${shownKey(key)}: ${defect}`);
    keys.add(key);
    const lease = entry?.lease ?? 0;
    if (lease !== 0 && !granted.has(lease) && tables.leases.get(lease) === undefined) {
      return reject("LEASE_NOT_FOUND", `cannot import ${shownKey(key)}: lease ${lease} does not exist`);
    }
  }
  const rejection =
    tables.leases.checkImport(leases) ??
    (yield* tables.spaceGuard.checkAll(changes.map(asWrite), false, budget));
  if (rejection !== undefined) return rejection;

  for (const lease of leases) tables.leases.import(lease, index);
  mvcc.beginImport(revision);
  for (const change of changes) {
    if (budget.yieldsBefore(1)) yield;
    writer.import(change);
  }
  yield* mvcc.raiseTo(revision + 1, budget);
  return undefined;
}

function defectOf(
  { key, modRevision, entry }: ImportedChange,
  revision: number,
  mvcc: Mvcc,
): string | undefined {
  if (isAuthKey(key)) return "the key is reserved";
  if (modRevision < 1 || modRevision > revision) return `its mod revision must be from 1 to ${revision}`;
  if (entry !== undefined && (entry.createRevision < 1 || entry.createRevision > modRevision)) {
    return `its create revision must be from 1 to ${modRevision}`;
  }
  if (entry !== undefined && entry.version < 1) return "its version must be at least 1";
  const current = mvcc.get(key);
  if (current === undefined) return undefined;
  const isOlder =
    modRevision < current.modRevision ||
    (entry !== undefined && entry.createRevision < current.createRevision);
  return isOlder ? `the store has a newer version of it, from revision ${current.modRevision}` : undefined;
}

/** Converts an imported change to the equivalent put or delete, for quota and space checks. */
export function asWrite({ key, entry }: ImportedChange): Put | DeleteRange {
  if (entry === undefined)
    return { kind: "delete", key, end: undefined, subtree: false, returnPrevious: false };
  const flags = { sequential: false, returnPrevious: false, ignoreValue: false, ignoreLease: false };
  return { kind: "put", key, value: entry.value, lease: entry.lease, ...flags };
}

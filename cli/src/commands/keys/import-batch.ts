import { movesBackwards } from "@quorate/common/recipes/recipe-state";
import { decodeValue } from "@quorate/common/text-encoding";
import type { Entry, MutationOptions, PutOptions, Quorate } from "@quorate/sdk";
import { KEY_TTL_MS_MAX } from "../../arguments/duration.js";
import { CommandFailure } from "../../errors/command-failure.js";
import { exitCode } from "../../errors/exit-code.js";
import { hasCode } from "../../errors/has-code.js";
import { valueLine } from "../../output/entry.js";
import type { ExportedKey } from "./exported-key.js";
import type { Reason } from "./left-alone.js";
import { readableLease } from "./readable-lease.js";
import { mayBeProgress } from "./saved-state.js";

/** How often a batch is planned, if its counters change or its leases end before it is written. */
const ATTEMPTS_MAX = 20;

/** The options of `quorate import` that decide what is written. */
export interface ImportRules {
  readonly changed: boolean;
  readonly dryRun: boolean;
  /** Whether leased keys are written as permanent keys. */
  readonly leased: boolean;
  /** Whether the user has asked for the state of recipes at this key. */
  readonly includesState: (key: string) => boolean;
  readonly fenced: MutationOptions;
}

/** What ends a key; empty for a permanent one. */
type Lifetime = Pick<PutOptions, "lease" | "ttlMs">;

/** A key to write. */
export interface Write {
  readonly exported: ExportedKey;
  readonly fields: Lifetime;
  /** Its entry in the cluster. It is read only with `changed`, or if the write is guarded. */
  readonly present: Entry | undefined;
  /** Whether the write is correct only while the entry stays as it was read. */
  readonly isGuarded: boolean;
}

type Step =
  | ({ readonly kind: "write" } & Write)
  | { readonly kind: "leave"; readonly key: string; readonly reason: Reason }
  | { readonly kind: "same" };

/** Writes a batch in one transaction, unless it is a dry run, and returns what was done with each key. */
export async function importBatch(
  client: Quorate,
  batch: readonly ExportedKey[],
  rules: ImportRules,
): Promise<readonly Step[]> {
  for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt += 1) {
    const steps = await Promise.all(batch.map((exported) => plan(client, exported, rules)));
    const writes = steps.filter((step) => step.kind === "write");
    if (rules.dryRun || writes.length === 0 || (await apply(client, writes, rules.fenced))) return steps;
  }
  throw new CommandFailure(
    exitCode.failed,
    `import: keys from ${batch[0]?.key} on keep changing; stop the applications that write them, and try again`,
  );
}

async function plan(client: Quorate, exported: ExportedKey, rules: ImportRules): Promise<Step> {
  const { key, value } = exported;
  const fields = rules.leased ? {} : await lifetimeOf(client, exported);
  if (fields === undefined) return { kind: "leave", key, reason: "lease" };
  const isGuarded = mayBeProgress(exported) && !rules.includesState(key);
  const present = rules.changed || isGuarded ? await client.get(key) : undefined;
  if (present !== undefined) {
    if (isGuarded && movesBackwards(present.text(), decodeValue(value) ?? ""))
      return { kind: "leave", key, reason: "progress" };
    if (rules.changed && Buffer.compare(value, present.value) === 0 && hasLifetime(present, fields))
      return { kind: "same" };
  }
  return { kind: "write", exported, fields, present, isGuarded };
}

/** The options that make a key end as it would have; undefined if it has ended, or its client recreates it. */
async function lifetimeOf(client: Quorate, exported: ExportedKey): Promise<Lifetime | undefined> {
  const { leased, origin, remainingMs = 0 } = exported;
  if (!leased) return {};
  if (origin?.history !== undefined) {
    const status = await readableLease(client, origin.lease);
    // In another cluster, the same ID names an unrelated lease.
    if (status?.session === false && origin.history === client.historyId) return { lease: origin.lease };
  }
  return remainingMs > 0 ? { ttlMs: Math.min(Math.ceil(remainingMs), KEY_TTL_MS_MAX) } : undefined;
}

function hasLifetime(present: Entry, { lease = 0, ttlMs }: Lifetime): boolean {
  return ttlMs !== undefined ? present.lease !== 0 : (present.exactLease ?? present.lease) === lease;
}

/** Returns false if nothing was written because the plan is out of date. */
async function apply(client: Quorate, writes: readonly Write[], fenced: MutationOptions): Promise<boolean> {
  const { compare, op } = await import("@quorate/sdk");
  const compares = writes
    .filter(({ isGuarded }) => isGuarded)
    .map(({ exported, present }) => compare.modRevision(exported.key).equals(present?.modRevision ?? 0));
  const then = writes.map(({ exported: { key, value }, fields }) => op.put(key, value, fields));
  try {
    return (await client.txn({ compares, then }, fenced)).succeeded;
  } catch (error) {
    if (hasCode(error, "LEASE_NOT_FOUND")) return false;
    throw error;
  }
}

/** Formats a write as the old and the new value. */
export function writeLine({ exported: { key, value }, present }: Write): string {
  return present === undefined
    ? `+ ${key}: ${valueLine(value)}\n`
    : `~ ${key}: ${valueLine(present.value)} -> ${valueLine(value)}\n`;
}

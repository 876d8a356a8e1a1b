import { type ImportTarget, type PlanRules, planKey, type Step } from "@quorate/common/backup/import-plan";
import { compare, type Entry, type MutationOptions, op, type Quorate, type TxnCompare } from "@quorate/sdk";
import { CommandFailure } from "../../errors/command-failure.js";
import { exitCode } from "../../errors/exit-code.js";
import { hasCode } from "../../errors/has-code.js";
import type { ExportedKey } from "./exported-key.js";
import { readableLease } from "./readable-lease.js";

/** How often a batch is planned, if its counters change or its leases end before it is written. */
const ATTEMPTS_MAX = 20;

/** The options of `quorate import` that decide what is written. */
export interface ImportRules extends PlanRules {
  readonly dryRun: boolean;
  readonly fenced: MutationOptions;
}

/** What was done with each key of a batch. */
export interface ImportedBatch {
  readonly steps: readonly Step<Entry>[];
  /** The revision of its writes; undefined if nothing was written. */
  readonly revision: number | undefined;
}

/** Writes a batch in one transaction, unless it is a dry run. */
export async function importBatch(
  client: Quorate,
  batch: readonly ExportedKey[],
  rules: ImportRules,
): Promise<ImportedBatch> {
  for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt += 1) {
    const imported = await applySteps(client, await planBatch(client, batch, rules), rules);
    if (imported !== undefined) return imported;
  }
  throw new CommandFailure(
    exitCode.failed,
    `import: keys from ${batch[0]?.key} on keep changing; stop the applications that write them, and try again`,
  );
}

/** Decides what to do with each key. */
export function planBatch(
  client: Quorate,
  batch: readonly ExportedKey[],
  rules: ImportRules,
): Promise<Step<Entry>[]> {
  const target: ImportTarget<Entry> = {
    get historyId() {
      return client.historyId;
    },
    get: (key) => client.get(key),
    leaseStatus: (lease) => readableLease(client, lease),
  };
  return Promise.all(batch.map((exported) => planKey(target, exported, rules)));
}

/** Carries out a plan. Writes nothing and returns undefined if it is out of date, or a condition is false. */
export async function applySteps(
  client: Quorate,
  steps: readonly Step<Entry>[],
  { dryRun, fenced }: ImportRules,
  conditions: readonly TxnCompare[] = [],
): Promise<ImportedBatch | undefined> {
  const writes = steps.filter((step) => step.kind === "write");
  if (dryRun || writes.length === 0) return { steps, revision: undefined };
  const guards = writes
    .filter(({ isGuarded }) => isGuarded)
    .map(({ exported, present }) => compare.modRevision(exported.key).equals(present?.modRevision ?? 0));
  const then = writes.map(({ exported: { key, value }, fields }) => op.put(key, value, fields));
  try {
    const { succeeded, revision } = await client.txn({ compares: [...conditions, ...guards], then }, fenced);
    return succeeded ? { steps, revision } : undefined;
  } catch (error) {
    if (hasCode(error, "LEASE_NOT_FOUND")) return undefined;
    throw error;
  }
}

import { type CopyRules, planKey, type Step, type Write } from "#common/backup/copy-plan";
import type { ClassifiedKey } from "#common/backup/saved-state";
import type { Entry, MutationOptions, Quorate } from "#sdk";
import { CommandFailure } from "../../errors/command-failure.ts";
import { exitCode } from "../../errors/exit-code.ts";
import { hasCode } from "../../errors/has-code.ts";
import { valueLine } from "../../output/entry.ts";
import { copyTarget } from "./copy-target.ts";

/** How often a batch is planned, if its counters change or its leases end before it is written. */
const ATTEMPTS_MAX = 20;

/** The options of `quorate import` that decide what is written. */
export interface ImportRules extends CopyRules {
  readonly dryRun: boolean;
  readonly fenced: MutationOptions;
}

/** Writes a batch in one transaction, unless it is a dry run, and returns what was done with each key. */
export async function importBatch(
  client: Quorate,
  batch: readonly ClassifiedKey[],
  rules: ImportRules,
): Promise<readonly Step<Entry>[]> {
  const target = copyTarget(client);
  for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt += 1) {
    const steps = await Promise.all(batch.map((key) => planKey(target, key, rules)));
    const writes = steps.filter((step) => step.kind === "write");
    if (rules.dryRun || writes.length === 0 || (await apply(client, writes, rules.fenced))) return steps;
  }
  throw new CommandFailure(
    exitCode.failed,
    `import: keys from ${batch[0]?.exported.key} on keep changing; stop the applications that write them, and try again`,
  );
}

/** Returns false if nothing was written because the plan is out of date. */
async function apply(
  client: Quorate,
  writes: readonly Write<Entry>[],
  fenced: MutationOptions,
): Promise<boolean> {
  const { compare, op } = await import("#sdk");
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
export function writeLine({ exported: { key, value }, present }: Write<Entry>): string {
  return present === undefined
    ? `+ ${key}: ${valueLine(value)}\n`
    : `~ ${key}: ${valueLine(present.value)} -> ${valueLine(value)}\n`;
}

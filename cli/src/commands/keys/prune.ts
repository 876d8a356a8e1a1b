import { type ExportedKey, exportedKeyOf } from "#common/backup/exported-key";
import { type ClassifiedKey, classifyKeys } from "#common/backup/saved-state";
import type { Quorate } from "#sdk";
import type { CommandContext } from "../../command.ts";
import { CommandFailure } from "../../errors/command-failure.ts";
import { exitCode } from "../../errors/exit-code.ts";
import { valueLine } from "../../output/entry.ts";
import { splitIntoBatches } from "./batches.ts";
import { readableLease } from "./copy-target.ts";
import { subtreeOf } from "./foreign-names.ts";
import type { ImportRules } from "./import-batch.ts";
import type { LeftAlone, Reason } from "./left-alone.ts";

/** The maximum number of key names held in memory: about 200 MB. */
const SAVED_KEYS_MAX = 1_000_000;

/** Deletes the keys of a subtree that an export lacks. */
export class Pruning {
  readonly #root: string;
  readonly #isWithin: (key: string) => boolean;
  readonly #saved = new Set<string>();

  constructor(root: string) {
    this.#root = root;
    this.#isWithin = subtreeOf(root);
  }

  /** Records a key of the export. */
  keep(key: string): void {
    if (this.#isWithin(key)) this.#saved.add(key);
    if (this.#saved.size > SAVED_KEYS_MAX) {
      const message = `import: --prune supports up to ${SAVED_KEYS_MAX} keys at a time: restore the subtree in parts`;
      throw new CommandFailure(exitCode.usage, message);
    }
  }

  /** Deletes the other keys, or prints them in a dry run, and returns their number. */
  async run(client: Quorate, rules: ImportRules, left: LeftAlone, context: CommandContext): Promise<number> {
    if (this.#saved.size === 0) {
      const message = `import: the file has no key at or below ${this.#root}, so nothing was deleted; check the path`;
      throw new CommandFailure(exitCode.failed, message);
    }
    const { op } = await import("#sdk");
    let deleted = 0;
    for await (const batch of splitIntoBatches(this.#surplus(client, left))) {
      if (!rules.dryRun) await client.txn({ then: batch.map(({ key }) => op.delete(key)) }, rules.fenced);
      else if (!context.output.structured) {
        context.terminal.out(batch.map(({ key, value }) => `- ${key}: ${valueLine(value)}\n`).join(""));
        await context.terminal.ready();
      }
      deleted += batch.length;
    }
    return deleted;
  }

  async *#surplus(client: Quorate, left: LeftAlone): AsyncGenerator<ExportedKey> {
    for await (const classified of classifyKeys(generateKeys(client, this.#root))) {
      const { exported } = classified;
      if (this.#saved.has(exported.key)) continue;
      const reason = await reasonToKeep(client, classified);
      if (reason === undefined) yield exported;
      else left.add(reason, exported.key);
    }
  }
}

async function* generateKeys(client: Quorate, root: string): AsyncGenerator<ExportedKey> {
  for await (const entry of client.walk(root)) yield exportedKeyOf(entry, undefined);
}

/** Why a key that the export lacks is not deleted; undefined if it is. */
async function reasonToKeep(client: Quorate, { exported, role }: ClassifiedKey): Promise<Reason | undefined> {
  const { leased, origin, remainingMs } = exported;
  if (!leased) return role === "data" ? undefined : "newerState";
  if (remainingMs !== undefined) return undefined;
  const isPlain = role === "data" && (await readableLease(client, origin?.lease ?? 0))?.session === false;
  return isPlain ? undefined : "client";
}

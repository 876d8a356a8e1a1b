import { isRecipeState, progressOf } from "@quorate/common/recipes/recipe-state";
import type { Entry, Quorate } from "@quorate/sdk";
import type { CommandContext } from "../../command.js";
import { CommandFailure } from "../../errors/command-failure.js";
import { exitCode } from "../../errors/exit-code.js";
import { valueLine } from "../../output/entry.js";
import { splitIntoBatches } from "./batches.js";
import { subtreeOf } from "./foreign-names.js";
import type { ImportRules } from "./import-batch.js";
import type { LeftAlone, Reason } from "./left-alone.js";
import { readableLease } from "./readable-lease.js";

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
    const { op } = await import("@quorate/sdk");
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

  async *#surplus(
    client: Quorate,
    left: LeftAlone,
  ): AsyncGenerator<{ readonly key: string; readonly value: Uint8Array }> {
    for await (const entry of client.walk(this.#root)) {
      const { path: key, value } = entry;
      if (this.#saved.has(key)) continue;
      const reason = await reasonToKeep(client, entry);
      if (reason === undefined) yield { key, value };
      else left.add(reason, key);
    }
  }
}

/** Why a key that the export lacks is not deleted; undefined if it is. */
async function reasonToKeep(client: Quorate, entry: Entry): Promise<Reason | undefined> {
  const { lease, ttlMs } = entry;
  if (lease !== 0 && ttlMs === undefined) {
    const isPlain = !isRecipeState(entry, "") && (await readableLease(client, lease))?.session === false;
    return isPlain ? undefined : "client";
  }
  if (ttlMs !== undefined) return undefined;
  const text = entry.text();
  if (isRecipeState(entry, text)) return "newerState";
  return progressOf(text) === undefined ? undefined : "newerProgress";
}

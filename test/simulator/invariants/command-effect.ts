import type { Applied, Change, Command, Result } from "../../../server/src/state-machine/index.ts";
import { revisionOf } from "./same.ts";
import { violated } from "./violation.ts";

/** The effect of one command in an entry. */
export interface CommandEffect {
  readonly command: Command;
  readonly result: Result;
  /** The command's changes, which all have the same revision. */
  readonly changes: readonly Change[];
}

/**
 * Returns the new revision if the command raised the store's revision without changing a key, and 0
 * otherwise.
 */
export function raisedBy({ body }: Command, result: Result): number {
  return body.kind === "raise" && result.kind !== "error" ? body.revision : 0;
}

/**
 * Splits the outcome of an entry by command. A command that changes keys raises the revision by exactly one,
 * and returns that revision. A change whose revision is in no result violates LIN: its command reported
 * having no effect.
 */
export function effectsOf(
  commands: readonly Command[],
  { results, changes }: Applied,
  revisionBefore: number,
): CommandEffect[] {
  const effects: CommandEffect[] = [];
  let revision = revisionBefore;
  let next = 0;
  for (const [position, command] of commands.entries()) {
    const result = results[position];
    if (result === undefined) violated("LIN", `command ${position} of ${commands.length} has no result`);
    const first = next;
    if (revisionOf(result) === revision + 1 && changes[next]?.revision === revision + 1) {
      revision += 1;
      while (changes[next]?.revision === revision) next += 1;
    }
    revision = Math.max(revision, raisedBy(command, result));
    effects.push({ command, result, changes: changes.slice(first, next) });
  }
  const unclaimed = changes[next];
  if (unclaimed !== undefined) {
    violated(
      "LIN",
      `no result accounts for the change of ${unclaimed.key} at revision ${unclaimed.revision}`,
      {
        key: unclaimed.key,
        revision: unclaimed.revision,
        results,
      },
    );
  }
  return effects;
}

import { decodeValue } from "@quorate/common/text-encoding";
import { revisionAtTime, type TimelineMark, timeOfRevision } from "@quorate/common/timeline";
import type { Entry, Quorate, WatchEvent } from "@quorate/sdk";
import { isSelected } from "../../arguments/prefix.js";
import type { CommandContext } from "../../command.js";
import { CommandFailure } from "../../errors/command-failure.js";
import { exitCode } from "../../errors/exit-code.js";
import { entryJson, userJson, valueJson, valueLine, valueOnScreen } from "../../output/entry.js";
import { historyJson } from "../../output/json.js";
import { type RevisionRange, readPastChanges } from "./subtree-history.js";

/** A hint appended when a single key has no changes, since the user may have meant its subtree. */
export const RECURSIVE_HINT = "; add --recursive to include the keys below it";

/** Which changes to print, and how. */
export interface ChangeQuery extends RevisionRange {
  readonly path: string;
  readonly recursive: boolean;
  readonly diff: boolean;
  /** Milliseconds since 1970. */
  readonly sinceMs: number | undefined;
  readonly limit: number;
}

/** Prints changes with their times and authors. @throws CommandFailure if there are none. */
export async function printChanges(
  client: Quorate,
  query: ChangeQuery,
  context: CommandContext,
): Promise<void> {
  const { path, sinceMs } = query;
  const marks = await client.timeline();
  const fromRevision =
    sinceMs === undefined ? query.fromRevision : await firstSince(client, marks, sinceMs, context);
  const { patchBetween } = await import("./patch.js");
  const list = context.output.list("versions");
  let printed = 0;
  for await (const change of readPastChanges(client, path, {
    ...query,
    fromRevision,
    timeoutMs: context.options.timeoutMs,
  })) {
    if (!isSelected(context.prefix, change.path)) continue;
    const timeMs = timeOfRevision(marks, change.revision);
    const time = timeMs === undefined ? null : new Date(timeMs).toISOString();
    const { revision, kind, path: key, entry, previous } = change;
    const fields = [revision, time ?? "-", kind, key, change.user || "-"];
    const patch = (): string => patchBetween([key, key], comparable(previous), comparable(entry));
    await list.add(
      () => ({ ...changeJson(change), time, ...historyJson(client.historyId) }),
      () =>
        query.diff
          ? `${fields.join("\t")}\n${patch()}`
          : `${[...fields, ...(entry === undefined ? [] : [valueLine(entry.value)])].join("\t")}\n`,
    );
    printed += 1;
    if (printed >= query.limit) break;
  }
  list.end();
  if (printed > 0) return;
  const hint = query.recursive ? "" : RECURSIVE_HINT;
  throw new CommandFailure(exitCode.failed, `${path}: no change in that range${hint}`);
}

/** Finds the first revision after the `--since` time. Warns if it can only be approximated. */
async function firstSince(
  client: Quorate,
  marks: readonly TimelineMark[],
  sinceMs: number,
  { terminal }: CommandContext,
): Promise<number> {
  const { revision, isExact } = revisionAtTime(marks, sinceMs);
  const { compactedRevision } = await client.status();
  if (!isExact) {
    terminal.error('quorate: the node was not running at that time: changes with the time "-" may be older');
  }
  if (compactedRevision > revision) {
    terminal.error(
      `quorate: changes up to revision ${compactedRevision} have been compacted, and are missing`,
    );
  }
  return Math.max(revision, compactedRevision) + 1;
}

function changeJson({ kind, revision, path, entry, previous, user }: WatchEvent): object {
  const what = entry === undefined ? { key: path, ...userJson(user) } : entryJson(entry);
  return { kind, revision, ...what, previous: previous === undefined ? null : valueJson(previous.value) };
}

/** Formats a value as lines that are safe to print. */
function comparable(entry: Entry | undefined): string {
  if (entry === undefined || decodeValue(entry.value) === "") return "";
  return valueOnScreen(entry.value) ?? `${valueLine(entry.value)}\n`;
}

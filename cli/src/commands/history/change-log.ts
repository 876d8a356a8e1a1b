import { isoTime } from "#common/iso-time";
import { shellWord } from "#common/shell-word";
import { decodeValue } from "#common/text-encoding";
import type { Entry, Quorate, WatchEvent } from "#sdk";
import { isSelected } from "../../arguments/prefix.ts";
import type { CommandContext } from "../../command.ts";
import { CommandFailure } from "../../errors/command-failure.ts";
import { exitCode } from "../../errors/exit-code.ts";
import { changeJson, entryJson, valueJson, valueLine, valueOnScreen } from "../../output/entry.ts";
import { historyJson } from "../../output/json.ts";
import { type RevisionRange, readPastChanges } from "./subtree-history.ts";

/** A hint appended when a single key has no changes, since the user may have meant its subtree. */
export const RECURSIVE_HINT = "; add --recursive to include the keys below it";

/** Says where to find changes that the history has lost. */
export function auditHint({ path, recursive }: Pick<ChangeQuery, "path" | "recursive">): string {
  return `an administrator sees who made them, and when, with \`quorate audit ${shellWord(path)}${recursive ? " --recursive" : ""}\``;
}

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
  const fromRevision = query.fromRevision ?? (await oldestRevision(client, query, context));
  const { patchBetween } = await import("./patch.ts");
  const list = context.output.list("versions");
  let printed = 0;
  let hasUntimed = false;
  for await (const change of readPastChanges(client, path, {
    ...query,
    fromRevision,
    timeoutMs: context.options.timeoutMs,
  })) {
    if (!isSelected(context.prefix, change.path)) continue;
    if (sinceMs !== undefined && change.timeMs !== undefined && change.timeMs <= sinceMs) continue;
    const time = isoTime(change.timeMs);
    hasUntimed ||= time === null;
    const { revision, kind, path: key, entry, previous } = change;
    const fields = [revision, time ?? "-", kind, key, change.user || "-"];
    const patch = (): string => patchBetween([key, key], comparable(previous), comparable(entry));
    await list.add(
      () => ({ ...eventJson(change), time, ...historyJson(client.historyId) }),
      () =>
        query.diff
          ? `${fields.join("\t")}\n${patch()}`
          : `${[...fields, ...(entry === undefined ? [] : [valueLine(entry.value)])].join("\t")}\n`,
    );
    printed += 1;
    if (printed >= query.limit) break;
  }
  list.end();
  if (hasUntimed && sinceMs !== undefined) {
    context.terminal.error('quorate: changes with the time "-" have none recorded, and may be older');
  }
  if (printed > 0) return;
  const hint = query.recursive ? "" : RECURSIVE_HINT;
  throw new CommandFailure(exitCode.failed, `${path}: no change in that range${hint}`);
}

/**
 * The oldest revision that can be read. Warns if changes that were asked for may have been compacted. All
 * later revisions must be searched, because a change can have an earlier time than its predecessor.
 */
async function oldestRevision(
  client: Quorate,
  query: ChangeQuery,
  { terminal }: CommandContext,
): Promise<number> {
  const [{ compactedRevision }, [oldest]] = await Promise.all([client.status(), client.timeline()]);
  const isComplete = query.sinceMs !== undefined && oldest !== undefined && oldest.timeMs <= query.sinceMs;
  if (compactedRevision > 0 && !isComplete) {
    terminal.error(
      `quorate: changes up to revision ${compactedRevision} have been compacted, and are missing; ${auditHint(query)}`,
    );
  }
  return compactedRevision + 1;
}

function eventJson(event: WatchEvent): object {
  const { kind, revision, path, entry, previous } = event;
  const what = entry === undefined ? { key: path, ...changeJson(event) } : entryJson(entry);
  return { kind, revision, ...what, previous: previous === undefined ? null : valueJson(previous.value) };
}

/** Formats a value as lines that are safe to print. */
function comparable(entry: Entry | undefined): string {
  if (entry === undefined || decodeValue(entry.value) === "") return "";
  return valueOnScreen(entry.value) ?? `${valueLine(entry.value)}\n`;
}

import { isoTime } from "#common/iso-time";
import type { Version } from "#sdk";
import { wholeNumber } from "../../arguments/whole-number.ts";
import { withClient } from "../../client/client.ts";
import { defineCommand } from "../../command.ts";
import { CommandFailure } from "../../errors/command-failure.ts";
import { exitCode } from "../../errors/exit-code.ts";
import { changeJson, entryJson, valueLine } from "../../output/entry.ts";
import { historyJson } from "../../output/json.ts";
import { patternHint } from "../keys/not-found.ts";
import { auditHint, printChanges, RECURSIVE_HINT } from "./change-log.ts";
import { deletedBelow } from "./deleted-below.ts";
import { sinceMsOf, sinceOption } from "./since-option.ts";
import type { RevisionRange } from "./subtree-history.ts";

/** `quorate history PATH`: prints the versions of a key, oldest first, one per line. */
export const history = defineCommand({
  name: "history",
  summary: "Print the retained versions of a key or subtree, oldest first; exits 1 when there are none",
  details:
    "Each line has the revision, the time, put or delete, the value, and the user if known, separated by tabs. For a path that is not a key, it reports deletions below that path. With --recursive, --since or --diff, each line has the revision, the time, put or delete, the key, the user and the value. Changes from before feature level 16 have no time. Writes to any key, including locks, compact the history; `quorate audit` reaches further back.",
  positionals: {
    path: { describe: "An absolute path", required: true, completes: "key", directory: true },
  },
  options: {
    recursive: { type: "boolean", short: "r", describe: "Include changes to keys below the path" },
    ...sinceOption,
    diff: { type: "boolean", describe: "Show each change as a diff, instead of the new value" },
    from: { type: "string", value: "REVISION", describe: "First revision to show" },
    to: { type: "string", value: "REVISION", describe: "Last revision to show" },
    limit: {
      type: "string",
      short: "n",
      value: "COUNT",
      describe: "Maximum number of versions to show, starting with the oldest",
    },
  },
  paged: true,
  examples: [
    ["quorate history /app/db", "Show every version with its revision, time, value and user"],
    ["quorate history /app/db --since 1d", "Show who changed the key in the last day, and when"],
    ["quorate history /app --recursive --since 1h --diff", "Show what changed below /app in the last hour"],
  ],
  async run(argv, context) {
    const limit = wholeNumber("limit", argv.limit, 1) ?? Number.POSITIVE_INFINITY;
    const range: RevisionRange = {
      fromRevision: wholeNumber("from", argv.from, 1),
      toRevision: wholeNumber("to", argv.to, 1),
    };
    const sinceMs = sinceMsOf(argv.since);
    if (sinceMs !== undefined && range.fromRevision !== undefined) {
      throw new CommandFailure(exitCode.usage, "history: give either --since or --from, not both");
    }
    await withClient(context, { session: "none" }, async (client) => {
      if (argv.recursive || argv.diff || sinceMs !== undefined) {
        return await printChanges(client, { ...argv, ...range, sinceMs, limit }, context);
      }
      const list = context.output.list("versions");
      let versions = 0;
      for await (const version of client.history(argv.path, range)) {
        const isCut = version.kind === "delete" || version.entry.version > 1;
        if (versions === 0 && isCut && range.fromRevision === undefined)
          context.terminal.error(`quorate: earlier versions have been compacted; ${auditHint(argv)}`);
        await list.add(
          () => versionJson(argv.path, version, client.historyId),
          () => `${versionLine(version)}\n`,
        );
        versions += 1;
        if (versions >= limit) break;
      }
      list.end();
      if (versions > 0) return;
      const deleted = await deletedBelow(client, argv.path);
      const why = deleted === undefined ? patternHint(argv.path) || RECURSIVE_HINT : `, but ${deleted}`;
      if (range.fromRevision === undefined && (await client.status()).compactedRevision > 0)
        context.terminal.error(`quorate: earlier versions may have been compacted; ${auditHint(argv)}`);
      throw new CommandFailure(exitCode.failed, `${argv.path}: no version in that range${why}`);
    });
  },
});

function versionLine(version: Version): string {
  const { kind, revision, user } = version;
  const value = kind === "delete" ? "" : valueLine(version.entry.value);
  const known = user !== "" ? [value, user] : kind === "delete" ? [] : [value];
  return [revision, isoTime(version.timeMs) ?? "-", kind, ...known].join("\t");
}

function versionJson(path: string, version: Version, historyId: string | undefined): object {
  const { kind, revision } = version;
  const what = kind === "delete" ? { key: path, ...changeJson(version) } : entryJson(version.entry);
  return { kind, revision, ...what, ...historyJson(historyId) };
}

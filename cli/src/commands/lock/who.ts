import { formatClient } from "#common/client-info";
import { detachedText, span } from "#common/format";
import { type ContenderTimes, withOwners, withTimes } from "#common/recipes/contender-details";
import { innerQueueWarning, readContenders } from "#common/recipes/lock-contenders";
import { filterOption, matches } from "../../arguments/filter-option.ts";
import { withoutSlash } from "../../arguments/option.ts";
import { isSelected } from "../../arguments/prefix.ts";
import { readOptions } from "../../arguments/read-options.ts";
import { withClient } from "../../client/client.ts";
import { defineCommand } from "../../command.ts";
import { CommandFailure } from "../../errors/command-failure.ts";
import { exitCode } from "../../errors/exit-code.ts";
import { valueLine } from "../../output/entry.ts";
import { reportOmissions } from "../../output/omissions.ts";
import { tableLines } from "../../output/table.ts";
import { contendersBelow } from "./contenders.ts";
import { lockKeyOf } from "./lock-name.ts";

/** `quorate who [KEY]`: lists the holders and waiters of one lock or of all locks. */
export const who = defineCommand({
  name: "who",
  summary: "Show the holders and waiters of locks, semaphores and elections; exits 1 if there are none",
  details:
    "Lists native and etcd clients, each with its name, its user if authentication is on, and the application, host and PID of its session. A detached lock shows its remaining time instead. Whoever may read a lock sees these details, but a serializable read omits them. The workers of a group hold the locks of its partitions. TIME says how long a lock has been held. For a waiter or compacted history it says when the client queued. Times from before feature level 16 are unknown.",
  positionals: {
    key: { describe: "The lock; without it, all locks", completes: "key" },
  },
  options: {
    recursive: { type: "boolean", short: "r", describe: "Show all locks at and below KEY" },
    ...filterOption,
    consistency: readOptions.consistency,
  },
  examples: [
    ["quorate who /locks/backup", "Find out which process holds the backup lock"],
    [
      "quorate who --filter backup",
      "Show all locks whose key, name, user, host or application contains the given text",
    ],
  ],
  async run(argv, context) {
    const { key: given = "/", consistency, filter } = argv;
    const key = argv.recursive ? withoutSlash(given) : await lockKeyOf(given, context, consistency);
    const isRecursive = argv.recursive || key === "/";
    const { contenders, cells, total, hasUsers, partial } = await withClient(
      context,
      { session: "none" },
      async (client) => {
        const read = await (isRecursive ? contendersBelow : readContenders)(client, key, { consistency });
        const partial = "isPartial" in read;
        if (partial) reportOmissions(context.terminal, "locks", key, read.contenders.length);
        const warning = isRecursive ? undefined : innerQueueWarning(key, read.contenders);
        if (warning !== undefined) context.terminal.error(`quorate: warning: ${warning}`);
        const queued = read.contenders.filter((each) => isSelected(context.prefix, each.key));
        // Looking up a lease or a session needs a quorum.
        const found = await withOwners(consistency === "serializable" ? undefined : client, queued);
        const hasUsers = found.some(({ entry }) => entry.user !== "");
        const cellsOf = ({ state, name, token, etcdLease, ...each }: (typeof found)[number]): string[] => [
          ...(isRecursive ? [each.key] : []),
          state,
          valueLine(Buffer.from(name)) || (etcdLease === undefined ? "-" : `etcd lease ${etcdLease}`),
          String(token),
          ...(hasUsers ? [valueLine(Buffer.from(each.entry.user)) || "-"] : []),
          each.detached ? detachedText(each.detached.remainingMs) : formatClient(each.client) || "-",
        ];
        const matching = found.filter((each) => matches(filter, cellsOf(each)));
        const timed = await withTimes(client, matching, read.revision, { consistency });
        return {
          contenders: timed.map(({ entry, kind, client, ...each }) => ({
            ...each,
            ...(entry.user !== "" && { user: entry.user }),
            client,
          })),
          cells: timed.map((each) => [...cellsOf(each), timeCell(each)]),
          total: found.length,
          hasUsers,
          partial,
        };
      },
    );
    const document = { key, contenders, ...(partial && { partial }) };
    if (contenders.length === 0) {
      if (context.output.structured) context.output.document(document, () => "", contenders);
      const none = isRecursive
        ? "no lock is held at or below this path"
        : "there is no holder; add --recursive to include the locks below it";
      throw new CommandFailure(exitCode.failed, `${key}: ${total > 0 ? "nothing matches --filter" : none}`);
    }
    const headings = [
      ...(isRecursive ? ["LOCK"] : []),
      "",
      "WHO",
      "TOKEN",
      ...(hasUsers ? ["USER"] : []),
      "CLIENT",
      "TIME",
    ];
    const text = (): string => `${fittedLines(headings, cells, context.terminal.columns).join("\n")}\n`;
    context.output.document(document, text, contenders);
  },
});

/** Formats the table. If it is wider than the terminal, each client moves to a line below its row. */
function fittedLines(headings: string[], rows: readonly string[][], widthMax: number | undefined): string[] {
  const columns = headings.map((heading) => ({ heading, align: "left" }) as const);
  const lines = tableLines(columns, rows);
  if (widthMax === undefined || lines.every((line) => line.length <= widthMax)) return lines;
  const at = headings.indexOf("CLIENT");
  const cells = rows.map((row) => row.toSpliced(at, 1));
  return tableLines(columns.toSpliced(at, 1), cells).flatMap((line, index) => {
    const client = rows[index - 1]?.[at] ?? "-";
    return client === "-" ? [line] : [line, `  ${client}`];
  });
}

/** Says how long a contender has held the lock or, if that is unknown, how long ago it joined the queue. */
function timeCell({ queuedAt, acquiredAt }: ContenderTimes): string {
  const since = (time: string): string => span(Date.now() - Date.parse(time));
  if (acquiredAt !== null) return `held for ${since(acquiredAt)}`;
  return queuedAt === null ? "-" : `queued ${since(queuedAt)} ago`;
}

import { toSeconds } from "#common/health/jobs";
import { nameOf } from "#common/key-paths";
import { QueuePaths } from "#common/recipes/message-queues";
import type { DeadLetter } from "#sdk";
import { wholeNumber } from "../../arguments/whole-number.ts";
import { withClient } from "../../client/client.ts";
import { type CommandContext, defineCommand } from "../../command.ts";
import { CommandFailure } from "../../errors/command-failure.ts";
import { exitCode } from "../../errors/exit-code.ts";
import { valueJson, valueLine } from "../../output/entry.ts";
import { count } from "../../output/quantity.ts";
import { tableLines } from "../../output/table.ts";

const key = {
  describe: "The queue, an absolute path",
  required: true,
  completes: "key",
  directory: true,
} as const;
const columns = ["LETTER", "SINCE", "REASON", "MESSAGE"].map(
  (heading) => ({ heading, align: "left" }) as const,
);
/** The characters of a message that the table shows. */
const SHOWN_LENGTH = 60;

/** `quorate queue dead KEY`: lists the dead letters of a queue. */
export const queueDead = defineCommand({
  name: "queue dead",
  summary: "List the messages that have reached the delivery limit, with the reasons",
  details: "The table shows the start of each message, and the other formats all of it. Times are in UTC.",
  positionals: { key },
  options: { limit: { type: "string", value: "N", default: "100", describe: "The most letters to list" } },
  examples: [["quorate queue dead /queues/mail", "Find out why messages have failed"]],
  async run(argv, context) {
    const limit = wholeNumber("limit", argv.limit, 1) ?? 0;
    const found: DeadLetter[] = [];
    const more = await withClient(context, { session: "none" }, async (client) => {
      for (;;) {
        const page = await client
          .queue(argv.key)
          .deadLetters({ limit: limit - found.length, after: found.at(-1)?.path });
        found.push(...page.letters);
        if (!page.more || found.length === limit) return page.more;
      }
    });
    const letters = found.map(({ path, value, priority, reason, timeMs }) => {
      const time = timeMs === undefined ? null : new Date(timeMs).toISOString();
      return { key: path, time, priority, reason, ...valueJson(value) };
    });
    const rows = found.map(({ path, value, reason }, at) => [
      nameOf(path),
      toSeconds(letters[at]?.time ?? "-"),
      valueLine(Buffer.from(reason)) || "-",
      shortened(valueLine(value)),
    ]);
    const text = (): string => (rows.length === 0 ? "" : `${tableLines(columns, rows).join("\n")}\n`);
    context.output.document({ key: argv.key, letters, more }, text, letters);
    if (more) context.terminal.error("quorate: there are more dead letters: raise --limit to see them");
    else if (rows.length === 0) context.terminal.error(`quorate: ${argv.key} has no dead letters`);
  },
});

/** `quorate queue redrive KEY [LETTER…]`: returns dead letters to their queue. */
export const queueRedrive = defineCommand({
  name: "queue redrive",
  summary: "Return dead letters to the queue",
  positionals: {
    key,
    letters: { describe: "Letters as `queue dead` names them; without any, all", repeated: true },
  },
  examples: [["quorate queue redrive /queues/mail", "Retry the messages after fixing the cause"]],
  async run(argv, context) {
    const letters = argv.letters.length === 0 ? undefined : pathsOf(argv);
    const messages = await withClient(context, { session: "brief" }, (client) =>
      client.queue(argv.key).redrive({ letters }),
    );
    report("requeued", argv.key, messages, letters, context);
  },
});

/** `quorate queue discard KEY LETTER…`: deletes dead letters. */
export const queueDiscard = defineCommand({
  name: "queue discard",
  summary: "Delete dead letters",
  positionals: { key, letters: { describe: "Letters as `queue dead` names them", repeated: true } },
  options: { all: { type: "boolean", describe: "Delete all dead letters of the queue" } },
  examples: [["quorate queue discard /queues/mail --all", "Give up all messages that have failed"]],
  async run(argv, context) {
    if (argv.all === argv.letters.length > 0)
      throw new CommandFailure(exitCode.usage, "queue discard: give either the letters or --all");
    const letters = argv.all ? undefined : pathsOf(argv);
    const messages = await withClient(context, { session: "brief" }, (client) =>
      client.queue(argv.key).discard(letters ?? "all"),
    );
    report("discarded", argv.key, messages, letters, context);
  },
});

function shortened(line: string): string {
  return line.length > SHOWN_LENGTH ? `${line.slice(0, SHOWN_LENGTH).toWellFormed()}…` : line;
}

/** A letter may be given by its name or by its key. */
function pathsOf({ key: queue, letters }: { key: string; letters: readonly string[] }): string[] {
  const { dead } = new QueuePaths(queue);
  return [...new Set(letters.map((letter) => (letter.includes("/") ? letter : `${dead}/${letter}`)))];
}

function report(
  done: string,
  queue: string,
  messages: number,
  named: readonly string[] | undefined,
  { output }: CommandContext,
): void {
  output.document({ key: queue, messages }, () => `${done} ${count(messages, "message")}\n`);
  if (named === undefined || messages === named.length) return;
  throw new CommandFailure(
    exitCode.failed,
    `${count(named.length - messages, "letter")} could not be found in ${queue}`,
  );
}

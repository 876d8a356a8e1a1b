import { createInterface, type Interface } from "node:readline/promises";
import { ClientPool } from "../client/client-pool.ts";
import { type CommandContext, defineCommand } from "../command.ts";
import { wordsOf } from "../command-line/words.ts";
import { type ExitCode, exitCode } from "../errors/exit-code.ts";
import { reportFailure } from "../errors/report.ts";
import { readLines } from "../files/text.ts";
import { candidatesFor } from "./complete.ts";

/**
 * `quorate shell`: runs commands without the `quorate` prefix on one connection, from a prompt or as a batch
 * from stdin.
 */
export const shell = defineCommand({
  name: "shell",
  summary: "Run many commands on one connection: at a prompt, or a batch from stdin",
  details:
    "Each line is a command, with or without the leading `quorate`, quoted as in a shell; # starts a comment. At the prompt Tab completes, Ctrl-C cancels a command, and exit or Ctrl-D leaves the shell. Unless you pass --keep-going, a batch stops at the first command that fails and returns its exit code. Use `get --output json` in a batch to tell the values of different keys apart.",
  options: { keepGoing: { type: "boolean", short: "k", describe: "Continue after a command fails" } },
  examples: [
    [
      "quorate shell < changes.txt",
      "Run a batch, which is much faster than starting `quorate` for each line",
    ],
  ],
  async run({ keepGoing }, context) {
    await using clients = new ClientPool();
    const session = { ...context, clients };
    context.exitWith(await (context.terminal.canPrompt ? atPrompt(session) : inBatch(session, keepGoing)));
  },
});

type Session = CommandContext & { readonly clients: ClientPool };

async function inBatch(session: Session, keepGoing: boolean): Promise<ExitCode> {
  let failed: ExitCode = exitCode.ok;
  for await (const line of readLines(session.terminal.input(), "stdin")) {
    const code = await runLine(line, session);
    if (code !== exitCode.ok && !keepGoing) return code;
    if (failed === exitCode.ok) failed = code;
  }
  return failed;
}

async function atPrompt(session: Session): Promise<ExitCode> {
  let history: string[] = [];
  // Ctrl-C must not exit the shell. Closing the connections ends a running command that does not handle the
  // signal.
  const interrupt = (): void => void session.clients[Symbol.asyncDispose]();
  process.on("SIGINT", interrupt);
  try {
    for (;;) {
      // Create a reader for each line, so that a running command has exclusive use of the terminal.
      const reader = createInterface({
        input: process.stdin,
        output: process.stdout,
        history,
        completer: (line: string) => completed(line, session),
      });
      reader.on("history", (lines) => {
        history = lines;
      });
      const line = await nextLine(reader);
      reader.close();
      if (line === undefined || /^\s*(?:exit|quit)\s*$/.test(line)) return exitCode.ok;
      await runLine(line, session);
    }
  } finally {
    process.off("SIGINT", interrupt);
  }
}

/** Reads the next line. Returns undefined at the end of input, and "" after Ctrl-C. */
function nextLine(reader: Interface): Promise<string | undefined> {
  return new Promise((resolve) => {
    reader.once("close", () => resolve(undefined));
    reader.once("SIGINT", () => {
      process.stdout.write("\n");
      resolve("");
    });
    reader.question("quorate> ").then(resolve, () => resolve(undefined));
  });
}

async function runLine(line: string, session: Session): Promise<ExitCode> {
  try {
    const typed = wordsOf(line);
    // Pasted lines often include the `quorate` prefix.
    const words = typed[0] === "quorate" ? typed.slice(1) : typed;
    return words.length === 0 ? exitCode.ok : await session.runNested(words, session.clients);
  } catch (error) {
    return reportFailure(error, session.terminal);
  }
}

async function completed(line: string, session: Session): Promise<[string[], string]> {
  // A space after a backslash is part of the word.
  const typed = /(?:\\.|[^\s\\])*$/.exec(line)?.[0] ?? "";
  const before = line.slice(0, line.length - typed.length).split(/(?<!\\)\s+/);
  const words = [...before.filter((word) => word !== ""), typed];
  const candidates = await candidatesFor(
    words.map((word) => word.replace(/\\(.)/g, "$1")),
    session,
  );
  const escaped = candidates.map(([word]) => word.replace(/[\s'"\\]/g, "\\$&"));
  return [escaped.map((word) => (word.endsWith("/") ? word : `${word} `)), typed];
}

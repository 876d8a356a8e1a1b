import type { TxnResult } from "#sdk";
import { fenceOptions, readFence } from "../../arguments/fence-options.ts";
import { withClient } from "../../client/client.ts";
import { type CommandContext, defineCommand } from "../../command.ts";
import { CommandFailure } from "../../errors/command-failure.ts";
import { exitCode } from "../../errors/exit-code.ts";
import { readInputFile } from "../../files/read-input.ts";
import { textIn } from "../../files/text.ts";
import { entryJson, valueLine } from "../../output/entry.ts";
import { historyJson } from "../../output/json.ts";
import { count } from "../../output/quantity.ts";
import { type Clauses, clausesOf, compareOf, operationOf } from "./clause.ts";

/** `quorate txn`: runs a transaction read from a file, stdin or options. */
export const txn = defineCommand({
  name: "txn",
  summary: "Run a conditional transaction at one revision; exits 1 if a condition is false",
  details:
    "Each line of the file is a clause that starts with if, then or else. The options --if, --then and --else take the same clauses. Conditions: `/key = text`, `/key exists`, `/key missing`, `/key mod-revision = 42`; also version, create-revision and lease, and !=, < and >. Operations: `put /key text`, `put --ttl 5m /key text`, `get /key`, `list /path`, `delete /key`, `delete /path recursive`. The text is the rest of the line, or a JSON string.",
  positionals: { file: { describe: "The transaction; - for stdin", completes: "file" } },
  options: {
    if: {
      type: "string",
      value: "CONDITION",
      multiple: true,
      describe: "A condition that must be true for the --then operations to run",
    },
    then: {
      type: "string",
      value: "OPERATION",
      multiple: true,
      describe: "An operation to run if every condition is true",
    },
    else: {
      type: "string",
      value: "OPERATION",
      multiple: true,
      describe: "An operation to run if any condition is false",
    },
    ...fenceOptions,
  },
  examples: [
    [
      'quorate txn --if "/owner = me" --then "put /owner you" --else "get /owner"',
      "Transfer ownership if the current owner matches, or else show the owner",
    ],
    ["quorate txn move.txn", "Read a file with lines such as `if /owner = me` and `then put /owner you`"],
  ],
  async run(argv, context) {
    const clauses = await readClauses(argv, context);
    if (clauses.if.length + clauses.then.length + clauses.else.length === 0) {
      context.terminal.error("quorate: the transaction is empty, so it changes nothing");
    }
    const fenced = readFence(argv);
    const sdk = await import("#sdk");
    const spec = {
      compares: clauses.if.map((clause) => compareOf(clause, sdk)),
      then: clauses.then.map((clause) => operationOf(clause, sdk)),
      otherwise: clauses.else.map((clause) => operationOf(clause, sdk)),
    };
    const { outcome, history } = await withClient(context, { session: "brief" }, async (client) => ({
      outcome: await client.txn(spec, fenced),
      history: client.historyId,
    }));
    const { succeeded, revision, results } = outcome;
    context.output.document(
      { succeeded, revision, ...historyJson(history), results: results.map(resultJson) },
      () =>
        [...results.flatMap(resultLines), `${succeeded ? "then" : "else"} at revision ${revision}`, ""].join(
          "\n",
        ),
    );
    if (!succeeded) context.exitWith(exitCode.failed);
  },
});

async function readClauses(
  argv: {
    readonly file: string | undefined;
    readonly if: readonly string[] | undefined;
    readonly then: readonly string[] | undefined;
    readonly else: readonly string[] | undefined;
  },
  { terminal }: CommandContext,
): Promise<Clauses> {
  const given = { if: argv.if ?? [], then: argv.then ?? [], else: argv.else ?? [] };
  const byOptions = given.if.length + given.then.length + given.else.length > 0;
  if (argv.file === undefined) {
    if (byOptions) return given;
    throw new CommandFailure(exitCode.usage, "txn: specify a file, - for stdin, or --if, --then and --else");
  }
  if (byOptions)
    throw new CommandFailure(exitCode.usage, "txn: a file and --if, --then, --else cannot be combined");
  if (argv.file === "-") return clausesOf(textIn(await terminal.readInput(), "txn: stdin"));
  return clausesOf(textIn(await readInputFile(argv.file, "txn"), `txn: ${argv.file}`));
}

function resultLines(result: TxnResult): string[] {
  switch (result.kind) {
    case "get":
      return [
        result.entry === undefined
          ? "(no such key)"
          : `${result.entry.path} = ${valueLine(result.entry.value)}`,
      ];
    case "list":
      return [
        ...result.nodes.map(({ path }) => path),
        ...(result.more ? ["… and more: `quorate ls` lists all keys"] : []),
      ];
    case "put":
      return [`put ${result.path}`];
    case "delete":
      return [`deleted ${count(result.deleted, "key")}`];
    case "txn":
      return result.results.flatMap(resultLines);
  }
}

function resultJson(result: TxnResult): object {
  const { kind } = result;
  switch (kind) {
    case "get":
      return { kind, entry: result.entry === undefined ? null : entryJson(result.entry) };
    case "list":
      return { kind, keys: result.nodes.map(({ path }) => path), more: result.more };
    case "put":
      return { kind, key: result.path, ...(result.lease !== undefined && { lease: result.lease }) };
    case "delete":
      return { kind, deleted: result.deleted };
    case "txn":
      return { kind, succeeded: result.succeeded, results: result.results.map(resultJson) };
  }
}

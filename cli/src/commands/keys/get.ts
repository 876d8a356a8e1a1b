import type { Entry, Quorate } from "@quorate/sdk";
import { readOf, readOptions } from "../../arguments/read-options.js";
import { withClient } from "../../client/client.js";
import { type CommandContext, defineCommand } from "../../command.js";
import { CommandFailure } from "../../errors/command-failure.js";
import { exitCode } from "../../errors/exit-code.js";
import { entryFields, entryJson, valueOnScreen } from "../../output/entry.js";
import { historyJson } from "../../output/json.js";
import { outputFormats } from "../../output/output.js";
import { hasKeysBelow } from "./listing.js";
import { addEntry, listBelow } from "./ls.js";
import { notFound, patternHint } from "./not-found.js";

/** `quorate get KEY`: prints the value's bytes and nothing else, or its metadata too. */
export const get = defineCommand({
  name: "get",
  summary: "Print the value of a key; exits 1 if the key does not exist",
  details:
    "Writes the exact bytes to a pipe or file. A binary value is not printed on a terminal, except with --output raw.",
  formats: outputFormats,
  positionals: {
    key: { describe: "An absolute path", required: true, completes: "key", directory: "if recursive" },
    more: {
      describe: "Additional keys; with several keys, each is printed on one line with its value",
      repeated: true,
      completes: "key",
    },
  },
  options: {
    long: { type: "boolean", short: "l", describe: "Also show the revisions, version and lease" },
    recursive: {
      type: "boolean",
      short: "r",
      describe: "Print every key in the subtree with its value, one per line",
    },
    ...readOptions,
  },
  examples: [
    ["quorate get /app/db", "Print only the value"],
    ["quorate get /app/logo > logo.png", "Save the exact bytes to a file"],
    ["quorate get /app/db --consistency serializable", "Read without a quorum"],
  ],
  async run(argv, context) {
    const { terminal, output } = context;
    if (argv.more.length > 0) {
      if (argv.recursive) throw new CommandFailure(exitCode.usage, "get: --recursive takes one key");
      await printAll([argv.key, ...argv.more], argv, context);
      return;
    }
    if (argv.recursive) {
      const found = await listBelow(
        argv.key,
        readOf(argv),
        { ...argv, values: true, limit: undefined },
        context,
      );
      if (found === 0) throw notFound(argv.key, "no keys at or below this path");
      return;
    }
    const { entry, history } = await withClient(context, { session: "none" }, async (client) => {
      const found = await client.get(argv.key, readOf(argv));
      if (found === undefined) throw await noSuchKey(client, argv.key);
      return { entry: found, history: client.historyId };
    });
    if (output.structured) output.document({ ...entryJson(entry), ...historyJson(history) }, () => "");
    else if (argv.long) terminal.out(entryFields(entry));
    else printValue(entry, context);
  },
});

/** Prints the keys that exist. @throws CommandFailure that lists the missing keys. */
async function printAll(
  keys: readonly string[],
  argv: Parameters<typeof readOf>[0] & { readonly long: boolean },
  context: CommandContext,
): Promise<void> {
  const entries = await withClient(context, { session: "none" }, (client) =>
    Promise.all(keys.map((key) => client.get(key, readOf(argv)))),
  );
  const nodes = context.output.list("nodes");
  for (const entry of entries)
    if (entry !== undefined) addEntry(nodes, entry, { long: argv.long, values: true });
  nodes.end();
  const missing = keys.filter((_, at) => entries[at] === undefined);
  if (missing.length > 0) throw new CommandFailure(exitCode.failed, `${missing.join(", ")}: no such key`);
}

function printValue({ path, value }: Entry, { terminal, output }: Parameters<typeof get.run>[1]): void {
  if (!terminal.interactive || output.format === "raw") {
    terminal.out(value);
    return;
  }
  const shown = valueOnScreen(value);
  if (shown === undefined) {
    terminal.error(
      `quorate: ${path} holds ${value.byteLength} bytes of binary data: redirect the output to a file, or add --output raw`,
    );
  } else terminal.out(shown);
}

/** Builds the error for a missing key. If the path is a directory, suggests listing it. */
async function noSuchKey(client: Quorate, key: string): Promise<CommandFailure> {
  const directory = await hasKeysBelow(client, key);
  return new CommandFailure(
    exitCode.failed,
    directory
      ? `${key} has no value, but has keys below it: \`quorate ls ${key}\` lists them`
      : `${key}: no such key${patternHint(key)}`,
  );
}

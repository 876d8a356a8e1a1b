import type { Entry, Quorate, ReadOptions } from "#sdk";
import { readOf, readOptions } from "../../arguments/read-options.ts";
import { withClient } from "../../client/client.ts";
import { type CommandContext, defineCommand } from "../../command.ts";
import { CommandFailure } from "../../errors/command-failure.ts";
import { exitCode } from "../../errors/exit-code.ts";
import { entryFields, entryJson, valueOnScreen } from "../../output/entry.ts";
import { historyJson } from "../../output/json.ts";
import { outputFormats } from "../../output/output.ts";
import { bytesOfName } from "./foreign-names.ts";
import { hasKeysBelow } from "./listing.ts";
import { nothingBelow, patternHint } from "./not-found.ts";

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
      const { listBelow } = await import("./ls.ts");
      const found = await listBelow(
        argv.key,
        readOf(argv),
        { ...argv, values: true, limit: undefined },
        context,
      );
      if (found === 0) throw nothingBelow(argv.key, context.prefix);
      return;
    }
    const { entry, history } = await withClient(context, { session: "none" }, async (client) => {
      const found = await client.get(argv.key, readOf(argv));
      if (found === undefined) throw await noSuchKey(client, argv.key, readOf(argv));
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
  const entries = await withClient(context, { session: "none" }, async (client) => {
    const found = await Promise.all(keys.map((key) => client.get(key, readOf(argv))));
    if (await enclosesKeys(client, keys, readOf(argv))) {
      context.terminal.error("note: only these two keys are read, not the range between them as in etcdctl");
    }
    return found;
  });
  const { addEntry } = await import("./ls.ts");
  const nodes = context.output.list("nodes");
  for (const entry of entries)
    if (entry !== undefined) await addEntry(nodes, entry, { long: argv.long, values: true });
  nodes.end();
  const missing = keys.filter((_, at) => entries[at] === undefined);
  if (missing.length > 0) throw new CommandFailure(exitCode.failed, `${missing.join(", ")}: no such key`);
}

/** Whether the keys are two, with other keys between them. Only for a hint, so it never fails. */
async function enclosesKeys(
  client: Quorate,
  [from = "", to = "", ...more]: readonly string[],
  read: ReadOptions,
): Promise<boolean> {
  if (more.length > 0 || from >= to) return false;
  const options = { ...read, recursive: true, keysOnly: true, after: from, limit: 1 };
  const next = await client.list("/", options).catch(() => undefined);
  return next?.nodes.some(({ path }) => Buffer.compare(bytesOfName(path), bytesOfName(to)) < 0) === true;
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
async function noSuchKey(client: Quorate, key: string, read: ReadOptions): Promise<CommandFailure> {
  const directory = await hasKeysBelow(client, key, read);
  return new CommandFailure(
    exitCode.failed,
    directory
      ? `${key} has no value, but has keys below it: \`quorate ls ${key}\` lists them`
      : `${key}: no such key${patternHint(key)}`,
  );
}

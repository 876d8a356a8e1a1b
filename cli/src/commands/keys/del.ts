import { queuePositionOf } from "#common/recipes/lock-queues";
import type { Quorate } from "#sdk";
import { fenceOptions, readFence } from "../../arguments/fence-options.ts";
import { isSelected } from "../../arguments/prefix.ts";
import { wholeNumber } from "../../arguments/whole-number.ts";
import { withClient } from "../../client/client.ts";
import { type CommandContext, defineCommand } from "../../command.ts";
import { CommandFailure } from "../../errors/command-failure.ts";
import { exitCode } from "../../errors/exit-code.ts";
import { historyJson } from "../../output/json.ts";
import { count } from "../../output/quantity.ts";
import { deleteBelow } from "./delete-below.ts";
import { hasKeysBelow, warnOfEtcdPrefix } from "./listing.ts";
import { notFound, nothingBelow } from "./not-found.ts";

/** The maximum number of paths shown before the confirmation prompt, chosen to fit a 24-line screen. */
const SHOWN_PATHS_MAX = 15;

/** `quorate del KEY`: deletes a key, or with --recursive the key and everything below it. */
export const del = defineCommand({
  name: "del",
  summary: "Delete a key, or a subtree; exits 1 when there was nothing to delete",
  details: "On a terminal, --recursive shows what would be deleted, and asks for confirmation.",
  positionals: {
    key: { describe: "An absolute path", required: true, completes: "key", directory: "if recursive" },
  },
  options: {
    recursive: { type: "boolean", short: "r", describe: "Also delete everything below the key" },
    dryRun: { type: "boolean", describe: "Print what would be deleted, and delete nothing" },
    yes: { type: "boolean", short: "y", describe: "Do not ask for confirmation" },
    ifModRevision: {
      type: "string",
      value: "REVISION",
      describe: "Delete only if the key was last changed at this revision",
    },
    ...fenceOptions,
  },
  examples: [
    ["quorate del /app/db", "Delete one key"],
    ["quorate del /app --recursive --dry-run", "Preview the deletion of a subtree"],
  ],
  async run(argv, context) {
    const { terminal, output, prefix } = context;
    const { key, recursive } = argv;
    const fenced = readFence(argv);
    const ifModRevision = wholeNumber("if-mod-revision", argv.ifModRevision, 1);
    const keepsKey = !isSelected(prefix, key);
    if (prefix === "") {
      throw new CommandFailure(exitCode.usage, "del: the prefix is empty; name the subtree to delete");
    }
    if (keepsKey && ifModRevision !== undefined) {
      throw new CommandFailure(
        exitCode.usage,
        `del: --if-mod-revision applies to ${key}, which the prefix ${prefix} does not select; use --recursive to delete it too`,
      );
    }
    if (recursive) warnOfEtcdPrefix(key, terminal);
    if (argv.dryRun) {
      const found = await withClient(context, { session: "none" }, async (client) => {
        const keys = output.list("keys");
        let paths = 0;
        for await (const path of walkSelectedPaths(client, key, recursive, prefix)) {
          await keys.add(
            () => ({ key: path }),
            () => `${path}\n`,
          );
          paths += 1;
        }
        keys.end();
        return paths;
      });
      if (found === 0) throw nothingAt(key, prefix);
      return;
    }
    const { outcome, history, isDirectory, isLock } = await withClient(
      context,
      { session: "brief" },
      async (client) => {
        if (recursive && !argv.yes) await confirmLoss(client, key, context);
        const deletion = keepsKey
          ? await deleteBelow(client, key, fenced, terminal)
          : await client.delete(key, {
              recursive,
              ...(ifModRevision === undefined ? {} : { ifModRevision }),
              ...fenced,
            });
        const isDirectory = deletion.deleted === 0 && !recursive && (await hasKeysBelow(client, key));
        const isLock = isDirectory && (await hasContenders(client, key));
        return { outcome: deletion, history: client.historyId, isDirectory, isLock };
      },
    );
    const { deleted, revision } = outcome;
    if (deleted > 0 || output.structured) {
      output.document(
        { key, deleted, revision, ...historyJson(history) },
        () => `deleted ${count(deleted, "key")} at revision ${revision}\n`,
      );
    }
    if (isLock) {
      throw new CommandFailure(
        exitCode.failed,
        `${key}: no such key, but it is a lock: \`quorate unlock\` removes its holder, whereas --recursive would also fail its waiters`,
      );
    }
    if (isDirectory) {
      throw new CommandFailure(
        exitCode.failed,
        `${key}: no such key, but there are keys below it: add --recursive to delete those`,
      );
    }
    if (deleted === 0) throw nothingAt(key, prefix);
  },
});

/** Checks whether the first keys below a path are a lock's queue. Only for a hint, so it never fails. */
async function hasContenders(client: Quorate, key: string): Promise<boolean> {
  const options = { recursive: true, keysOnly: true, limit: SHOWN_PATHS_MAX };
  const below = await client.list(key, options).catch(() => undefined);
  return (
    below?.nodes.some(({ entry }) => entry !== undefined && queuePositionOf(entry)?.key === key) === true
  );
}

function nothingAt(key: string, prefix: string | undefined): CommandFailure {
  return prefix === undefined ? notFound(key, "no such key") : nothingBelow(key, prefix);
}

async function* walkSelectedPaths(
  client: Quorate,
  key: string,
  recursive: boolean,
  prefix: string | undefined,
): AsyncGenerator<string> {
  for await (const { path } of client.walk(key, { keysOnly: true })) {
    if (recursive ? isSelected(prefix, path) : path === key) yield path;
    if (!recursive) return;
  }
}

/** Shows what would be deleted, and asks for confirmation on a terminal. Scripts are not asked. */
async function confirmLoss(
  client: Quorate,
  key: string,
  { terminal, prefix }: CommandContext,
): Promise<void> {
  if (!terminal.canPrompt) return;
  const isKept = !isSelected(prefix, key) && (await client.get(key, { keysOnly: true })) !== undefined;
  const keys = (await client.stat(key)).keys - (isKept ? 1 : 0);
  if (keys === 0) return;
  let shown = 0;
  for await (const path of walkSelectedPaths(client, key, true, prefix)) {
    terminal.error(`  ${path}`);
    shown += 1;
    if (shown === SHOWN_PATHS_MAX) break;
  }
  if (keys > shown) terminal.error(`  … and ${count(keys - shown, "other")}`);
  if ((await terminal.confirm(`Delete ${count(keys, "key")}?`)) === true) return;
  throw new CommandFailure(exitCode.failed, `nothing was deleted`);
}

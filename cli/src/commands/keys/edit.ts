import { spawn } from "node:child_process";
import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { nameOf } from "#common/key-paths";
import { fenceOptions, readFence } from "../../arguments/fence-options.ts";
import { withClient } from "../../client/client.ts";
import { defineCommand } from "../../command.ts";
import { CommandFailure } from "../../errors/command-failure.ts";
import { exitCode } from "../../errors/exit-code.ts";
import { hasCode } from "../../errors/has-code.ts";
import { historyJson } from "../../output/json.ts";
import { isWindows } from "../../programs/platform.ts";
import { publishEdited } from "../config/edited-key.ts";
import { keptLease } from "./kept-lease.ts";

const LINE_FEED = 0x0a;
const DEFAULT_EDITOR = isWindows ? "notepad" : "vi";

/**
 * `quorate edit KEY`: opens a value in an editor and writes it back, unless somebody else changed it
 * meanwhile.
 */
export const edit = defineCommand({
  name: "edit",
  summary: "Edit a value in $VISUAL or $EDITOR; fails if the key changes concurrently",
  details:
    "A missing key is created, unless you leave the file empty. A leased key keeps its lease. A configuration's unleased document is validated and published if you may run `config set`. If the write fails, the error names a file with your text.",
  positionals: { key: { describe: "An absolute path", required: true, completes: "key" } },
  options: fenceOptions,
  examples: [
    ["quorate edit /app/config", "Use the editor from the environment, or vi"],
    ['EDITOR="code --wait" quorate edit /app/config', "Use another editor"],
  ],
  async run({ key, ...argv }, context) {
    const fenced = readFence(argv);
    const { env, canPrompt } = context.terminal;
    const chosen = env.VISUAL || env.EDITOR;
    if (!chosen && !canPrompt) {
      throw new CommandFailure(
        exitCode.usage,
        `edit: stdin is not a terminal, which ${DEFAULT_EDITOR} needs: set EDITOR to a command that edits a file, or use \`quorate put\``,
      );
    }
    const entry = await withClient(context, { session: "none" }, (client) => client.get(key));
    const before = entry?.value ?? new Uint8Array();
    const folder = await mkdtemp(join(tmpdir(), "quorate-edit-"));
    const file = join(folder, fileNameOf(key));
    let kept = false;
    try {
      await writeFile(file, before, { mode: 0o600 });
      await openEditor(chosen || DEFAULT_EDITOR, file);
      const after = withoutAddedNewline(before, await readFile(file));
      if (Buffer.compare(before, after) === 0) {
        context.terminal.error(`quorate: ${key} ${entry === undefined ? "was not created" : "is unchanged"}`);
        return;
      }
      kept = true;
      const ifModRevision = entry?.modRevision ?? 0;
      const { revision, history } = await withClient(context, { session: "brief" }, async (client) => {
        const edited = { key, value: after, modRevision: ifModRevision };
        // A publication would detach a key from its lease.
        const published = entry?.lease
          ? undefined
          : await publishEdited(client, context.terminal, edited, fenced).catch((error: unknown) => {
              if (!hasCode(error, "PERMISSION_DENIED")) throw error;
              context.terminal.error(
                "note: you may not publish this configuration, so the key is written as by `put`, without validation or a version",
              );
              return undefined;
            });
        const outcome =
          published ?? (await client.put(key, after, { ifModRevision, ...keptLease(entry), ...fenced }));
        return { revision: outcome.revision, history: client.historyId };
      });
      kept = false;
      context.output.document(
        { key, revision, ...historyJson(history) },
        () => `saved ${key} at revision ${revision}\n`,
      );
    } catch (error) {
      if (kept) context.terminal.error(`quorate: your text is in ${file}`);
      if (!hasCode(error, "COMPARE_FAILED")) throw error;
      throw new CommandFailure(
        exitCode.failed,
        `${key} was changed by another client in the meantime: edit it again`,
        {
          cause: error,
        },
      );
    } finally {
      if (!kept) await rm(folder, { recursive: true, force: true });
    }
  },
});

/** Names the file after the key, so that the editor recognizes its format. */
function fileNameOf(key: string): string {
  const name = nameOf(key) || "value";
  // On Windows, other characters and names such as CON have a meaning in a path or to the shell.
  return isWindows ? `key-${name.replace(/[^\w.-]/g, "_")}` : name;
}

/** Strips the trailing newline that editors add, if the original value had none. */
function withoutAddedNewline(before: Uint8Array, after: Buffer): Uint8Array {
  const isAdded = after.at(-1) === LINE_FEED && before.at(-1) !== LINE_FEED;
  // A new multi-line text keeps its final newline.
  const isNewText = before.length === 0 && after.indexOf(LINE_FEED) < after.length - 1;
  return isAdded && !isNewText ? after.subarray(0, -1) : after;
}

/** Runs the editor through a shell, because `editor` may include arguments. */
async function openEditor(editor: string, file: string): Promise<void> {
  // Leave Ctrl-C to the editor: exiting here would orphan it on the terminal.
  const ignored = (): void => {};
  process.on("SIGINT", ignored);
  const child = isWindows
    ? spawn(`${editor} "${file}"`, { shell: true, stdio: "inherit" })
    : spawn("sh", ["-c", `${editor} "$1"`, "sh", file], { stdio: "inherit" });
  const code = await new Promise<number | null>((resolve, reject) => {
    child.once("error", reject);
    child.once("close", resolve);
  }).finally(() => process.off("SIGINT", ignored));
  if (code !== 0)
    throw new CommandFailure(exitCode.failed, `the editor failed (${editor}); nothing was written`);
}

import { onceRecordPath } from "#common/recipes/recipe-state";
import { defineCommand } from "../../command.ts";
import { hasCode } from "../../errors/has-code.ts";
import { holdWhileRunning } from "./hold.ts";
import { holdOptions, readHoldTimes, readRequiredCommand } from "./hold-options.ts";
import { ownerNote } from "./owner-note.ts";

/** `quorate once KEY -- command`: runs a command on only one machine, until it has succeeded once. */
export const once = defineCommand({
  name: "once",
  summary: "Run a command once across all machines; if it fails, the next caller tries",
  details:
    "The first caller runs the command under a lock, and the others wait. If it exits with 0, the success is recorded in the key, and all current and future callers exit with 0 without running it; delete the key to run it again. If it fails, `quorate once` exits with the command's exit code, and the next caller tries. A command that is interrupted, such as by Ctrl-C, has not succeeded, whatever its exit code. If the machine fails just after the command has finished, the command may run again.",
  positionals: {
    key: {
      describe: "The key that records success, an absolute path",
      required: true,
      completes: "key",
      directory: true,
    },
  },
  options: holdOptions,
  afterDashes: "command…",
  examples: [
    [
      "quorate once /done/migration-17 -- ./migrate.sh 17",
      "Run a one-time setup step before a service starts on any machine",
    ],
  ],
  async run({ key, ...argv }, context) {
    await holdWhileRunning(context, readHoldTimes(argv), {
      noun: "lock",
      keyVariable: "QUORATE_LOCK_KEY",
      command: readRequiredCommand(context.afterDashes, "once", "once KEY -- COMMAND…"),
      isDone: async (client) => (await client.get(key)) !== undefined,
      async acquire(client, queueing) {
        const held = await client.lock(key, { ...queueing, value: ownerNote() });
        const { token, signal, releaseRequested } = held;
        return { key: held.key, token, signal, releaseRequested, giveUp: () => held.release() };
      },
      async succeeded(client, fence) {
        await client.put(key, new Date().toISOString(), { fence });
        // The command must not run again only because a quota has no room for this.
        await client.put(onceRecordPath(key), "", { fence }).catch((error: unknown) => {
          if (!hasCode(error, "QUOTA_EXCEEDED")) throw error;
          context.terminal.error(
            `quorate: a quota has no room for ${onceRecordPath(key)}, so \`import --prune\` may delete ${key}`,
          );
        });
      },
    });
  },
});

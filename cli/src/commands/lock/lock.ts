import { defineCommand } from "../../command.js";
import { holdWhileRunning } from "./hold.js";
import { holdOptions, readHeldCommand, readHoldTimes } from "./hold-options.js";
import { lockKeyOf } from "./lock-name.js";
import { ownerNote } from "./owner-note.js";

/**
 * `quorate lock KEY -- command`: runs a command while holding a lock, or without a command holds it until
 * Ctrl-C.
 */
export const lock = defineCommand({
  name: "lock",
  summary: "Run a command only while holding a lock",
  details:
    "The command gets QUORATE_LOCK_KEY and QUORATE_FENCING_TOKEN in its environment, and is killed (exit 5) if the lock may have been lost. `quorate lock` exits with the command's exit code. Without a command, it prints the token and holds the lock until Ctrl-C.",
  positionals: {
    key: { describe: "The lock, an absolute path", required: true, completes: "key" },
  },
  options: holdOptions,
  afterDashes: "command…",
  examples: [
    ["quorate lock /locks/backup -- ./backup.sh --full", "Run only one backup at a time"],
    ["quorate lock /locks/backup --wait 1s -- ./backup.sh", "Skip the backup if another is running"],
    [
      `quorate lock /locks/x -- sh -c 'quorate put /x done --fence-key "$QUORATE_LOCK_KEY" --fence-token "$QUORATE_FENCING_TOKEN"'`,
      "Make a write that is rejected if the lock was lost",
    ],
  ],
  async run(argv, context) {
    const [times, command] = [readHoldTimes(argv), readHeldCommand(context.afterDashes)];
    const path = await lockKeyOf(argv.key, context);
    await holdWhileRunning(context, times, {
      noun: "lock",
      keyVariable: "QUORATE_LOCK_KEY",
      command,
      async acquire(client, queueing) {
        const held = await client.lock(path, { ...queueing, value: ownerNote() });
        const { key, token, signal, releaseRequested } = held;
        return { key, token, signal, releaseRequested, giveUp: () => held.release() };
      },
    });
  },
});

import { wholeNumber } from "../../arguments/whole-number.ts";
import { defineCommand } from "../../command.ts";
import { CommandFailure } from "../../errors/command-failure.ts";
import { exitCode } from "../../errors/exit-code.ts";
import { acquireDetached, renewDetached } from "./detached.ts";
import { holdWhileRunning } from "./hold.ts";
import { holdOptions, readHoldTimes, readOptionalCommand } from "./hold-options.ts";
import { lockKeyOf } from "./lock-name.ts";
import { ownerNote } from "./owner-note.ts";

/**
 * `quorate lock KEY -- command`: runs a command while holding a lock, or without a command holds it until
 * Ctrl-C.
 */
export const lock = defineCommand({
  name: "lock",
  summary: "Run a command only while holding a lock",
  details:
    "The command gets QUORATE_LOCK_KEY and QUORATE_FENCING_TOKEN in its environment, and `quorate lock` exits with its exit code. Its writes with `quorate put` and the like are fenced by the lock. It ends before the next holder's command starts, unless the machine is paused: it gets SIGTERM if `quorate lock` dies or cannot renew the lock in time (exit 5), and SIGKILL after --kill-grace or as soon as the lock is lost. Without a command, `quorate lock` prints the token and holds the lock until Ctrl-C.",
  positionals: {
    key: { describe: "The lock, an absolute path", required: true, completes: "key" },
  },
  options: {
    ...holdOptions,
    detach: {
      type: "boolean",
      describe:
        "Print the token and exit; the lock stays held for --ttl, which is required, or until `quorate unlock`",
    },
    renew: {
      type: "string",
      value: "TOKEN",
      describe: "Restart the original TTL of a detached lock; exits 5 if it was lost",
    },
  },
  afterDashes: "command…",
  examples: [
    ["quorate lock /locks/backup -- ./backup.sh --full", "Run only one backup at a time"],
    ["quorate lock /locks/backup --wait 1s -- ./backup.sh", "Skip the backup if another is running"],
    ["quorate lock /locks/deploy --detach --ttl 10m", "Hold a lock across the steps of a pipeline"],
    ["quorate lock /locks/x -- quorate put /x done", "Make a write that is rejected if the lock was lost"],
  ],
  async run(argv, context) {
    const times = readHoldTimes(argv);
    const command = readOptionalCommand(context.afterDashes);
    const renewed = wholeNumber("renew", argv.renew, 1);
    const modes = [argv.detach, renewed !== undefined, command !== undefined];
    if (modes.filter(Boolean).length > 1) {
      throw new CommandFailure(
        exitCode.usage,
        "lock: --detach, --renew and running a command exclude each other",
      );
    }
    if (renewed !== undefined && argv.ttl !== undefined) {
      throw new CommandFailure(
        exitCode.usage,
        "lock: --renew restarts the TTL that was set with --detach, and cannot change it: omit --ttl",
      );
    }
    if (argv.detach && argv.ttl === undefined) {
      throw new CommandFailure(
        exitCode.usage,
        "lock: --detach needs --ttl, since nothing renews the lock: give more time than the work takes, such as --ttl 30m",
      );
    }
    const path = await lockKeyOf(argv.key, context);
    if (renewed !== undefined) return renewDetached(path, renewed, context);
    if (argv.detach) return acquireDetached(path, times, context);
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

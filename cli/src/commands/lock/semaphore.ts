import { wholeNumber } from "../../arguments/whole-number.ts";
import { defineCommand } from "../../command.ts";
import { holdWhileRunning } from "./hold.ts";
import { holdOptions, readHoldTimes, readOptionalCommand } from "./hold-options.ts";
import { ownerNote } from "./owner-note.ts";

/** `quorate semaphore KEY --permits N -- command`: runs a command while holding one of N permits. */
export const semaphore = defineCommand({
  name: "semaphore",
  summary: "Run a command only while holding a permit of a semaphore",
  details:
    "Works like `quorate lock`, and sets QUORATE_SEMAPHORE_KEY. A caller waits while as many as its own --permits are held, so the number can be changed one machine at a time.",
  positionals: {
    key: { describe: "The semaphore, an absolute path", required: true, completes: "key", directory: true },
  },
  options: {
    permits: { type: "string", value: "N", default: "1", describe: "Number of permits" },
    ...holdOptions,
  },
  afterDashes: "command…",
  examples: [
    [
      "quorate semaphore /semaphores/build --permits 3 -- make",
      "Run at most three builds at a time across all machines",
    ],
  ],
  async run(argv, context) {
    const permits = wholeNumber("permits", argv.permits, 1) ?? 1;
    await holdWhileRunning(context, readHoldTimes(argv), {
      noun: "permit",
      keyVariable: "QUORATE_SEMAPHORE_KEY",
      command: readOptionalCommand(context.afterDashes),
      async acquire(client, queueing) {
        const permit = await client.semaphore(argv.key, permits, { ...queueing, value: ownerNote() });
        const { token, signal, releaseRequested } = permit;
        return {
          key: argv.key,
          fence: permit,
          token,
          signal,
          releaseRequested,
          giveUp: () => permit.release(),
        };
      },
    });
  },
});

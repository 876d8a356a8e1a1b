import type { Message } from "@quorate/sdk";
import { wholeNumber } from "../../arguments/whole-number.js";
import { withClient } from "../../client/client.js";
import { defineCommand } from "../../command.js";
import { exitCode } from "../../errors/exit-code.js";
import { requireProcessGroups } from "../../programs/platform.js";
import { runProgram } from "../../programs/run-program.js";
import { interruptedBefore, untilInterrupted } from "../../signals/interruption.js";
import { readRequiredCommand } from "../lock/hold-options.js";

/** `quorate queue consume KEY -- command`: runs a command for each message, until Ctrl-C. */
export const queueConsume = defineCommand({
  name: "queue consume",
  summary: "Run a command for each message, until Ctrl-C",
  details:
    "The command gets the message on stdin, and QUORATE_LOCK_KEY, QUORATE_FENCING_TOKEN and QUORATE_ATTEMPT in its environment. If it exits with 0, the message is done; otherwise it is delivered again later, and after ten deliveries it is moved to the dead-letter queue (see `queue redrive`). The command is stopped if its message may be redelivered to another receiver. If `quorate` itself is killed by SIGKILL, the command keeps running, but writes with its token are rejected.",
  positionals: {
    key: { describe: "The queue, an absolute path", required: true, completes: "key", directory: true },
  },
  options: {
    concurrency: {
      type: "string",
      value: "N",
      default: "1",
      describe: "Number of messages to process concurrently",
    },
    count: {
      type: "string",
      short: "n",
      value: "COUNT",
      describe: "Exit after this many messages have succeeded",
    },
  },
  afterDashes: "command…",
  examples: [
    ["quorate queue consume /queues/mail -- ./send-mail.sh", "Process messages one at a time"],
    ["quorate queue consume /queues/mail --count 1 -- ./send-mail.sh", "Process only the next message"],
  ],
  async run(argv, context) {
    const concurrency = wholeNumber("concurrency", argv.concurrency, 1) ?? 1;
    const countMax = wholeNumber("count", argv.count, 1);
    let count = 0;
    const command = readRequiredCommand(context.afterDashes, "queue consume", "consume KEY -- COMMAND…");
    requireProcessGroups();
    const unusable = new AbortController();
    const work = async (signal: AbortSignal, message: Message): Promise<void> => {
      const environment = {
        QUORATE_LOCK_KEY: message.key,
        QUORATE_FENCING_TOKEN: String(message.token),
        QUORATE_ATTEMPT: String(message.attempt),
      };
      const code = await runProgram(command, { environment, input: message.value }, signal).catch(
        (error: unknown) => {
          // Stop consuming: the command would fail to start for every other message too.
          unusable.abort(error);
          throw error;
        },
      );
      if (code === exitCode.ok) {
        count += 1;
        return;
      }
      context.terminal.error(`quorate: ${command[0]} exited with ${code} for ${message.path}`);
      throw new Error(`exit code ${code}`);
    };
    const interruptedBy = await untilInterrupted(context.terminal, (signal) =>
      withClient(context, { session: "lasting", signal }, async (client) => {
        const ending = AbortSignal.any([signal, unusable.signal]);
        await client.queue(argv.key).consume(work, { signal: ending, concurrency, countMax });
        unusable.signal.throwIfAborted();
      }),
    );
    // Ctrl-C counts as success unless `--count` was given.
    if (interruptedBy !== undefined && countMax !== undefined && count < countMax) {
      throw interruptedBefore(`message ${count + 1} of ${countMax}`, interruptedBy);
    }
  },
});

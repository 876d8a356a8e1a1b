import { JobFailed, type Message, type Quorate } from "#sdk";
import { fenceVariables } from "../../arguments/job-fence.ts";
import { wholeNumber } from "../../arguments/whole-number.ts";
import { withClient } from "../../client/client.ts";
import { defineCommand } from "../../command.ts";
import { exitCode } from "../../errors/exit-code.ts";
import { requireProcessGroups } from "../../programs/platform.ts";
import { interruptedBefore, untilInterrupted } from "../../signals/interruption.ts";
import { runHeldCommand } from "../lock/held-command.ts";
import { jobOptions, readJobTimes, readRequiredCommand } from "../lock/hold-options.ts";

/** `quorate queue consume KEY -- command`: runs a command for each message, until Ctrl-C. */
export const queueConsume = defineCommand({
  name: "queue consume",
  summary: "Run a command for each message, until Ctrl-C",
  details:
    "The command gets the message on stdin, and QUORATE_LOCK_KEY, QUORATE_FENCING_TOKEN and QUORATE_ATTEMPT in its environment. If it exits with 0, the message is done; otherwise it is delivered again later, and after ten deliveries it is moved to the dead-letter queue (see `queue redrive`). It is stopped like the command of `quorate lock`, so that it ends before another receiver gets its message. If it is stopped, also by Ctrl-C, the message is not done, whatever the exit code. Up to ten deliveries that Ctrl-C or SIGTERM interrupts do not count.",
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
    ...jobOptions,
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
    const times = readJobTimes(argv);
    requireProcessGroups();
    const unusable = new AbortController();
    const work = async (client: Quorate, stop: AbortSignal, message: Message): Promise<void> => {
      const env = {
        QUORATE_LOCK_KEY: message.key,
        ...fenceVariables(message),
        QUORATE_ATTEMPT: String(message.attempt),
      };
      const attachment = { kind: "background", input: message.value, stop } as const;
      const job = { command, env, client, ownership: message.signal, times, attachment };
      const { exitCode: code, loss } = await runHeldCommand(job).catch((error: unknown) => {
        // Stop consuming: the command would fail to start for every other message too.
        unusable.abort(error);
        throw error;
      });
      // A command that was stopped may exit with 0 without having done its work.
      if (loss !== undefined || stop.aborted) {
        const why = loss?.message ?? "the consumer is ending";
        context.terminal.error(
          `quorate: ${command[0]} was stopped for ${message.path}, so the message is not done: ${why}`,
        );
        // The reason of the abort tells `consume` that the job has not failed.
        stop.throwIfAborted();
        throw new JobFailed(`stopped: ${why}`);
      }
      if (code !== exitCode.ok) {
        context.terminal.error(`quorate: ${command[0]} exited with ${code} for ${message.path}`);
        throw new JobFailed(`exit code ${code}`);
      }
      count += 1;
    };
    const interruptedBy = await untilInterrupted(context.terminal, (signal) =>
      withClient(
        context,
        { session: "lasting", sessionTtlMs: times.sessionTtlMs, signal },
        async (client) => {
          const ending = AbortSignal.any([signal, unusable.signal]);
          await client.queue(argv.key).consume((stop, message) => work(client, stop, message), {
            signal: ending,
            drainMs: 0,
            // `work` has printed the failure.
            onFailure: () => undefined,
            concurrency,
            countMax,
          });
          unusable.signal.throwIfAborted();
        },
      ),
    );
    // Ctrl-C counts as success unless `--count` was given.
    if (interruptedBy !== undefined && countMax !== undefined && count < countMax) {
      throw interruptedBefore(`message ${count + 1} of ${countMax}`, interruptedBy);
    }
  },
});

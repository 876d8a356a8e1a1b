import { parseDurationMs } from "../../arguments/duration.ts";
import { wholeNumber } from "../../arguments/whole-number.ts";
import { withClient } from "../../client/client.ts";
import { defineCommand } from "../../command.ts";
import { CommandFailure } from "../../errors/command-failure.ts";
import { exitCode } from "../../errors/exit-code.ts";
import { interruptedBefore, listenForInterruption } from "../../signals/interruption.ts";

/** `quorate barrier KEY --parties N`: blocks until N parties have reached the barrier. */
export const barrier = defineCommand({
  name: "barrier",
  summary: "Wait until a given number of parties have arrived, then continue together",
  details:
    "Prints the number of the round, which is the same for all parties. All callers must specify the same number of parties; extra callers wait for the next round.",
  positionals: {
    key: { describe: "The barrier, an absolute path", required: true, completes: "key", directory: true },
  },
  options: {
    parties: { type: "string", value: "N", default: "2", describe: "Number of parties" },
    wait: {
      type: "string",
      value: "TIME",
      describe: "Exit with 1 after waiting this long (default: wait indefinitely)",
    },
  },
  examples: [
    [
      "quorate barrier /barriers/load-test --parties 5 && ./load-test",
      "Make five machines start at the same moment",
    ],
  ],
  async run(argv, context) {
    const parties = wholeNumber("parties", argv.parties, 1) ?? 1;
    const timeoutMs = argv.wait === undefined ? undefined : parseDurationMs("wait", argv.wait);
    // If interrupted, leave the barrier before exiting so that this party is not counted.
    const interruption = listenForInterruption();
    try {
      const { signal } = interruption;
      const round = await withClient(context, { session: "lasting" }, async (client) => {
        const entered = await client.barrier(argv.key, parties, { signal, timeoutMs });
        return entered.round;
      });
      context.output.document({ key: argv.key, round }, () => `${round}\n`);
    } catch (error) {
      if (interruption.by !== undefined) throw interruptedBefore("all parties had arrived", interruption.by);
      if (!isLate(error)) throw error;
      throw new CommandFailure(exitCode.failed, `${argv.key}: not all parties arrived within --wait`, {
        cause: error,
      });
    } finally {
      interruption.stop();
    }
  },
});

function isLate(error: unknown): boolean {
  return error instanceof Error && "code" in error && error.code === "DEADLINE_EXCEEDED";
}

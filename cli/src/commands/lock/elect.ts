import { withClient } from "../../client/client.ts";
import { type CommandContext, defineCommand } from "../../command.ts";
import { CommandFailure } from "../../errors/command-failure.ts";
import { exitCode } from "../../errors/exit-code.ts";
import { untilInterrupted } from "../../signals/interruption.ts";
import { holdWhileRunning } from "./hold.ts";
import { type HoldTimes, holdOptions, readHoldTimes, readOptionalCommand } from "./hold-options.ts";
import { lockKeyOf } from "./lock-name.ts";

/**
 * `quorate elect KEY NAME -- command`: runs a command while holding the leadership. Can also show or watch
 * the current leader.
 */
export const elect = defineCommand({
  name: "elect",
  summary: "Run a command only while this process is the leader, or show the leader",
  details:
    "If you specify a name, this process campaigns for leadership and runs the command while it is the leader. It works like `quorate lock`, and sets QUORATE_ELECTION_KEY. Without a name, it prints the leader, or exits with 1 if there is none.",
  positionals: {
    key: { describe: "The election, an absolute path", required: true, completes: "key" },
    name: { describe: "This candidate's name, visible to other clients" },
  },
  options: {
    observe: { type: "boolean", describe: "Print every change of leader until Ctrl-C" },
    ...holdOptions,
  },
  afterDashes: "command…",
  examples: [
    [
      "quorate elect /leader/scheduler $(hostname) -- ./scheduler",
      "Run the scheduler on only one of several machines",
    ],
    ["quorate elect /leader/scheduler", "Show the current leader"],
  ],
  async run(argv, context) {
    const { name, observe } = argv;
    if (name === undefined && context.afterDashes !== undefined) {
      throw new CommandFailure(
        exitCode.usage,
        "elect: specify the candidate's name: elect KEY NAME -- COMMAND…",
      );
    }
    const key = await lockKeyOf(argv.key, context);
    if (observe) {
      if (name !== undefined) throw new CommandFailure(exitCode.usage, "elect: --observe takes no <name>");
      return observeLeaders(key, context);
    }
    return name === undefined ? printLeader(key, context) : lead(key, name, readHoldTimes(argv), context);
  },
});

function lead(key: string, name: string, times: HoldTimes, context: CommandContext): Promise<void> {
  return holdWhileRunning(context, times, {
    noun: "leadership",
    keyVariable: "QUORATE_ELECTION_KEY",
    command: readOptionalCommand(context.afterDashes),
    async acquire(client, queueing) {
      const leadership = await client.campaign(key, name, queueing);
      const { token, signal, releaseRequested } = leadership;
      return { key, token, signal, releaseRequested, giveUp: () => leadership.resign() };
    },
  });
}

async function printLeader(key: string, context: CommandContext): Promise<void> {
  const leader = await withClient(context, { session: "none" }, (client) => client.leader(key));
  if (leader === undefined) throw new CommandFailure(exitCode.failed, `${key}: there is no leader`);
  const { name, token } = leader;
  context.output.document({ key, name, token }, () => `${name}\n`);
}

async function observeLeaders(key: string, context: CommandContext): Promise<void> {
  await untilInterrupted(context.terminal, (signal) =>
    withClient(context, { session: "none", signal }, async (client) => {
      for await (const leader of client.observe(key, { signal })) {
        const { name, token } = leader ?? { name: null, token: null };
        await context.output.event(
          () => ({ key, name, token }),
          () => (name === null ? "(no leader)\n" : `${name}\t${token}\n`),
        );
      }
    }),
  );
}

import { JobFailed, type QuorateError } from "#sdk";
import { fenceVariables } from "../../arguments/job-fence.ts";
import { withClient } from "../../client/client.ts";
import { defineCommand } from "../../command.ts";
import { CommandFailure } from "../../errors/command-failure.ts";
import { exitCode } from "../../errors/exit-code.ts";
import { hasCode } from "../../errors/has-code.ts";
import { requireProcessGroups } from "../../programs/platform.ts";
import { untilInterrupted } from "../../signals/interruption.ts";
import { runHeldCommand } from "../lock/held-command.ts";
import { jobOptions, readJobTimes, readRequiredCommand } from "../lock/hold-options.ts";

/**
 * `quorate cron KEY PATTERN -- command`: runs a command on a schedule. Each run happens on only one of the
 * participating machines.
 */
export const cron = defineCommand({
  name: "cron",
  summary: "Run a command on a cron schedule, on one machine at a time, until Ctrl-C",
  details:
    "Start it on every machine: one runs the command, and another takes over if it fails. The command starts at most once per scheduled time, with QUORATE_LOCK_KEY, QUORATE_FENCING_TOKEN and QUORATE_DUE (when it was due) in its environment. It is stopped like that of `quorate lock`, so that it ends before another machine takes over. A run that fails is recorded, and the schedule continues.",
  positionals: {
    key: { describe: "The job, an absolute path", required: true, completes: "key", directory: true },
    pattern: {
      describe: 'The schedule, as minute, hour, day, month and day of the week, such as "0 3 * * *"',
      required: true,
    },
  },
  options: {
    timezone: {
      type: "string",
      value: "NAME",
      default: "UTC",
      describe: "Time zone of the pattern, such as Europe/Berlin",
    },
    ...jobOptions,
  },
  afterDashes: "command…",
  examples: [['quorate cron /jobs/report "0 3 * * *" -- ./report.sh', "Run a job at 03:00 every night"]],
  async run(argv, context) {
    const { terminal } = context;
    const command = readRequiredCommand(context.afterDashes, "cron", "cron KEY PATTERN -- COMMAND…");
    const times = readJobTimes(argv);
    requireProcessGroups();
    const onFailure = ({ error }: { readonly error: QuorateError }): void => {
      let shown: Error = error;
      while (shown instanceof JobFailed && shown.cause instanceof Error) shown = shown.cause;
      terminal.error(`quorate: ${shown.message}`);
    };
    const interruptedBy = await untilInterrupted(terminal, (signal) =>
      withClient(context, { session: "lasting", sessionTtlMs: times.sessionTtlMs, signal }, (client) =>
        client.everyCron(
          argv.key,
          argv.pattern,
          async (_stop, { key, token, at, signal: ownership }) => {
            const due = at.toISOString();
            const env = { QUORATE_LOCK_KEY: key, ...fenceVariables({ key, token }), QUORATE_DUE: due };
            const attachment = { kind: "background", input: undefined, stop: signal } as const;
            const { exitCode: code, loss } = await runHeldCommand({
              command,
              env,
              client,
              ownership,
              times,
              attachment,
            }).catch(rethrowAsReason);
            if (loss !== undefined) {
              const stopped = `${command[0]} was stopped for ${due}: ${loss.message}`;
              // The SDK records a run that has lost its lock as interrupted.
              if (!ownership.aborted) throw new JobFailed(stopped);
              terminal.error(`quorate: ${stopped}`);
            } else if (code !== exitCode.ok && !signal.aborted) {
              throw new JobFailed(`${command[0]} exited with ${code} for ${due}`);
            }
          },
          { signal, drainMs: 0, timezone: argv.timezone, onFailure },
        ),
      ).catch(rethrowAsUsage),
    );
    // Without a signal, the schedule ends only when the pattern matches no future time.
    if (interruptedBy === undefined)
      throw new CommandFailure(exitCode.usage, `cron: "${argv.pattern}" matches no future time`);
  },
});

/** The job's record does not get the message, since a misquoted command has its arguments in its name. */
function rethrowAsReason(error: unknown): never {
  throw error instanceof CommandFailure
    ? new JobFailed("its command could not be run", { cause: error })
    : error;
}

/** Rethrows the SDK's argument error with the name of this command in place of the SDK method. */
function rethrowAsUsage(error: unknown): never {
  if (!hasCode(error, "INVALID_ARGUMENT")) throw error;
  throw new CommandFailure(exitCode.usage, error.message.replace(/^everyCron:/, "cron:"));
}

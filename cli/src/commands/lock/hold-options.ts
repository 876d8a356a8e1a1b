import { parseDurationMs } from "../../arguments/duration.js";
import type { Options } from "../../arguments/option.js";
import { CommandFailure } from "../../errors/command-failure.js";
import { exitCode } from "../../errors/exit-code.js";

/** Options of commands that hold a lock, permit or leadership. */
export const holdOptions = {
  wait: {
    type: "string",
    value: "TIME",
    describe: "Exit with 1 if not acquired within this time; 0 does not wait (default: wait indefinitely)",
  },
  ttl: {
    type: "string",
    value: "TIME",
    default: "10s",
    describe: "How long ownership lasts after this process dies or is disconnected",
  },
  killGrace: {
    type: "string",
    value: "TIME",
    default: "5s",
    describe: "Time that the command gets between SIGTERM and SIGKILL after the lock is lost",
  },
} as const satisfies Options;

/** The hold options in milliseconds. */
export interface HoldTimes {
  readonly waitMs: number | undefined;
  readonly sessionTtlMs: number;
  readonly killGraceMs: number;
}

/** Checks the hold options. */
export function readHoldTimes(argv: {
  wait?: string | undefined;
  ttl: string;
  killGrace: string;
}): HoldTimes {
  return {
    waitMs: argv.wait === undefined ? undefined : waitMsOf(argv.wait),
    sessionTtlMs: parseDurationMs("ttl", argv.ttl),
    killGraceMs: parseDurationMs("kill-grace", argv.killGrace),
  };
}

function waitMsOf(wait: string): number {
  return /^0(?:ms|s)?$/.test(wait) ? 0 : parseDurationMs("wait", wait);
}

/**
 * Returns the command after `--`. Without `--`, returns undefined, which means holding until Ctrl-C.
 *
 * @throws CommandFailure (usage) when the command is missing or empty, which usually comes from an unset
 * shell variable.
 */
export function readHeldCommand(
  afterDashes: readonly string[] | undefined,
): readonly [program: string, ...args: string[]] | undefined {
  if (afterDashes === undefined) return undefined;
  const [program, ...args] = afterDashes;
  if (program === undefined || program.trim() === "") {
    throw new CommandFailure(
      exitCode.usage,
      "the command after -- is empty; omit -- to wait until Ctrl-C instead",
    );
  }
  return [program, ...args];
}

/**
 * Returns the required command after `--`.
 *
 * @throws CommandFailure (usage) that includes `usage`, if the command is missing.
 */
export function readRequiredCommand(
  afterDashes: readonly string[] | undefined,
  name: string,
  usage: string,
): readonly [program: string, ...args: string[]] {
  const command = readHeldCommand(afterDashes);
  if (command !== undefined) return command;
  throw new CommandFailure(exitCode.usage, `${name}: specify the command to run: ${usage}`);
}

import { parseDurationMs } from "../../arguments/duration.js";
import type { Options } from "../../arguments/option.js";
import { CommandFailure } from "../../errors/command-failure.js";
import { exitCode } from "../../errors/exit-code.js";
import { silenceLimitMs } from "./early-stop.js";

/** The shortest silence after which --stop-early may stop a command. An election takes almost as long. */
const SILENCE_MS_MIN = 2_000;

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
    describe:
      "Time that the command gets between SIGTERM and SIGKILL after the lock is lost; the next holder may already be running",
  },
  stopEarly: {
    type: "boolean",
    describe:
      "If the cluster stops responding, send SIGTERM early enough, and SIGKILL at the latest when the lock may be lost, so that the command never overlaps the next holder's",
  },
} as const satisfies Options;

/** The hold options in milliseconds. */
export interface HoldTimes {
  readonly waitMs: number | undefined;
  readonly sessionTtlMs: number;
  readonly killGraceMs: number;
  /** With --stop-early, how long the cluster may be silent before the command is stopped. */
  readonly silenceMs: number | undefined;
}

/** Checks the hold options. */
export function readHoldTimes(argv: {
  wait?: string | undefined;
  ttl: string;
  killGrace: string;
  stopEarly: boolean;
}): HoldTimes {
  const waitMs = argv.wait === undefined ? undefined : waitMsOf(argv.wait);
  const sessionTtlMs = parseDurationMs("ttl", argv.ttl);
  const killGraceMs = parseDurationMs("kill-grace", argv.killGrace);
  const silenceMs = argv.stopEarly ? silenceLimitMs(sessionTtlMs, killGraceMs) : undefined;
  if (silenceMs !== undefined && silenceMs < SILENCE_MS_MIN) {
    throw new CommandFailure(
      exitCode.usage,
      `--stop-early: --ttl ${argv.ttl} leaves too little time before --kill-grace ${argv.killGrace}: raise --ttl or lower --kill-grace`,
    );
  }
  return { waitMs, sessionTtlMs, killGraceMs, silenceMs };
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
export function readOptionalCommand(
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
  const command = readOptionalCommand(afterDashes);
  if (command !== undefined) return command;
  throw new CommandFailure(exitCode.usage, `${name}: specify the command to run: ${usage}`);
}

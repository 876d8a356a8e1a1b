import { parseDurationMs } from "../../arguments/duration.ts";
import type { ArgumentsOf, Options } from "../../arguments/option.ts";
import { CommandFailure } from "../../errors/command-failure.ts";
import { exitCode } from "../../errors/exit-code.ts";

/** The fraction of the TTL within which a command must be dead. The rest allows for clock drift and kill. */
const TTL_SHARE = 0.9;

/**
 * How long the cluster may be silent before a command is stopped, with the default TTL. The command then
 * survives any outage that a session of the SDK's default TTL is sure to survive.
 */
const DEFAULT_SILENCE_MS = 8_500;

/** The default grace period, unless that is more than a third of the TTL. */
const DEFAULT_GRACE_MS = 5_000;

/** The shortest silence that --kill-grace may leave. An election takes almost as long. */
const SILENCE_MS_MIN = 2_000;

/** Options of commands that run a job under an ownership. */
export const jobOptions = {
  ttl: {
    type: "string",
    value: "TIME",
    usual: "15s, or more with a longer --kill-grace",
    describe: "How long ownership lasts after this process dies or is disconnected",
  },
  killGrace: {
    type: "string",
    value: "TIME",
    usual: "5s, or a third of a shorter --ttl",
    describe:
      "Time between SIGTERM and SIGKILL. If the cluster stops responding, it starts early enough to end before --ttl does",
  },
} as const satisfies Options;

/** Options of commands that wait for a lock, permit or leadership, and hold it. */
export const holdOptions = {
  wait: {
    type: "string",
    value: "TIME",
    describe: "Exit with 1 if not acquired within this time; 0 does not wait (default: wait indefinitely)",
  },
  ...jobOptions,
} as const satisfies Options;

/** When a job is stopped, in milliseconds. */
export interface JobTimes {
  readonly sessionTtlMs: number;
  /** How long the cluster may be silent before the command gets SIGTERM. */
  readonly silenceMs: number;
  /** How long the command has between SIGTERM and SIGKILL. */
  readonly killGraceMs: number;
}

/** The hold options in milliseconds. */
export interface HoldTimes extends JobTimes {
  readonly waitMs: number | undefined;
}

/** Checks the job options. Each of the two follows the other unless it is given. */
export function readJobTimes({
  ttl,
  killGrace,
}: ArgumentsOf<Record<never, never>, typeof jobOptions>): JobTimes {
  const givenGraceMs = killGrace === undefined ? undefined : parseDurationMs("kill-grace", killGrace);
  const roomyTtlMs = Math.round(
    (DEFAULT_SILENCE_MS + Math.max(givenGraceMs ?? 0, DEFAULT_GRACE_MS)) / TTL_SHARE,
  );
  const sessionTtlMs = ttl === undefined ? roomyTtlMs : parseDurationMs("ttl", ttl);
  const usualGraceMs = Math.min(DEFAULT_GRACE_MS, sessionTtlMs / 3);
  const killGraceMs = givenGraceMs ?? usualGraceMs;
  const silenceMs = TTL_SHARE * sessionTtlMs - killGraceMs;
  if (killGraceMs > usualGraceMs && silenceMs < SILENCE_MS_MIN) {
    throw new CommandFailure(
      exitCode.usage,
      `--ttl ${ttl} leaves too little time before --kill-grace ${killGrace}, which must end before the TTL does: raise --ttl or lower --kill-grace`,
    );
  }
  return { sessionTtlMs, silenceMs, killGraceMs };
}

/** Checks the hold options. */
export function readHoldTimes(argv: ArgumentsOf<Record<never, never>, typeof holdOptions>): HoldTimes {
  return { ...readJobTimes(argv), waitMs: argv.wait === undefined ? undefined : waitMsOf(argv.wait) };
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

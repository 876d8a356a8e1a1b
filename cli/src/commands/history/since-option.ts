import { parseTime, timeExamples } from "#common/point-in-time";
import { CommandFailure } from "../../errors/command-failure.ts";
import { exitCode } from "../../errors/exit-code.ts";

/** The option `--since` of the commands that list changes. */
export const sinceOption = {
  since: { type: "string", value: "TIME", describe: `Show only changes after this time: ${timeExamples}` },
} as const;

/** Returns the time of `--since` in milliseconds since 1970. @throws CommandFailure (usage). */
export function sinceMsOf(since: string | undefined): number | undefined {
  if (since === undefined) return undefined;
  const sinceMs = parseTime(since, Date.now());
  if (sinceMs !== undefined) return sinceMs;
  throw new CommandFailure(exitCode.usage, `--since: "${since}" is not a time; write ${timeExamples}`);
}

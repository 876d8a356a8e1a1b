import { BadArgument } from "../../arguments/bad-argument.ts";
import { optionsOf } from "../../arguments/option-reader.ts";
import { durationOrInfinity, durationOrZero, nonEmptyText } from "../../arguments/readers.ts";
import { runOptions } from "../ownership/arguments.ts";
import { CronSchedule } from "./cron-schedule.ts";
import type { CronOptions } from "./options.ts";

/** Validates a cron pattern: five fields, or six with seconds first. */
export function cronPattern(value: unknown): string {
  return validated(nonEmptyText(value), (pattern) => new CronSchedule(pattern, "UTC"));
}

/** Validates a time zone name against those known to this machine. */
function timezone(value: unknown): string {
  return validated(nonEmptyText(value), (name) => new Intl.DateTimeFormat("en", { timeZone: name }));
}

function validated(text: string, read: (text: string) => unknown): string {
  try {
    read(text);
    return text;
  } catch (cause) {
    throw new BadArgument(cause instanceof Error ? cause.message : String(cause), { cause });
  }
}

export const cronOptions = optionsOf<CronOptions>({
  ...runOptions.readers,
  timezone,
  drainMs: durationOrZero,
  holdMaxMs: durationOrInfinity,
});

import { BadArgument } from "../../arguments/bad-argument.js";
import { optionsOf } from "../../arguments/option-reader.js";
import { durationOrInfinity, durationOrZero, nonEmptyText } from "../../arguments/readers.js";
import { runOptions } from "../ownership/arguments.js";
import { CronSchedule } from "./cron-schedule.js";
import type { CronOptions } from "./options.js";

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

import type { JobRecord } from "#common/recipes/job-record";
import { CronSchedule } from "./cron-schedule.ts";

/** How many past times are compared. Two schedules that differ that often have next to nothing in common. */
const COMPARED_TIMES_MAX = 100;

/** What a process knows about a job when it has acquired the lock. */
export interface StoredJob {
  /** The time in the job's key; undefined for a new job. */
  readonly through: Date | undefined;
  readonly record: JobRecord | undefined;
}

/** Where the new holder of a job's lock continues. */
export interface Takeover {
  /** Scheduled times after this one are due. */
  readonly through: Date;
  /** An earlier time that was missed, and is still due. */
  readonly missed?: Date;
}

/**
 * Decides which past times are due. The schedule in force is that of the process that holds the lock, so
 * old and new versions of an application may alternate.
 *
 * Invariant: a past time is due only if the schedule that was then in force has it, and so does this one.
 * Without a record, the earlier schedule is taken to be this one if the time in the key fits it.
 */
export function planTakeover({ through, record }: StoredJob, schedule: CronSchedule, now: Date): Takeover {
  if (through === undefined) return { through: now };
  const fromNow = { through: through > now ? through : now };
  if (record?.through !== through.toISOString()) {
    // The time is that of the last run or, if it has a fraction, of the job's creation.
    return through.getUTCMilliseconds() !== 0 || schedule.includes(through) ? { through } : fromNow;
  }
  if (hasSchedule(record, schedule)) return { through };
  const missed = latestOfBoth(record, schedule, through, now);
  return missed === undefined ? fromNow : { ...fromNow, missed };
}

/** Whether the record has this schedule. */
export function hasSchedule({ pattern, timezone }: JobRecord, schedule: CronSchedule): boolean {
  return pattern === schedule.pattern && timezone === schedule.timezone;
}

/** The latest time after `through`, and not after `now`, that both schedules have. */
function latestOfBoth(record: JobRecord, schedule: CronSchedule, through: Date, now: Date): Date | undefined {
  const stored = scheduleOf(record);
  let time = stored?.latest(now);
  for (
    let compared = 0;
    time !== undefined && time > through && compared < COMPARED_TIMES_MAX;
    compared += 1
  ) {
    const own = schedule.latest(time);
    if (own?.getTime() === time.getTime()) return time;
    time = own && stored?.latest(own);
  }
  return undefined;
}

/** Returns undefined if this process does not know the record's pattern or time zone. */
function scheduleOf({ pattern, timezone }: JobRecord): CronSchedule | undefined {
  try {
    return new CronSchedule(pattern, timezone);
  } catch {
    return undefined;
  }
}

import type { JobRecord } from "#common/recipes/job-record";
import type { CronSchedule } from "./cron-schedule.js";

/** What a process finds in a job's keys when it has acquired the lock. */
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
 */
export function planTakeover({ through, record }: StoredJob, schedule: CronSchedule, now: Date): Takeover {
  if (through === undefined) return { through: now };
  const fromNow = { through: through > now ? through : now };
  if (record?.through !== through.toISOString()) {
    // Only the time is known. It is that of the last run or, if it has a fraction, of the job's creation.
    const fitsSchedule = through.getUTCMilliseconds() !== 0 || schedule.includes(through);
    return fitsSchedule ? { through } : fromNow;
  }
  if (hasSchedule(record, schedule)) return { through };
  const next = record.next === undefined ? undefined : new Date(record.next);
  return next !== undefined && next <= now && schedule.includes(next)
    ? { ...fromNow, missed: next }
    : fromNow;
}

/** Whether the record has this schedule. */
export function hasSchedule({ pattern, timezone }: JobRecord, schedule: CronSchedule): boolean {
  return pattern === schedule.pattern && timezone === schedule.timezone;
}

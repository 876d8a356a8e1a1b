import { Cron } from "croner";

/** Computes the scheduled times of a cron pattern. */
export class CronSchedule {
  readonly pattern: string;
  readonly timezone: string;
  readonly #cron: Cron;

  /** Throws if the pattern or the IANA name of the time zone is invalid, or if the pattern never matches. */
  constructor(pattern: string, timezone: string) {
    try {
      new Cron(pattern, { paused: true });
    } catch (cause) {
      const reason = cause instanceof Error ? cause.message.replace(/^CronPattern: /, "") : String(cause);
      const fields = "minute 0-59, hour 0-23, day 1-31, month 1-12, day of the week 0-7";
      throw new Error(`"${pattern}" is not a cron pattern (${fields}): ${reason}`, { cause });
    }
    this.pattern = pattern;
    this.timezone = timezone;
    // By default, croner treats a list or a range like a wildcard, and skips or repeats it when clocks change.
    this.#cron = new Cron(pattern, { timezone, fixedTimeRule: "no-wildcard" });
    if (this.after(new Date(0)) === undefined) throw new Error(`"${pattern}" never matches`);
  }

  /** Returns the first scheduled time after `time`, or undefined if there is none. */
  after(time: Date): Date | undefined {
    return this.#cron.nextRun(time) ?? undefined;
  }

  /** Whether `time` is a scheduled time. */
  includes(time: Date): boolean {
    return this.after(new Date(time.getTime() - 1))?.getTime() === time.getTime();
  }

  /**
   * Returns the next scheduled time after `last`, or the latest one if several were missed. Undefined if
   * there are no more.
   */
  next(last: Date, now: Date): Date | undefined {
    const next = this.after(last);
    if (next === undefined || next > now) return next;
    return this.latest(now) ?? next;
  }

  /** Returns the latest scheduled time at or before `time`, or undefined if there is none. */
  latest(time: Date): Date | undefined {
    // `previousRuns` excludes the given moment.
    return this.#cron.previousRuns(1, new Date(time.getTime() + 1))[0];
  }
}

import type { DrainOptions, RunListeners } from "../ownership/options.ts";

/** Options of `everyCron`. */
export interface CronOptions extends DrainOptions, RunListeners {
  /**
   * The IANA time zone of the pattern, such as "Europe/Berlin". Default "UTC", so that all machines agree.
   */
  readonly timezone?: string | undefined;
  /**
   * Milliseconds after which a run is abandoned: its signal is aborted, `onFailure` is called, and the job's
   * lock is released, so that the schedule continues. Default: no limit.
   */
  readonly holdMaxMs?: number | undefined;
}

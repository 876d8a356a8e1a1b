import type { RunFailure, RunOptions } from "../ownership/options.js";

/** Options of `everyCron`. */
export interface CronOptions extends RunOptions {
  /**
   * Called after each run that fails. An error of the SDK is passed as it is, and any other as the `cause` of
   * JobFailed. An error from this callback becomes an uncaught exception. Default: emit a process warning.
   */
  readonly onFailure?: ((failure: RunFailure) => void) | undefined;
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

import type { RunOptions } from "../ownership/options.js";

/** Options of `everyCron`. */
export interface CronOptions extends RunOptions {
  /**
   * The IANA time zone of the pattern, such as "Europe/Berlin". Default "UTC", so that all machines agree.
   */
  readonly timezone?: string | undefined;
}

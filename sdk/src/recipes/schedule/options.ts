import type { RunOptions } from "../ownership/options.js";

/** Options of `everyCron`. */
export interface CronOptions extends RunOptions {
  /**
   * IANA name of the time zone of the pattern: "Europe/Berlin". Default "UTC", the same for every machine.
   */
  readonly timezone?: string | undefined;
}

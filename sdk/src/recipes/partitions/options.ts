import type { QuorateError } from "../../errors/quorate-error.js";
import type { CallOptions } from "../../process/call-options.js";
import type { RunListeners } from "../ownership/options.js";

/** Options of `partitions`. `timeoutMs` and `signal` bound the joining, not the work. */
export interface PartitionsOptions extends CallOptions, RunListeners {
  /**
   * Unique among the workers of the group, without "/". A worker that returns under the same id before the
   * group has settled gets its partitions back. Default random.
   */
  readonly id?: string | undefined;
  /** Its share of the partitions relative to the other workers: a whole number from 1 to 1,000. Default 1. */
  readonly weight?: number | undefined;
  /**
   * How long the work on a partition may go on after it was told to stop, in milliseconds. After that the
   * partition is given up anyway, and fences refuse what the work still writes. Default 30,000.
   */
  readonly drainMs?: number | undefined;
  /**
   * How long the set of workers must stay the same before partitions move, in milliseconds, so that workers
   * that come or go together cause one change. Default 1,000.
   */
  readonly settleMs?: number | undefined;
  /**
   * Called when the worker should have partitions but has owned none for half a minute, and again after each
   * further one. The error says what is in the way, as far as that is known. If it throws itself, that is an
   * uncaught exception of the process. Default: a warning of the process, the first time.
   */
  readonly onIdle?: ((reason: QuorateError) => void) | undefined;
}

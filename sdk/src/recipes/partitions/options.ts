import type { QuorateError } from "../../errors/quorate-error.ts";
import type { CallOptions } from "../../process/call-options.ts";
import type { RunListeners } from "../ownership/options.ts";

/** Options of `partitions`. `timeoutMs` and `signal` apply to joining the group, not to the work. */
export interface PartitionsOptions extends CallOptions, RunListeners {
  /**
   * A worker ID that is unique within the group, without "/". A worker that rejoins with the same ID before
   * the group rebalances (see `settleMs`) gets its partitions back. Default: a random ID.
   */
  readonly id?: string | undefined;
  /** Its share of the partitions relative to the other workers: a whole number from 1 to 1,000. Default 1. */
  readonly weight?: number | undefined;
  /**
   * Milliseconds that the work on a partition may continue after its signal is aborted. The partition is then
   * released anyway, which counts as a loss and is reported to `onFailure`. Default 30,000.
   */
  readonly drainMs?: number | undefined;
  /**
   * How long the set of workers must stay the same before partitions move, in milliseconds, so that workers
   * that come or go together cause one change. Default 1,000.
   */
  readonly settleMs?: number | undefined;
  /**
   * Called every 30 seconds while the worker should have partitions but owns none. The error gives the cause,
   * if it is known. An error from this callback becomes an uncaught exception. Default: emit a process
   * warning the first time.
   */
  readonly onIdle?: ((reason: QuorateError) => void) | undefined;
}

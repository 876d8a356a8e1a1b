import { bounds } from "../../bounds.js";
import { isFinal } from "../../errors/classification.js";
import { Fenced } from "../../errors/quorate-error.js";
import type { Entry } from "../../kv/entry.js";
import type { Ownership, PutOptions } from "../../kv/options.js";
import type { PutOutcome } from "../../kv/outcome.js";
import { untilAborted } from "../../process/abort-listeners.js";
import type { CallOptions } from "../../process/call-options.js";
import { RejectionWarning } from "../../process/rejection-warning.js";
import { pause, pauseUnlessAborted, RETRY_PAUSE_MS, retryTemporary } from "../../process/retry.js";
import { warn } from "../../process/warning.js";
import { Lock } from "../locks/lock.js";
import { Held } from "../ownership/held.js";
import type { AcquireOptions, HoldLimit, RunOptions } from "../ownership/options.js";
import type { SessionClient, WorkSource } from "../ownership/queue-client.js";
import { runWhileOwned } from "../ownership/run-while-owned.js";
import type { CronSchedule } from "./cron-schedule.js";

/**
 * Maximum expected clock skew between machines, in milliseconds. A run recorded further in the future
 * indicates a wrong clock.
 */
const CLOCKS_DIFFER_MAX_MS = 600_000;

/** One run of the work. It fences the writes of the function, and other code can pass it as `fence`. */
export interface CronRun extends Ownership {
  /** The scheduled time of this run. */
  readonly at: Date;
  /** Aborted when the lock of the job may have been lost, but not when the job is stopped. */
  readonly signal: AbortSignal;
}

/**
 * The work to run at each scheduled time. The signal is aborted when the job is stopped, or when another
 * process may take it over.
 */
export type CronWork = (signal: AbortSignal, run: CronRun) => unknown;

/** Where the last run is recorded. */
interface RunRecord {
  get(path: string, options?: CallOptions): Promise<Entry | undefined>;
  put(path: string, value: string, options?: PutOptions): Promise<PutOutcome>;
}

/**
 * Runs `work` at each scheduled time in one of the processes that call this with the same key.
 *
 * Invariant: the work starts at most once for each scheduled time, as long as the machines' clocks differ by
 * less than `CLOCKS_DIFFER_MAX_MS`. The process that holds the lock records the run before starting it.
 */
export async function everyCron(
  sessions: WorkSource,
  record: RunRecord,
  key: string,
  schedule: CronSchedule,
  work: CronWork,
  { holdMaxMs, ...options }: RunOptions & HoldLimit,
): Promise<void> {
  let isFirst = true;
  const warning = new RejectionWarning(`everyCron ${key}: cannot run the job`);
  const runSchedule = async (stop: AbortSignal, lock: Lock): Promise<void> => {
    const begin = (at: Date): Promise<void> =>
      recordRun(() => warning.of(record.put(key, at.toISOString(), { fence: lock })), stop, isFirst);
    let last = await readLastRun(record, key, stop);
    if (last === undefined) {
      last = new Date(Date.now());
      await begin(last);
    }
    // A run has been recorded before, so later rejections do not indicate a misconfiguration.
    isFirst = false;
    while (!stop.aborted) {
      const now = new Date(Date.now());
      if (last.getTime() - now.getTime() > CLOCKS_DIFFER_MAX_MS) {
        warnOfClock(key, last, now);
        last = now;
      }
      const at = schedule.next(last, now);
      if (at === undefined) return;
      if (at > now) {
        // Recheck the wall clock periodically, since it may be adjusted.
        await pauseUnlessAborted(Math.min(bounds.clockRefreshMs, at.getTime() - Date.now()), stop);
        continue;
      }
      // The signal is not enumerable, so that a run stays plain data.
      const owned = { key, token: lock.token, at, signal: lock.signal };
      Object.defineProperty(owned, "signal", { enumerable: false });
      const run = (): unknown => sessions.work.run(lock, () => work(stop, owned));
      await begin(at);
      last = at;
      if (!stop.aborted) await Held.contenderOf(lock).supervise(run, holdMaxMs);
    }
  };
  const lock = (client: SessionClient, waiting: AcquireOptions): Promise<Lock> =>
    warning.of(Lock.acquire(client, key, waiting));
  await runWhileOwned(sessions, "everyCron", lock, runSchedule, options);
}

async function readLastRun(record: RunRecord, key: string, signal: AbortSignal): Promise<Date | undefined> {
  const entry = await retryTemporary(() => record.get(key, { signal }), signal);
  const last = new Date(entry?.text() ?? Number.NaN);
  return Number.isNaN(last.getTime()) ? undefined : last;
}

/**
 * Records the start of a run, retrying until the error is permanent. Permission and quota errors count as
 * permanent only if `isFirst` is set. Retrying is safe because only the lock holder writes this key.
 */
async function recordRun(
  write: () => Promise<PutOutcome>,
  signal: AbortSignal,
  isFirst: boolean,
): Promise<void> {
  while (!signal.aborted) {
    try {
      await write();
      return;
    } catch (error) {
      // The lock's own signal will be aborted soon.
      if (error instanceof Fenced) await untilAborted(signal);
      else if (isFinal(error, isFirst)) throw error;
    }
    await pause(RETRY_PAUSE_MS);
  }
}

/**
 * Warns that the last run is recorded in the future, so one of the clocks is wrong. The job does not wait for
 * that time.
 */
function warnOfClock(key: string, last: Date, now: Date): void {
  warn(
    "CLOCK_DIFFERS",
    `everyCron ${key}: the last run was for ${last.toISOString()}, but the local time is ${now.toISOString()}; the clock of one of the machines is wrong. The next run is scheduled from the local time.`,
  );
}

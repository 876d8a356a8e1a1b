import { type JobRun, jobRequestPath } from "#common/recipes/job-record";
import { bounds } from "../../bounds.ts";
import { runError, storedReason } from "../../errors/thrown-text.ts";
import type { Ownership } from "../../kv/options.ts";
import type { ClientInfo } from "../../options/client-info.ts";
import { abortWith } from "../../process/abort-listeners.ts";
import { RejectionWarning } from "../../process/rejection-warning.ts";
import { pauseUnlessAborted } from "../../process/retry.ts";
import { warn } from "../../process/warning.ts";
import { type ConditionClient, untilHolds } from "../barriers/until.ts";
import { Lock } from "../locks/lock.ts";
import { Held } from "../ownership/held.ts";
import { HoldExceeded } from "../ownership/hold-limit.ts";
import { beginHold } from "../ownership/hold-observer.ts";
import type { AcquireOptions } from "../ownership/options.ts";
import type { SessionClient, SessionSource } from "../ownership/recipe-client.ts";
import { DRAIN_MS, isLost, type Run } from "../ownership/run.ts";
import { warnOfFailure } from "../ownership/run-failure.ts";
import { runWhileOwned } from "../ownership/run-while-owned.ts";
import type { CronSchedule } from "./cron-schedule.ts";
import { JobKeys, type JobKeysParts, type JobStore } from "./job-keys.ts";
import { type JobSuccess, jobSuccesses } from "./job-successes.ts";
import type { CronOptions } from "./options.ts";

/**
 * Maximum expected clock skew between machines, in milliseconds. A run recorded further in the future
 * indicates a wrong clock.
 */
const CLOCKS_DIFFER_MAX_MS = 600_000;

/** One run of the work. Pass it as the `fence` of the run's writes. */
export interface CronRun extends Ownership {
  /** The scheduled time of this run or, for `quorate cron run`, the time at which it starts. */
  readonly at: Date;
  /** Aborted when the lock of the job may have been lost, but not when the job is stopped. */
  readonly signal: AbortSignal;
}

/**
 * The work to run at each scheduled time. The signal is aborted `drainMs` after the job is stopped, or when
 * another process may take it over.
 */
export type CronWork = (signal: AbortSignal, run: CronRun) => unknown;

/** What a job needs of its client. */
export interface JobClient {
  readonly sessions: SessionSource;
  readonly store: JobStore;
  readonly conditions: ConditionClient;
  /** The description of this process, unless the application withholds it. */
  readonly info: ClientInfo | undefined;
}

/** The arguments of `everyCron`. */
export interface JobDefinition extends Omit<CronOptions, "timezone"> {
  readonly key: string;
  readonly schedule: CronSchedule;
  readonly work: CronWork;
}

/**
 * Runs a job at each scheduled time in one of the processes that call this with the same key.
 *
 * Invariant: the work starts at most once for each scheduled time, as long as the machines' clocks differ by
 * less than `CLOCKS_DIFFER_MAX_MS`. The process that holds the lock records the run before starting it.
 */
export async function everyCron(client: JobClient, definition: JobDefinition): Promise<void> {
  const { key, signal, onFailure } = definition;
  const warning = new RejectionWarning(`everyCron ${key}: cannot run the job`);
  const success: JobSuccess = { key, endedAtMs: undefined };
  const acquire = (session: SessionClient, waiting: AcquireOptions): Promise<Lock> =>
    warning.of(Lock.acquire(session, key, waiting, { hold: "job" }));
  const hold = (stop: AbortSignal, lock: Lock): Promise<void> =>
    new HeldJob({ ...client, ...definition, lock, stop, warning, success }).followSchedule();
  jobSuccesses.add(success);
  try {
    await runWhileOwned(client.sessions, "everyCron", acquire, hold, { signal, onFailure });
  } finally {
    jobSuccesses.delete(success);
  }
}

interface HeldJobParts extends JobClient, JobDefinition, JobKeysParts {
  readonly lock: Lock;
  readonly success: JobSuccess;
}

/** A job while this process holds its lock. */
class HeldJob {
  readonly #parts: HeldJobParts;
  /** The number of consecutive failed runs. */
  #failures = 0;

  constructor(parts: HeldJobParts) {
    this.#parts = parts;
  }

  /** Starts each run that is due or requested, until `stop` is aborted or the schedule ends. */
  async followSchedule(): Promise<void> {
    const { key, schedule, stop } = this.#parts;
    const { keys, through, missed } = await JobKeys.takeOver(this.#parts);
    this.#publishSuccess(keys);
    if (missed !== undefined) await this.#runScheduled(keys, missed, through);
    let last = through;
    let wake = this.#wakeOnRequest();
    while (!stop.aborted) {
      // A request comes first, or a job that is always behind its schedule would never serve it.
      if (wake.aborted) {
        await this.#runRequested(keys);
        wake = this.#wakeOnRequest();
        continue;
      }
      const now = new Date(Date.now());
      if (last.getTime() - now.getTime() > CLOCKS_DIFFER_MAX_MS) {
        warnOfClock(key, last, now);
        last = now;
      }
      const at = schedule.next(last, now);
      if (at === undefined) return;
      if (at > now) {
        // Recheck the wall clock periodically, since it may be adjusted.
        await pauseUnlessAborted(Math.min(bounds.clockRefreshMs, at.getTime() - now.getTime()), wake);
        continue;
      }
      last = at;
      await this.#runScheduled(keys, at, at);
    }
  }

  /** Returns a signal that is aborted when there may be a request to run the job, or the job ends. */
  #wakeOnRequest(): AbortSignal {
    const { conditions, key, lock, stop } = this.#parts;
    const wake = new AbortController();
    const forget = abortWith(wake, [stop, lock.signal]);
    const { signal } = wake;
    void untilHolds(conditions, jobRequestPath(key), (entry) => entry !== undefined, { signal })
      // The schedule must not depend on this watch. Without it, look for a request periodically.
      .catch(() => pauseUnlessAborted(bounds.clockRefreshMs, signal))
      .then(() => {
        forget();
        wake.abort();
      });
    return signal;
  }

  #runScheduled(keys: JobKeys, at: Date, through: Date): Promise<void> {
    const record = { due: at.toISOString(), ...this.#newRecord() };
    return this.#run(keys, record, at, () => keys.beginScheduled(record, through).then(() => true));
  }

  async #runRequested(keys: JobKeys): Promise<void> {
    const request = await keys.readRequest();
    if (request === undefined) return;
    const record = { requestedBy: request.user || undefined, ...this.#newRecord() };
    await this.#run(keys, record, new Date(record.startedAt), () => keys.beginRequested(record, request));
  }

  #newRecord(): JobRun {
    const { lock, info = {} } = this.#parts;
    return { startedAt: nowText(), outcome: "running", token: lock.token, client: info };
  }

  /** `recordStart` resolves with whether the run takes place. A closing client waits for both records. */
  async #run(keys: JobKeys, record: JobRun, at: Date, recordStart: () => Promise<boolean>): Promise<void> {
    const { sessions, lock, stop, drainMs = DRAIN_MS } = this.#parts;
    const run = sessions.work.begin(lock, { signal: stop, drainMs });
    try {
      if (await recordStart()) await this.#callAndRecord(keys, record, at, run);
    } finally {
      run.finish();
    }
  }

  /** Calls the work, and records and reports its outcome. Rejects only if the lock is lost. */
  async #callAndRecord(keys: JobKeys, record: JobRun, at: Date, run: Run): Promise<void> {
    const { key, lock, onFailure = (failure) => warnOfFailure("everyCron", failure) } = this.#parts;
    let error: unknown;
    await this.#callWork(at, run).catch((thrown: unknown) => {
      error = thrown;
    });
    const ending = endingOf(run, error);
    const recorded = keys.end({ ...record, endedAt: nowText(), ...ending });
    if (isLost(lock.signal)) {
      // The session may be gone too, and the next attempt to acquire the lock need not wait for this write.
      recorded.catch(() => undefined);
      if (ending.outcome === "failed") throw error;
      return;
    }
    await recorded;
    this.#publishSuccess(keys);
    this.#failures = ending.outcome === "failed" ? this.#failures + 1 : 0;
    if (this.#failures > 0) onFailure({ error: runError(key, error), key, attempt: this.#failures });
  }

  async #callWork(at: Date, run: Run): Promise<void> {
    const { key, work, holdMaxMs, lock } = this.#parts;
    // The signal is not enumerable, so that a run stays plain data.
    const given = { key, token: lock.token, at, signal: lock.signal };
    Object.defineProperty(given, "signal", { enumerable: false });
    const reportEnd = beginHold("job-run");
    try {
      await Held.contenderOf(lock).supervise(() => run.call((signal) => work(signal, given)), holdMaxMs);
    } finally {
      reportEnd?.(undefined);
    }
  }

  #publishSuccess({ lastSuccess }: JobKeys): void {
    if (lastSuccess?.endedAt !== undefined) this.#parts.success.endedAtMs = Date.parse(lastSuccess.endedAt);
  }
}

function nowText(): string {
  return new Date(Date.now()).toISOString();
}

/** What the job's record says about the end of a run. */
function endingOf({ outcome, owned }: Run, error: unknown): Pick<JobRun, "outcome" | "reason"> {
  // The messages about a lost lock are the SDK's own, and so are safe to store.
  if (error instanceof HoldExceeded) return { outcome: "failed", reason: String(error) };
  switch (outcome) {
    case "succeeded":
      return { outcome };
    case "failed":
      return { outcome, reason: storedReason(error) };
    case "interrupted":
      return {
        outcome,
        reason: isLost(owned.signal) ? String(owned.signal.reason) : "its process asked it to stop",
      };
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

import { type JobRun, jobRequestPath } from "#common/recipes/job-record";
import { bounds } from "../../bounds.js";
import { JobFailed, QuorateError } from "../../errors/quorate-error.js";
import { thrownText } from "../../errors/thrown-text.js";
import type { Ownership } from "../../kv/options.js";
import type { ClientInfo } from "../../options/client-info.js";
import { abortWith } from "../../process/abort-listeners.js";
import { RejectionWarning } from "../../process/rejection-warning.js";
import { pauseUnlessAborted } from "../../process/retry.js";
import { warn } from "../../process/warning.js";
import { type ConditionClient, untilHolds } from "../barriers/until.js";
import { Lock } from "../locks/lock.js";
import { isCancellation } from "../ownership/cancellation.js";
import { Held } from "../ownership/held.js";
import { HoldExceeded } from "../ownership/hold-limit.js";
import { beginHold } from "../ownership/hold-observer.js";
import type { AcquireOptions, RunFailure } from "../ownership/options.js";
import type { SessionClient, WorkSource } from "../ownership/queue-client.js";
import { isLost } from "../ownership/run-failure.js";
import { runWhileOwned } from "../ownership/run-while-owned.js";
import type { CronSchedule } from "./cron-schedule.js";
import { JobKeys, type JobKeysParts, type JobStore } from "./job-keys.js";
import { type JobSuccess, jobSuccesses } from "./job-successes.js";
import type { CronOptions } from "./options.js";

/**
 * Maximum expected clock skew between machines, in milliseconds. A run recorded further in the future
 * indicates a wrong clock.
 */
const CLOCKS_DIFFER_MAX_MS = 600_000;

/** One run of the work. It fences the writes of the function, and other code can pass it as `fence`. */
export interface CronRun extends Ownership {
  /** The scheduled time of this run or, for `quorate cron run`, the time at which it starts. */
  readonly at: Date;
  /** Aborted when the lock of the job may have been lost, but not when the job is stopped. */
  readonly signal: AbortSignal;
}

/**
 * The work to run at each scheduled time. The signal is aborted when the job is stopped, or when another
 * process may take it over.
 */
export type CronWork = (signal: AbortSignal, run: CronRun) => unknown;

/** What a job needs of its client. */
export interface JobClient {
  readonly sessions: WorkSource;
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
    warning.of(Lock.acquire(session, key, waiting, "job"));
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

  async #runScheduled(keys: JobKeys, at: Date, through: Date): Promise<void> {
    const run = { due: at.toISOString(), ...this.#newRun() };
    await keys.beginScheduled(run, through);
    await this.#run(keys, run, at);
  }

  async #runRequested(keys: JobKeys): Promise<void> {
    const request = await keys.readRequest();
    if (request === undefined) return;
    const run = { requestedBy: request.user || undefined, ...this.#newRun() };
    if (await keys.beginRequested(run, request)) await this.#run(keys, run, new Date(run.startedAt));
  }

  #newRun(): JobRun {
    const { lock, info = {} } = this.#parts;
    return { startedAt: nowText(), outcome: "running", token: lock.token, client: info };
  }

  /** Calls the work, and records and reports its outcome. Rejects only if the lock is lost. */
  async #run(keys: JobKeys, run: JobRun, at: Date): Promise<void> {
    const { lock, stop } = this.#parts;
    let thrown: { readonly error: unknown } | undefined;
    try {
      if (!stop.aborted) await this.#callWork(at);
    } catch (error) {
      thrown = { error };
    }
    const ending = this.#endingOf(thrown);
    const recorded = keys.end({ ...run, endedAt: nowText(), ...ending });
    if (isLost(lock)) {
      // The session may be gone too, and the next attempt to acquire the lock need not wait for this write.
      recorded.catch(() => undefined);
      if (thrown !== undefined) throw thrown.error;
      return;
    }
    await recorded;
    this.#publishSuccess(keys);
    if (ending.outcome !== "failed") this.#failures = 0;
    else this.#report(thrown?.error);
  }

  async #callWork(at: Date): Promise<void> {
    const { sessions, key, work, holdMaxMs, lock, stop } = this.#parts;
    // The signal is not enumerable, so that a run stays plain data.
    const run = { key, token: lock.token, at, signal: lock.signal };
    Object.defineProperty(run, "signal", { enumerable: false });
    const reportEnd = beginHold("job-run");
    try {
      await Held.contenderOf(lock).supervise(() => sessions.work.run(lock, () => work(stop, run)), holdMaxMs);
    } finally {
      reportEnd?.(undefined);
    }
  }

  /** Work that returns after its signal was aborted may have left something undone. */
  #endingOf(thrown: { readonly error: unknown } | undefined): Pick<JobRun, "outcome" | "reason"> {
    const { lock, stop } = this.#parts;
    if (thrown !== undefined) {
      const { error } = thrown;
      const hasObeyed = stop.aborted && isCancellation(error, stop) && !(error instanceof HoldExceeded);
      if (!hasObeyed) return { outcome: "failed", reason: thrownText(error) };
    }
    if (!stop.aborted) return { outcome: "succeeded" };
    const reason = isLost(lock) ? thrownText(lock.signal.reason) : "its process asked it to stop";
    return { outcome: "interrupted", reason };
  }

  #report(cause: unknown): void {
    const { key, onFailure = warnOfFailure } = this.#parts;
    this.#failures += 1;
    const error =
      cause instanceof QuorateError
        ? cause
        : new JobFailed(`${key}: the run failed: ${thrownText(cause)}`, { cause });
    onFailure({ error, key, attempt: this.#failures });
  }

  #publishSuccess({ lastSuccess }: JobKeys): void {
    if (lastSuccess?.endedAt !== undefined) this.#parts.success.endedAtMs = Date.parse(lastSuccess.endedAt);
  }
}

function nowText(): string {
  return new Date(Date.now()).toISOString();
}

function warnOfFailure({ error, key }: RunFailure): void {
  const run = error instanceof JobFailed ? "" : `${key}: the run failed: `;
  warn(error.code, `everyCron ${run}${error.message}`);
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

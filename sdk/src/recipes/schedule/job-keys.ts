import {
  type JobRecord,
  type JobRun,
  jobRecordPath,
  jobRecordText,
  jobRequestPath,
  parseJobRecord,
  withoutUnfinishedRun,
  withRun,
} from "#common/recipes/job-record";
import { isFinal } from "../../errors/classification.ts";
import { Fenced, QuotaExceeded } from "../../errors/quorate-error.ts";
import { compare } from "../../kv/compare.ts";
import type { Entry } from "../../kv/entry.ts";
import { op } from "../../kv/op.ts";
import type { Ownership } from "../../kv/options.ts";
import type { TxnOutcome } from "../../kv/outcome.ts";
import type { TxnSpec } from "../../kv/txn.ts";
import { untilAborted } from "../../process/abort-listeners.ts";
import type { CallOptions } from "../../process/call-options.ts";
import type { RejectionWarning } from "../../process/rejection-warning.ts";
import { pause, RETRY_PAUSE_MS, retryTemporary } from "../../process/retry.ts";
import { warn } from "../../process/warning.ts";
import type { CronSchedule } from "./cron-schedule.ts";
import { hasSchedule, planTakeover, type Takeover } from "./takeover.ts";

/** The calls that read and write the keys of a job. */
export interface JobStore {
  get(path: string, options?: CallOptions): Promise<Entry | undefined>;
  txn(spec: TxnSpec): Promise<TxnOutcome>;
}

/** The dependencies of `JobKeys`. */
export interface JobKeysParts {
  readonly store: JobStore;
  readonly schedule: CronSchedule;
  readonly lock: Ownership;
  /** Aborted when the job is stopped, or its lock may be lost. It ends the retries. */
  readonly stop: AbortSignal;
  readonly warning: RejectionWarning;
}

/**
 * The keys of a job, as the holder of its lock reads and writes them. A write is retried until it succeeds or
 * `stop` is aborted. That is safe, because no other process writes these keys meanwhile.
 */
export class JobKeys {
  readonly #parts: JobKeysParts;
  #record: JobRecord;
  /** The revision at which the last run's start was recorded; undefined if that write did not succeed. */
  #revision: number | undefined;
  #hasWarnedOfQuota = false;

  private constructor(parts: JobKeysParts, record: JobRecord) {
    this.#parts = parts;
    this.#record = record;
  }

  /** Reads the keys, and stores this process's schedule unless they have it. */
  static async takeOver(parts: JobKeysParts): Promise<Takeover & { readonly keys: JobKeys }> {
    const { schedule, lock } = parts;
    const [time, text] = await Promise.all([read(parts, lock.key), read(parts, jobRecordPath(lock.key))]);
    const throughMs = Date.parse(time?.text() ?? "");
    const through = Number.isNaN(throughMs) ? undefined : new Date(throughMs);
    const stored = parseJobRecord(text?.text() ?? "");
    const now = new Date(Date.now());
    const takeover = planTakeover({ through, record: stored }, schedule, now);
    const isSame = stored !== undefined && hasSchedule(stored, schedule);
    const record = {
      ...(stored && withoutUnfinishedRun(stored)),
      pattern: schedule.pattern,
      timezone: schedule.timezone,
      since: isSame ? stored.since : now.toISOString(),
      ...position(schedule, takeover.through),
    };
    const keys = new JobKeys(parts, record);
    const isStored = isSame && stored.through === record.through && stored.next === record.next;
    // The start of the missed run stores the schedule. A separate write could lose that run in a crash.
    if (!isStored && takeover.missed === undefined) await keys.#advance(through === undefined);
    return { ...takeover, keys };
  }

  /** The last run that succeeded, in any process. */
  get lastSuccess(): JobRun | undefined {
    return this.#record.lastSuccess;
  }

  /** Reads the request to run the job now, if there is one. */
  readRequest(): Promise<Entry | undefined> {
    return read(this.#parts, jobRequestPath(this.#parts.lock.key));
  }

  /** Records that a scheduled run starts, and that no time up to `through` is due any longer. */
  beginScheduled(run: JobRun, through: Date): Promise<void> {
    this.#record = { ...withRun(this.#record, run), ...position(this.#parts.schedule, through) };
    return this.#advance();
  }

  /**
   * Records that a requested run starts, and deletes the request at the same revision. Resolves with false if
   * the request was withdrawn first, or is refused because a quota has no room for the record.
   */
  async beginRequested(run: JobRun, request: Entry): Promise<boolean> {
    const { lock, stop } = this.#parts;
    const record = withRun(this.#record, run);
    const [path, text] = [jobRecordPath(lock.key), jobRecordText(record)];
    const compares = [compare.modRevision(request.path).equals(request.modRevision)];
    const outcome = await this.#writeIfItFits({
      compares,
      then: [op.put(lock.key, record.through), op.put(path, text), op.delete(request.path)],
      fence: lock,
    });
    if (outcome === undefined) {
      if (!stop.aborted) await this.#write({ compares, then: [op.delete(request.path)], fence: lock });
      return false;
    }
    // An earlier attempt of this write may be what deleted the request.
    const written = outcome.succeeded ? undefined : await read(this.#parts, path);
    if (!outcome.succeeded && written?.text() !== text) return false;
    this.#record = record;
    this.#revision = written?.modRevision ?? outcome.revision;
    return true;
  }

  /**
   * Records the end of a run, unless the record has changed since its start. It needs no lock, so that a run
   * that has lost the lock can still say why it ended.
   */
  async end(run: JobRun): Promise<void> {
    this.#record = withRun(this.#record, run);
    if (this.#revision === undefined) return;
    const path = jobRecordPath(this.#parts.lock.key);
    await this.#writeIfItFits({
      compares: [compare.modRevision(path).equals(this.#revision)],
      then: [op.put(path, jobRecordText(this.#record))],
      fence: null,
    });
  }

  async #advance(isNewJob = false): Promise<void> {
    const { lock, stop } = this.#parts;
    const time = op.put(lock.key, this.#record.through);
    const record = op.put(jobRecordPath(lock.key), jobRecordText(this.#record));
    this.#revision = (await this.#writeIfItFits({ then: [time, record], fence: lock }, isNewJob))?.revision;
    // The time keeps its size, so the job runs although its quota is full. It may be the job that frees it.
    if (this.#revision === undefined && !stop.aborted)
      await this.#write({ then: [time], fence: lock }, isNewJob);
  }

  /** Like `#write`, but also resolves with undefined if a quota has no room for the record. */
  async #writeIfItFits(spec: TxnSpec, isNewJob = false): Promise<TxnOutcome | undefined> {
    const { store, lock, warning } = this.#parts;
    return this.#retry(isNewJob, async () => {
      try {
        const outcome = await warning.of(store.txn(spec));
        this.#hasWarnedOfQuota = false;
        return outcome;
      } catch (error) {
        if (!(error instanceof QuotaExceeded)) throw error;
        if (!this.#hasWarnedOfQuota)
          warn(error.code, `everyCron ${lock.key}: its runs are not recorded: ${error.message}`);
        this.#hasWarnedOfQuota = true;
        return undefined;
      }
    });
  }

  #write(spec: TxnSpec, isNewJob = false): Promise<TxnOutcome | undefined> {
    const { store, warning } = this.#parts;
    return this.#retry(isNewJob, () => warning.of(store.txn(spec)));
  }

  /**
   * Makes at least one attempt, and resolves with undefined if none succeeded. Permission and quota errors
   * are permanent only for a new job, where they indicate a misconfiguration.
   */
  async #retry<Result>(isNewJob: boolean, attempt: () => Promise<Result>): Promise<Result | undefined> {
    const { stop } = this.#parts;
    for (;;) {
      try {
        return await attempt();
      } catch (error) {
        if (stop.aborted) return undefined;
        // The lock's own signal will be aborted soon.
        if (error instanceof Fenced) await untilAborted(stop);
        else if (isFinal(error, isNewJob)) throw error;
      }
      await pause(RETRY_PAUSE_MS);
      if (stop.aborted) return undefined;
    }
  }
}

function read({ store, stop: signal }: JobKeysParts, path: string): Promise<Entry | undefined> {
  return retryTemporary(() => store.get(path, { signal }), signal);
}

function position(schedule: CronSchedule, through: Date): Pick<JobRecord, "through" | "next"> {
  return { through: through.toISOString(), next: schedule.after(through)?.toISOString() };
}

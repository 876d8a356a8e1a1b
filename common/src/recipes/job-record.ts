// The keys of a scheduled job. The job's own key is its lock, and holds the time up to which the schedule has
// been carried out. The keys below it sort after the entries of the lock's queue.
import type { ClientDescription } from "../client-info.ts";
import { parseObject } from "../json.ts";

/** The path of the job's `JobRecord`. */
export const jobRecordPath = (key: string): string => `${key}/job-record`;

/** The path of the key that asks the holder of the job's lock to run the job now. */
export const jobRequestPath = (key: string): string => `${key}/job-request`;

/** Returns the job whose record would be stored at `path`, or undefined if there is none. */
export function jobOfRecord(path: string): string | undefined {
  const suffix = jobRecordPath("");
  return path.endsWith(suffix) && path !== suffix ? path.slice(0, -suffix.length) : undefined;
}

const outcomes = ["running", "succeeded", "failed", "interrupted"] as const;

/** One run of a job. Times are in ISO 8601, by the clock of the machine that ran it. */
export interface JobRun {
  /** The scheduled time; undefined for a run that an operator requested. */
  readonly due?: string | undefined;
  /** The user who requested the run, if the cluster has users. */
  readonly requestedBy?: string | undefined;
  readonly startedAt: string;
  /** Undefined while the run lasts, and if its process could not record the end. */
  readonly endedAt?: string | undefined;
  /** A run is interrupted if it was stopped or lost its lock, so that its work may be incomplete. */
  readonly outcome: (typeof outcomes)[number];
  /** Why the run did not succeed. */
  readonly reason?: string | undefined;
  /** The fencing token of the lock under which it ran. */
  readonly token: number;
  readonly client: ClientDescription;
}

/** The runs that a job's record keeps. */
export interface JobRuns {
  readonly lastRun?: JobRun | undefined;
  readonly lastSuccess?: JobRun | undefined;
  /** The last run that failed or was interrupted. */
  readonly lastFailure?: JobRun | undefined;
}

/** The schedule of a job and its recent runs. */
export interface JobRecord extends JobRuns {
  readonly pattern: string;
  readonly timezone: string;
  /** When this schedule was first recorded. */
  readonly since: string;
  /**
   * The value of the job's key when this record was written. If they differ, the job has since been run by a
   * process that keeps no record, and the rest may be out of date.
   */
  readonly through: string;
  /** The first scheduled time after `through`; undefined if there is none. */
  readonly next?: string | undefined;
}

const FORMAT = 1;

/** The value of a record's key. */
export function jobRecordText(record: JobRecord): string {
  return JSON.stringify({ format: FORMAT, ...record });
}

/** Parses the value of a record's key. Returns undefined for any other text. */
export function parseJobRecord(text: string): JobRecord | undefined {
  const fields = parseObject(text);
  const [pattern, timezone] = [textOf(fields.pattern), textOf(fields.timezone)];
  const [since, through] = [timeOf(fields.since), timeOf(fields.through)];
  if (fields.format !== FORMAT || !pattern || !timezone || !since || !through) return undefined;
  return {
    pattern,
    timezone,
    since,
    through,
    next: timeOf(fields.next),
    lastRun: runOf(fields.lastRun),
    lastSuccess: runOf(fields.lastSuccess),
    lastFailure: runOf(fields.lastFailure),
  };
}

/** Makes `run` the last run. */
export function withRun<Runs extends JobRuns>(runs: Runs, run: JobRun): Runs {
  switch (run.outcome) {
    case "running":
      return { ...runs, lastRun: run };
    case "succeeded":
      return { ...runs, lastRun: run, lastSuccess: run };
    case "failed":
    case "interrupted":
      return { ...runs, lastRun: run, lastFailure: run };
  }
}

/** Marks a last run without an end as interrupted. For a reader who knows that its lock is no longer held. */
export function withoutUnfinishedRun<Runs extends JobRuns>(runs: Runs): Runs {
  return runs.lastRun?.outcome === "running" ? withRun(runs, unfinished(runs.lastRun)) : runs;
}

/** The outcome of a run whose lock is gone, although its end was not recorded. */
export function unfinished(run: JobRun): JobRun {
  return { ...run, outcome: "interrupted", reason: "its process ended or lost the job's lock" };
}

function runOf(value: unknown): JobRun | undefined {
  const fields = fieldsOf(value);
  const { token } = fields;
  const startedAt = timeOf(fields.startedAt);
  const outcome = outcomes.find((each) => each === fields.outcome);
  if (startedAt === undefined || outcome === undefined || typeof token !== "number") return undefined;
  return {
    due: timeOf(fields.due),
    requestedBy: textOf(fields.requestedBy),
    startedAt,
    endedAt: timeOf(fields.endedAt),
    outcome,
    reason: textOf(fields.reason),
    token,
    client: clientOf(fields.client),
  };
}

function clientOf(value: unknown): ClientDescription {
  const { application, host, pid } = fieldsOf(value);
  return {
    ...(typeof application === "string" && { application }),
    ...(typeof host === "string" && { host }),
    ...(typeof pid === "number" && { pid }),
  };
}

function fieldsOf(value: unknown): Readonly<Record<string, unknown>> {
  return typeof value === "object" && value !== null ? { ...value } : {};
}

function textOf(value: unknown): string | undefined {
  return typeof value === "string" ? value : undefined;
}

function timeOf(value: unknown): string | undefined {
  const timeMs = Date.parse(textOf(value) ?? "");
  return Number.isNaN(timeMs) ? undefined : new Date(timeMs).toISOString();
}

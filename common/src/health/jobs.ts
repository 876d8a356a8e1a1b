// The state of scheduled jobs, for `quorate cron ls`, `quorate doctor` and the console.
import { formatClient } from "../client-info.ts";
import { span } from "../format.ts";
import {
  type JobRun,
  type JobRuns,
  jobRecordPath,
  parseJobRecord,
  withoutUnfinishedRun,
} from "../recipes/job-record.ts";
import { parseSequentialPath, queueStart } from "../recipes/lock-queues.ts";
import type { StoreReader } from "./store-reader.ts";

/** How late a run may start, in milliseconds. It allows for a takeover, and for clocks that differ. */
const LATE_MS_MAX = 60_000;

/** The most processes that are counted for one job. */
const PROCESSES_MAX = 1_000;

/** A scheduled job. Times are in ISO 8601. */
export interface Job extends JobRuns {
  readonly key: string;
  readonly pattern: string;
  readonly timezone: string;
  /** When this schedule was first recorded. */
  readonly since: string;
  /** The next scheduled time, which is in the past if the job is late. Undefined if none is known. */
  readonly next?: string | undefined;
  /** The scheduled time of the last run, if a process that keeps no record made it. */
  readonly unrecordedRun?: string | undefined;
  /** The number of processes that hold the job's lock or wait for it. */
  readonly processes: number;
}

/** Reads a job at one revision. Returns undefined if the key is not that of a job with a record. */
export async function readJob(
  reader: Pick<StoreReader, "list" | "text">,
  key: string,
): Promise<Job | undefined> {
  const queue = { keysOnly: true, recursive: true, after: queueStart(key), limit: PROCESSES_MAX } as const;
  const { nodes, revision } = await reader.list(key, queue);
  const [through, text] = await Promise.all([
    reader.text(key, revision),
    reader.text(jobRecordPath(key), revision),
  ]);
  const record = parseJobRecord(text ?? "");
  if (through === undefined || record === undefined) return undefined;
  const tokens = nodes.flatMap(({ path }) => {
    const entry = parseSequentialPath(path);
    return entry?.directory === key ? [entry.revision] : [];
  });
  const { pattern, timezone, since, next, lastRun, lastSuccess, lastFailure } =
    record.lastRun?.token === tokens[0] ? record : withoutUnfinishedRun(record);
  const job = { key, pattern, timezone, since, lastSuccess, lastFailure, processes: tokens.length };
  return record.through === through ? { ...job, lastRun, next } : { ...job, unrecordedRun: through };
}

/** Something about a job that needs attention. */
export interface JobProblem {
  /** A clause that follows the name of the job. */
  readonly problem: string;
  readonly advice: string;
}

/** Says whether a job is overdue, and whether its last run did not succeed. */
export function jobProblems(job: Job, nowMs: number): JobProblem[] {
  return [overdue(job, nowMs), unsuccessful(job)].filter((problem) => problem !== undefined);
}

function overdue(job: Job, nowMs: number): JobProblem | undefined {
  const { key, next, lastRun, lastSuccess, processes } = job;
  const start = `Start the application that has this job. If the job is gone for good, run \`quorate del --recursive ${key}\`.`;
  if (next === undefined) {
    const mayBeDue = job.unrecordedRun !== undefined && processes === 0;
    return mayBeDue ? { problem: "may be overdue: no process is there to run it", advice: start } : undefined;
  }
  const lateMs = nowMs - Date.parse(next);
  if (lateMs <= LATE_MS_MAX) return undefined;
  const late = `is overdue by ${span(lateMs)}`;
  if (processes === 0) return { problem: `${late}: no process is there to run it`, advice: start };
  if (lastRun?.outcome !== "running") {
    return {
      problem: `${late}: the holder of its lock has not started it`,
      advice: `Find the holder with \`quorate who ${key}\`, and check its warnings and its machine's clock.`,
    };
  }
  // Some jobs always take longer than their interval.
  const runningMs = nowMs - Date.parse(lastRun.startedAt);
  if (runningMs <= 2 * (durationMsOf(lastSuccess) ?? 0)) return undefined;
  return {
    problem: `${late}: the previous run has lasted ${span(runningMs)} so far${placeOf(lastRun)}`,
    advice: `If the run hangs, stop its process, or run \`quorate unlock ${key} --fence-token ${lastRun.token}\`.`,
  };
}

function unsuccessful({ key, lastRun }: Job): JobProblem | undefined {
  if (lastRun?.outcome !== "failed" && lastRun?.outcome !== "interrupted") return undefined;
  const caution =
    lastRun.outcome === "failed"
      ? "A run is not repeated by itself."
      : "Check whether it had completed its work.";
  return {
    problem: failureText(lastRun),
    advice: `${caution} To run the job now, use \`quorate cron run ${key}\`.`,
  };
}

/** What else may explain a run that seems to be missing, as clauses that follow the name of the job. */
export function jobNotes(job: Job, nowMs: number): string[] {
  const { since, lastRun, lastFailure, unrecordedRun, processes } = job;
  const notes = [];
  if (processes === 0 && overdue(job, nowMs) === undefined) notes.push("has no running process");
  if (unrecordedRun !== undefined) notes.push("has no record of its last run: its quota may be full");
  else if (lastRun === undefined || lastRun.startedAt < since)
    notes.push(`has had this schedule since ${toSeconds(since)}`);
  if (lastFailure !== undefined && lastFailure.startedAt !== lastRun?.startedAt)
    notes.push(`earlier ${failureText(lastFailure)}`);
  return notes;
}

/** Describes a run that did not succeed, as a clause that follows the name of the job. */
export function failureText(run: JobRun): string {
  const verb = run.outcome === "failed" ? "failed" : "was interrupted";
  const reason = run.reason === undefined ? "" : `: ${run.reason}`;
  return `${verb} in its run of ${toSeconds(run.startedAt)}${placeOf(run)}${reason}`;
}

/** How long a run took, in milliseconds; undefined if it has no recorded end. */
export function durationMsOf(run: JobRun | undefined): number | undefined {
  return run?.endedAt === undefined ? undefined : Date.parse(run.endedAt) - Date.parse(run.startedAt);
}

/** The pattern of a job, with its time zone unless that is UTC. */
export function scheduleText({ pattern, timezone }: Job): string {
  return timezone === "UTC" ? pattern : `${pattern} (${timezone})`;
}

/** Drops the milliseconds of a time in ISO 8601. */
export function toSeconds(time: string): string {
  return time.replace(/\.\d{3}Z$/, "Z");
}

function placeOf({ client }: JobRun): string {
  const described = formatClient(client);
  return described === "" ? "" : `, by ${described}`;
}

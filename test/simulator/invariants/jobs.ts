import { jobRecordPath, parseJobRecord } from "#common/recipes/job-record";
import type { Change, Command } from "../../../server/src/state-machine/index.ts";
import type { ClientEvent } from "../observation.ts";
import { jobPath } from "../workload/jobs.ts";
import { textOf } from "./entry-text.ts";
import type { OwnershipQueues } from "./ownership-queue.ts";
import { violated } from "./violation.ts";

type Begun = Extract<ClientEvent, { kind: "jobBegun" }>;

/**
 * JOB: a job starts at most once per scheduled time across all clients, and only after the start is recorded.
 * Only the holder of the job's lock records a start. Failover time is unbounded, because a machine whose
 * clock is behind waits until it catches up.
 */
export class Jobs {
  readonly #queues: OwnershipQueues;
  readonly #begun = new Map<number, string>();
  readonly #noted = new Set<string>();

  constructor(queues: OwnershipQueues) {
    this.#queues = queues;
  }

  /** Number of job runs started. */
  get begun(): number {
    return this.#begun.size;
  }

  /** Processes the changes of a command. Must be called before the lock queues are updated. */
  changed({ sessionId }: Pick<Command, "sessionId">, changes: readonly Change[], trueMs: number): void {
    for (const { key, entry } of changes) {
      // After a change of the schedule, the job's key may be ahead of the time of the run.
      const due =
        key === jobRecordPath(jobPath) ? parseJobRecord(textOf(entry) ?? "")?.lastRun?.due : undefined;
      if (due !== undefined) this.#noted.add(due);
      if (key !== jobPath) continue;
      this.#queues.follow(jobPath, trueMs);
      const text = textOf(entry) ?? "";
      const owner = this.#queues.sessionOf(jobPath);
      this.#noted.add(text);
      if (owner === sessionId) continue;
      violated("JOB", `${text} was noted by somebody without the lock`, { text, sessionId, owner, trueMs });
    }
  }

  event({ client, atMs }: Begun): void {
    const before = this.#begun.get(atMs);
    this.#begun.set(atMs, client);
    const details = { atMs, client, before };
    if (before !== undefined)
      violated("JOB", `${client} does what ${before} has done for the same time`, details);
    if (this.#noted.has(new Date(atMs).toISOString())) return;
    violated("JOB", `${client} begins before that was noted`, details);
  }
}

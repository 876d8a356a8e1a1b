import type { QuorateError } from "../../errors/quorate-error.ts";
import { CompareFailed } from "../../kv/compare-failed.ts";
import { RejectionWarning } from "../../process/rejection-warning.ts";
import { RETRY_PAUSE_MS } from "../../process/retry.ts";
import type { SessionSource } from "../ownership/recipe-client.ts";
import type { Group } from "./group.ts";

/** The maximum rebalancing delay while workers keep joining and leaving, as a multiple of `settleMs`. */
const SETTLE_TIMES_MAX = 5;

/**
 * The stagger between the workers' attempts to write the assignment, in milliseconds, so that usually only
 * one writes it.
 */
const STAGGER_MS = 50;
const STAGGER_STEPS_MAX = 20;

/** Options of {@link Planner}. */
export interface PlannerOptions {
  readonly sessions: SessionSource;
  /** The key of the assignment. */
  readonly path: string;
  /** The ID of the worker that runs this planner. */
  readonly id: string;
  readonly settleMs: number;
  /** Returns the latest known state of the group. */
  readonly group: () => Group;
}

/**
 * Writes the next assignment once the set of workers is stable. Every worker runs a planner, and any of them
 * can do the write: the result depends only on the current assignment and workers, and the write succeeds
 * only if that assignment is unchanged.
 */
export class Planner {
  readonly #options: PlannerOptions;
  readonly #warning: RejectionWarning;
  readonly #stopped = new AbortController();
  #timer: NodeJS.Timeout | undefined;
  /** The `Group.cause` for which the settle timer is running. */
  #cause: string | undefined;
  /** When the assignment first became outdated. */
  #sinceMs: number | undefined;

  constructor(options: PlannerOptions) {
    this.#options = options;
    this.#warning = new RejectionWarning(`partitions ${options.path}: no partition can be assigned`);
  }

  /** The error from the last assignment write, if the cluster rejected it. */
  get rejection(): QuorateError | undefined {
    return this.#warning.rejection;
  }

  /** Called when the group may have changed. */
  update(): void {
    const { group, id, settleMs } = this.#options;
    const { next, cause, workers } = group();
    const rank = workers.findIndex((worker) => worker.id === id);
    if (next === undefined || rank < 0 || this.#stopped.signal.aborted) return this.#reset();
    if (cause === this.#cause) return;
    this.#cause = cause;
    const nowMs = performance.now();
    this.#sinceMs ??= nowMs;
    const leftMs = Math.max(0, this.#sinceMs + SETTLE_TIMES_MAX * settleMs - nowMs);
    this.#wait(Math.min(settleMs, leftMs) + Math.min(rank, STAGGER_STEPS_MAX) * STAGGER_MS);
  }

  stop(): void {
    this.#stopped.abort();
    this.#reset();
  }

  #reset(): void {
    clearTimeout(this.#timer);
    this.#cause = undefined;
    this.#sinceMs = undefined;
  }

  #wait(ms: number): void {
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => void this.#write(), ms);
  }

  async #write(): Promise<void> {
    const { sessions, path, group } = this.#options;
    const { signal } = this.#stopped;
    const { next, epoch } = group();
    if (next === undefined) return;
    try {
      const client = await sessions.onSession("partitions", { signal });
      await this.#warning.of(client.put(path, next, { ifModRevision: epoch }));
    } catch (error) {
      // Another worker wrote an assignment first. It will arrive with the next group update.
      if (signal.aborted || error instanceof CompareFailed) return;
    }
    // The write may have failed, so schedule a retry until the new assignment is observed.
    if (!signal.aborted) this.#wait(RETRY_PAUSE_MS);
  }
}

import type { GroupPaths } from "#common/recipes/partition-groups";
import { duration } from "../../errors/duration.ts";
import { Fenced, type QuorateError } from "../../errors/quorate-error.ts";
import { runError } from "../../errors/thrown-text.ts";
import { onceAborted, untilAborted } from "../../process/abort-listeners.ts";
import { Deadline } from "../../process/deadline.ts";
import { RejectionWarning } from "../../process/rejection-warning.ts";
import { isCancellation } from "../ownership/cancellation.ts";
import { Held } from "../ownership/held.ts";
import type { RunListeners } from "../ownership/options.ts";
import type { SessionSource } from "../ownership/recipe-client.ts";
import { warnOfFailure } from "../ownership/run-failure.ts";
import { type OwnedWork, runWhileOwned } from "../ownership/run-while-owned.ts";
import type { Group } from "./group.ts";
import { Partition } from "./partition.ts";

/** Options of {@link PartitionRuns}. */
export interface PartitionRunsOptions extends RunListeners {
  readonly sessions: SessionSource;
  readonly paths: GroupPaths;
  /** The worker's id. */
  readonly id: string;
  readonly work: OwnedWork<Partition, unknown>;
  readonly drainMs: number;
  /** Called when no partition can be acquired any more. */
  readonly onOver: (reason: unknown) => void;
  /** Called when the owned or assigned partitions change, or a run ends. */
  readonly onChange: () => void;
}

/**
 * Runs the work for a worker's partitions, including those that it is giving up.
 *
 * Invariant: work on a partition starts only while the worker holds the partition's lock. The lock is held
 * until the work ends or `drainMs` elapses. The next worker cannot start before then, even if the two have
 * seen different assignments.
 */
export class PartitionRuns {
  readonly #options: PartitionRunsOptions;
  /** The abort controller of each running partition. */
  readonly #runs = new Map<number, AbortController>();
  readonly #owned = new Map<number, Partition>();
  /** One warning shared by all partitions, of which there may be thousands. */
  readonly #warning: RejectionWarning;
  #wanted: ReadonlySet<number> = new Set();
  #epoch = 0;

  constructor(options: PartitionRunsOptions) {
    this.#options = options;
    this.#warning = new RejectionWarning(
      `partitions ${options.paths.root}: this worker cannot acquire all of its assigned partitions`,
    );
  }

  /** The number of partitions that the worker owns, is waiting for, or is releasing. */
  get size(): number {
    return this.#runs.size;
  }

  /** The partitions that this worker owns, in ascending order. */
  get owned(): readonly Partition[] {
    const owned = [...this.#owned.values()].filter(({ signal }) => !signal.aborted);
    return owned.sort((a, b) => a.id - b.id);
  }

  /** Whether the worker has been assigned partitions but currently owns none of them. */
  get isIdle(): boolean {
    return this.#wanted.size > 0 && this.owned.length === 0;
  }

  /** The error with which the last attempt to lock a partition was rejected, if any. */
  get rejection(): QuorateError | undefined {
    return this.#warning.rejection;
  }

  /** Starts runs for the partitions that an assignment gives the worker, and stops the others. */
  follow({ assignment, epoch }: Pick<Group, "assignment" | "epoch">): void {
    this.#epoch = epoch;
    this.#wanted = new Set(assignment.get(this.#options.id));
    for (const [partition, stop] of this.#runs) if (!this.#wanted.has(partition)) stop.abort();
    for (const partition of this.#wanted) if (!this.#runs.has(partition)) void this.#run(partition);
  }

  async #run(partition: number): Promise<void> {
    const { sessions, paths, id, onFailure, onOver, onChange } = this.#options;
    const stop = new AbortController();
    this.#runs.set(partition, stop);
    try {
      await runWhileOwned(
        sessions,
        "partitions",
        (client, waiting) => {
          const assigned = { id: partition, epoch: this.#epoch };
          return this.#warning.of(
            Partition.acquire(client, paths.partition(partition), assigned, id, waiting),
          );
        },
        (signal, owned) => this.#work(signal, owned),
        // The worker has already written its membership key, so a rejection does not indicate a
        // misconfiguration.
        { signal: stop.signal, hasStoredData: true, survivesErrors: true, onFailure },
      );
    } catch (error) {
      onOver(error);
    }
    this.#runs.delete(partition);
    // The partition may have been assigned again while it was being given up.
    if (stop.signal.aborted && this.#wanted.has(partition)) void this.#run(partition);
    onChange();
  }

  /**
   * Runs the work for a partition. Resolves once the partition must be released and the work has either
   * returned or exceeded `drainMs`.
   */
  async #work(stop: AbortSignal, partition: Partition): Promise<void> {
    const { drainMs, sessions, work, onChange } = this.#options;
    this.#owned.set(partition.id, partition);
    onChange();
    try {
      const ended = sessions.work.protect<Partition, Promise<void>>(async (signal) => {
        await work(signal, partition);
        // The worker keeps the partition even if the function returns early, so what it started stays fenced.
        await untilAborted(signal);
      })(stop, partition);
      await Promise.race([ended, untilAborted(stop)]);
      await atMost(ended, drainMs, sessions.work.ended, () => {
        const late = `${partition.key}: the partition was released, because its work did not end within drainMs, ${duration(drainMs)}`;
        const reason = new Fenced(late);
        Held.contenderOf(partition).forfeit(reason);
        this.#report(partition, reason);
      });
      ended.catch((error: unknown) => isCancellation(error, stop) || this.#report(partition, error));
    } finally {
      this.#owned.delete(partition.id);
      onChange();
    }
  }

  /** Reports what happens to a run that the worker has stopped waiting for. */
  #report({ key }: Partition, error: unknown): void {
    const { onFailure = (failure) => warnOfFailure("partitions", failure) } = this.#options;
    onFailure({ error: runError(key, error), key, attempt: 1 });
  }
}

/** Waits for `work` until `closed` is aborted, or until `ms` elapses and `onLate` is called. */
function atMost(
  work: Promise<unknown>,
  ms: number,
  closed: AbortSignal,
  onLate: () => void,
): Promise<unknown> {
  return new Promise((resolve, reject) => {
    const deadline = new Deadline(ms, () => resolve(onLate()));
    const end = (): void => {
      deadline.cancel();
      resolve(undefined);
    };
    const forget = onceAborted(closed, end);
    work.then(resolve, reject).finally(() => {
      deadline.cancel();
      forget();
    });
  });
}

import { GroupPaths } from "#common/recipes/partition-groups";
import { withUnknownOutcome } from "../../errors/error-class.ts";
import { Closed, HistoryChanged } from "../../errors/quorate-error.ts";
import { onceAborted } from "../../process/abort-listeners.ts";
import { Deadline } from "../../process/deadline.ts";
import { Handle } from "../../process/handle.ts";
import { throwIfAborted, within } from "../../process/timeout.ts";
import { enclosingMarkers, runMarked } from "../../process/work-context.ts";
import { Cache } from "../cache/cache.ts";
import type { CacheSource } from "../cache/subtree-feed.ts";
import { PersistentKey } from "../discovery/persistent-key.ts";
import type { SessionSource } from "../ownership/recipe-client.ts";
import type { OwnedWork } from "../ownership/run-while-owned.ts";
import { partitionWorkerCalls } from "./arguments.ts";
import { type Group, readGroup } from "./group.ts";
import { IdleWatch } from "./idle-watch.ts";
import type { PartitionsOptions } from "./options.ts";
import type { Partition } from "./partition.ts";
import { PartitionRuns } from "./partition-runs.ts";
import { Planner } from "./planner.ts";

/**
 * A leaving worker waits up to `drainMs` + HAND_OVER_TIMES * `settleMs` for others to take over its
 * partitions.
 */
const HAND_OVER_TIMES = 8;

/** The parts of a worker. */
interface WorkerParts {
  readonly sessions: SessionSource;
  readonly paths: GroupPaths;
  readonly id: string;
  readonly key: PersistentKey;
  readonly cache: Cache;
  readonly partitions: number;
  readonly drainMs: number;
  readonly settleMs: number;
  readonly listeners: Pick<PartitionsOptions, "onFailure" | "onIdle">;
}

/**
 * A member of a group of workers that share partitions. If its session expires, it rejoins on a new one.
 *
 * @example
 * await using worker = await quorate.partitions("/work/orders", 64, async (signal, partition) => {
 *   while (!signal.aborted) await handleOrders(partition.id);
 * });
 */
export class PartitionWorker extends Handle implements AsyncDisposable {
  /** @internal */
  static readonly tracedAs = "partitions";
  readonly id: string;
  readonly #parts: WorkerParts;
  readonly #runs: PartitionRuns;
  readonly #planner: Planner;
  readonly #idle: IdleWatch;
  readonly #over = new AbortController();
  #group: Group;
  #failure: { readonly reason: unknown } | undefined;
  #departure: Promise<void> | undefined;
  #onEnd: () => void = () => undefined;

  private constructor(parts: WorkerParts, work: OwnedWork<Partition, unknown>) {
    super();
    const { sessions, paths, id, key, cache, drainMs, settleMs, listeners } = parts;
    this.#parts = parts;
    this.id = id;
    this.#runs = new PartitionRuns({
      sessions,
      paths,
      id,
      drainMs,
      onFailure: listeners.onFailure,
      work: (signal, partition) => runMarked(this, () => work(signal, partition)),
      onOver: (reason) => this.#fail(reason),
      onChange: () => this.#changed(),
    });
    this.#idle = new IdleWatch(paths.root, listeners.onIdle);
    this.#group = readGroup(paths, cache.entries());
    this.#planner = new Planner({ sessions, path: paths.workers, id, settleMs, group: () => this.#group });
    cache.onChange(() => this.#update());
    for (const signal of [key.signal, cache.signal]) onceAborted(signal, () => this.#end(signal.reason));
    this.#update();
  }

  /** See `Quorate.partitions`. */
  static async join(
    client: CacheSource,
    sessions: SessionSource,
    root: string,
    partitions: number,
    work: OwnedWork<Partition, unknown>,
    options: PartitionsOptions,
  ): Promise<PartitionWorker> {
    const { id = randomId(), weight = 1, drainMs = 30_000, settleMs = 1_000, onFailure, onIdle } = options;
    const notJoined = `partitions ${root}: not joined`;
    throwIfAborted(notJoined, options.signal);
    const paths = new GroupPaths(root);
    const key = new PersistentKey(
      sessions,
      "partitions",
      paths.worker(id),
      JSON.stringify({ weight, partitions }),
    );
    const ending = new AbortController();
    const unservedTimeoutMs = Number.POSITIVE_INFINITY;
    const opening = Cache.open(client, paths.workers, { unservedTimeoutMs, signal: ending.signal });
    try {
      const joined = Promise.all([opening, key.written()]);
      const [cache] = await within(
        joined,
        notJoined,
        options,
        sessions.requestTimeoutMs,
        () => key.lastError,
      );
      const listeners = { onFailure, onIdle };
      const parts = { sessions, paths, id, key, cache, partitions, drainMs, settleMs, listeners };
      return new PartitionWorker(parts, work);
    } catch (error) {
      // Cancel the join in progress, so that it leaves no keys behind.
      ending.abort();
      key.leave().catch(() => undefined);
      throw error;
    }
  }

  /** The partitions that this worker currently owns, by number. */
  get owned(): readonly Partition[] {
    return this.#runs.owned;
  }

  /** Revision of the latest assignment that this worker has received; 0 while there is none. */
  get epoch(): number {
    return this.#group.epoch;
  }

  /**
   * Aborted once the worker has left the group: `leave` was called, the client was closed, the history ID
   * changed, or another worker joined with the same ID (Fenced).
   */
  get signal(): AbortSignal {
    return this.#over.signal;
  }

  toJSON(): Readonly<Record<string, unknown>> {
    const { id, epoch } = this;
    return {
      id,
      epoch,
      partitions: this.owned.map((partition) => partition.id),
      joined: !this.signal.aborted,
    };
  }

  /**
   * Hands the partitions over to the other workers, and resolves once all are released. Rejects with the
   * error that stopped the worker, if it could not acquire a partition. If the work itself calls this, it resolves immediately, because
   * the handover waits for the work to return.
   */
  leave(...args: []): Promise<void> {
    partitionWorkerCalls.leave(...args);
    this.#departure ??= this.#leave();
    if (!enclosingMarkers().includes(this)) return this.#departure;
    // Avoid an unhandled rejection. The error is also available as the reason of `signal`.
    this.#departure.catch(() => undefined);
    return Promise.resolve();
  }

  /** Calls `leave` at the end of an `await using` block. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.leave();
  }

  async #leave(): Promise<void> {
    const { key, partitions, drainMs, settleMs } = this.#parts;
    const others = this.#group.workers.filter(({ id, weight }) => id !== this.id && weight > 0);
    if (others.length > 0 && !this.signal.aborted) {
      // Stay in the group with weight 0, so that each partition goes to its next worker without a pause.
      key.set(JSON.stringify({ weight: 0, partitions }));
      const isAssigned = (): boolean => !this.signal.aborted && this.#group.assignment.has(this.id);
      await this.#ended(drainMs + HAND_OVER_TIMES * settleMs, isAssigned);
    }
    this.#end(new Closed(`partitions: the worker ${this.id} left`));
    await this.#ended(Number.POSITIVE_INFINITY, () => false);
    // If the delete times out, it continues in the background.
    await key.leave().catch(() => undefined);
    if (this.#failure !== undefined) throw withUnknownOutcome(this.#failure.reason);
  }

  /** Waits up to `ms` until all partition runs have ended and `isToWork` returns false. */
  async #ended(ms: number, isToWork: () => boolean): Promise<void> {
    await new Promise<void>((resolve) => {
      const deadline = new Deadline(ms, resolve);
      this.#onEnd = () => {
        if (this.#runs.size > 0 || isToWork()) return;
        deadline.cancel();
        resolve();
      };
      this.#onEnd();
    });
  }

  #update(): void {
    if (this.signal.aborted) return;
    this.#group = readGroup(this.#parts.paths, this.#parts.cache.entries());
    this.#runs.follow(this.#group);
    this.#planner.update();
    this.#changed();
  }

  /** Called when the worker's owned or assigned partitions change. */
  #changed(): void {
    this.#onEnd();
    // If the assignment cannot be written, the partitions have no owner.
    const isIdle = this.#runs.isIdle || (this.#group.next !== undefined && this.owned.length === 0);
    const { sessions, key } = this.#parts;
    this.#idle.update(
      isIdle && !this.signal.aborted,
      () => sessions.lastError ?? key.rejection ?? this.#runs.rejection ?? this.#planner.rejection,
    );
  }

  #fail(reason: unknown): void {
    if (this.signal.aborted) return;
    // A closed client or a changed history ID is not a failure of the worker.
    if (!(reason instanceof Closed || reason instanceof HistoryChanged)) this.#failure = { reason };
    this.#end(reason);
  }

  /** Aborts all work, and releases each partition once its work has stopped. */
  #end(reason: unknown): void {
    if (this.signal.aborted) return;
    this.#over.abort(reason);
    this.#planner.stop();
    this.#runs.follow({ assignment: new Map(), epoch: this.epoch });
    this.#parts.key.leave().catch(() => undefined);
    void this.#parts.cache.close();
    this.#changed();
  }
}

/**
 * Returns a random ten-character ID. Collisions become likely only at about ten million workers per group.
 */
function randomId(): string {
  return Math.random().toString(36).slice(2, 12).padEnd(10, "0");
}

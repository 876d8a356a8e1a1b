import { type ReaderSnapshot, snapshotText } from "#common/recipes/reader-snapshots";
import { parseInstance } from "#common/recipes/service-instances";
import { InvalidArgument } from "../../errors/quorate-error.ts";
import { Handle } from "../../process/handle.ts";
import { notifyAll } from "../../process/notify-all.ts";
import { pauseUnlessAborted } from "../../process/retry.ts";
import { Cache } from "../cache/cache.ts";
import type { CacheChange } from "../cache/cache-update.ts";
import { fallbackOf } from "../cache/fallback.ts";
import { Freshness } from "../cache/freshness.ts";
import type { CacheSource } from "../cache/subtree-feed.ts";
import { discoveredServiceCalls } from "./arguments.ts";
import { Ejections } from "./ejections.ts";
import { idOf, instanceFrom, type ServiceInstance } from "./instance.ts";
import { LostInstances } from "./lost-instances.ts";
import type { DiscoverOptions } from "./options.ts";
import { Picker, type PickOptions } from "./pick.ts";
import { SortedInstances } from "./sorted-instances.ts";

/**
 * How long the other instances have to register in a new history after the first: a session's default TTL.
 */
const RETURN_MS = 10_000;

/**
 * The instances of a service, kept up to date locally so that picking one needs no request. While the cluster
 * is unreachable, the last known instances stay available.
 *
 * @example
 * await using orders = await quorate.discover("/services/orders");
 * const instance = orders.pick();
 * if (instance !== undefined) await send(instance.address).catch(() => orders.reportFailure(instance));
 */
export class DiscoveredService extends Handle implements AsyncDisposable {
  /** @internal */
  static readonly tracedAs = "service";
  readonly #service: string;
  readonly #cache: Cache;
  readonly #picker = new Picker(Math.random);
  readonly #ejections = new Ejections(Math.random);
  readonly #freshness: Freshness;
  readonly #lost: LostInstances;
  /** The instances of the previous history that may be about to register in the current one. */
  readonly #awaited = new LostInstances(RETURN_MS);
  readonly #listeners = new Set<(instances: readonly ServiceInstance[]) => void>();
  readonly #instances = new SortedInstances();
  /** Those that are up and have a weight. Usually they are the available ones. */
  readonly #preferred = new SortedInstances();
  /** The history ID that the instances come from. */
  #history: string | undefined;
  /** Whether the instances are those of the cache, so that its next changes apply to them. */
  #isInSync = false;
  /** The available instances, if they are not the preferred ones. Computed lazily, and cleared on each change. */
  #substitutes: readonly ServiceInstance[] | undefined;

  private constructor(service: string, cache: Cache, keepLastMs: number, saved: ReaderSnapshot | undefined) {
    super();
    this.#service = service;
    this.#cache = cache;
    this.#freshness = new Freshness(cache);
    this.#lost = new LostInstances(keepLastMs);
    // If the snapshot's own cluster responds, the instances that it no longer lists may have left.
    if (saved !== undefined && !this.#freshness.continues(saved.history)) {
      this.#history = saved.history;
      for (const [id, value] of saved.values) {
        const details = parseInstance(JSON.stringify(value));
        if (details !== undefined) this.#add({ id, ...details });
      }
    }
    this.#reload(false);
    cache.onChange(({ changes, history }) => {
      if (this.#isInSync && history === this.#history) for (const change of changes) this.#apply(change);
      else this.#reload(true);
      this.#lost.expire(performance.now());
      this.#changed();
    });
  }

  /** See `Quorate.discover`. */
  static async open(
    client: CacheSource,
    service: string,
    options: DiscoverOptions,
  ): Promise<DiscoveredService> {
    const saved = fallbackOf(service, options);
    const cache = await Cache.open(client, service, options, saved !== undefined);
    const discovered = new DiscoveredService(service, cache, options.keepLastMs ?? 0, saved);
    discovered.#freshness.homeHistory ??= client.historyId;
    return discovered;
  }

  /**
   * All registered instances in ID order, whatever their status. Throws the reason of `signal` once that is
   * aborted.
   */
  get instances(): readonly ServiceInstance[] {
    this.signal.throwIfAborted();
    return this.#instances.snapshot;
  }

  /**
   * The instances that `pick` chooses from: those that are up or, if there are none, those that `keepLastMs`
   * retains. For ten seconds after a new history has its first instance, they include those that have not
   * registered there yet. Instances of weight 0 are included only if there is no other. Throws like
   * `instances`.
   */
  get available(): readonly ServiceInstance[] {
    return this.#currentSubstitutes() ?? this.#preferred.snapshot;
  }

  /** The available instances as text, to save for a later `fallback`. Throws like `instances`. */
  get snapshot(): string {
    const values = new Map(this.available.map(({ id, ...details }) => [id, details]));
    return snapshotText({ path: this.#service, history: this.#history, revision: 0, values });
  }

  /**
   * Whether the instances may be out of date: they come from `fallback` or from an earlier history, or no
   * node has confirmed them for 15 seconds.
   */
  get stale(): boolean {
    return this.#freshness.isStale || !this.#awaited.isEmpty;
  }

  /**
   * Milliseconds since a node last confirmed the instances. This is at most five seconds while the cluster is
   * reachable.
   */
  get silentMs(): number {
    return this.#freshness.silentMs;
  }

  /**
   * Aborted when the instances stop updating: this object or its client was closed, or the signal in the
   * options was aborted.
   */
  get signal(): AbortSignal {
    return this.#cache.signal;
  }

  toJSON(): Readonly<Record<string, unknown>> {
    const { length } = this.#instances.items;
    return { service: this.#service, instances: length, followed: !this.signal.aborted };
  }

  /**
   * Picks an available instance, round-robin by default, or returns undefined if there is none. Throws the
   * reason of `signal` once that is aborted.
   */
  pick(...args: [options?: PickOptions]): ServiceInstance | undefined {
    const [options] = discoveredServiceCalls.pick(...args);
    if ((options.strategy === "rendezvous") !== (options.key !== undefined)) {
      throw new InvalidArgument(
        'pick: options.key is required with the strategy "rendezvous", and not allowed with any other',
      );
    }
    const available = this.#currentSubstitutes() ?? this.#preferred.items;
    return this.#picker.pick(this.#ejections.without(available, performance.now()), options);
  }

  /**
   * Reports that an instance was unreachable or did not respond. The instance is not picked for one second,
   * and for longer after each further failure, up to 30 seconds, unless it is the only one left. Do not call
   * this for errors that every instance would return.
   */
  reportFailure(...args: [instance: Pick<ServiceInstance, "id" | "address">]): void {
    const [{ id, address }] = discoveredServiceCalls.reportFailure(...args);
    // An instance whose address has changed since counts as a different one.
    const isKnown =
      this.#currentSubstitutes()?.some((each) => each.id === id && each.address === address) ||
      this.#instances.get(id)?.address === address;
    if (isKnown) this.#ejections.failed(id, performance.now());
  }

  /**
   * Calls `listener` with all instances after every change. Returns a function that unsubscribes it. An error
   * from `listener` becomes an uncaught exception and does not affect discovery.
   */
  onChange(...args: [listener: (instances: readonly ServiceInstance[]) => void]): () => void {
    const [callback] = discoveredServiceCalls.onChange(...args);
    this.#listeners.add(callback);
    return () => this.#listeners.delete(callback);
  }

  /** Stops following the service. Never rejects. */
  close(): Promise<void> {
    return this.#cache.close();
  }

  /** Same as `close`, for `await using`. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  /** The available instances; undefined if they are the preferred ones. Throws like `instances`. */
  #currentSubstitutes(): readonly ServiceInstance[] | undefined {
    this.signal.throwIfAborted();
    if (this.#preferred.items.length > 0 && this.#awaited.isEmpty) return undefined;
    if (this.#lost.expire(performance.now()) || this.#substitutes === undefined) {
      const all = this.#instances.items;
      let usable = [...all, ...this.#awaited.all].filter(({ status }) => status === "up");
      if (usable.length === 0) {
        const registered = new Set(all.map(({ address }) => address));
        usable = this.#lost.all.filter(({ address }) => !registered.has(address));
      }
      const weighted = usable.filter(({ weight }) => weight > 0);
      this.#substitutes = weighted.length > 0 ? weighted : usable;
    }
    return this.#substitutes;
  }

  /**
   * Replaces all instances with those of the cache, unless a new history has none yet. `areInUse` is false
   * for a fallback that the application has not seen.
   */
  #reload(areInUse: boolean): void {
    const found = this.#cache
      .entries()
      .map((entry) => (this.#isInstance(entry.path) ? instanceFrom(entry) : undefined))
      .filter((instance) => instance !== undefined);
    const isNew = !this.#freshness.continues(this.#history);
    this.#isInSync =
      !isNew || (this.#freshness.isLoaded && (found.length > 0 || this.#instances.items.length === 0));
    this.#freshness.setKeeping(!this.#isInSync);
    if (!this.#isInSync) return;
    if (isNew && areInUse) void this.#awaitReturn();
    // The instances of a cluster that the reader has left again have not expired: they were never its own.
    const mayHaveExpired = isNew || this.#history === this.#cache.history;
    this.#history = this.#cache.history;
    for (const instance of this.#instances.items.toReversed()) this.#remove(instance, mayHaveExpired);
    for (const instance of found) this.#add(instance);
  }

  #apply({ path, entry, previous }: CacheChange): void {
    if (!this.#isInstance(path)) return;
    const id = idOf(path);
    // A new create revision means that the instance has restarted.
    if (entry?.createRevision !== previous?.createRevision) this.#ejections.forget(id);
    const [before, after] = [this.#instances.get(id), entry && instanceFrom(entry)];
    if (before !== undefined) this.#lost.forget(before);
    if (after !== undefined) this.#add(after);
    else if (before !== undefined) this.#remove(before, entry === undefined && previous?.lease !== 0);
  }

  /** Keeps the present instances available until they return, or their time has passed. */
  async #awaitReturn(): Promise<void> {
    for (const each of this.#instances.items) this.#awaited.add(each, performance.now());
    await pauseUnlessAborted(RETURN_MS, this.signal);
    if (this.#awaited.expire(Number.POSITIVE_INFINITY)) this.#changed();
  }

  #changed(): void {
    this.#substitutes = undefined;
    if (this.#listeners.size > 0 && !this.signal.aborted) notifyAll(this.#listeners, this.instances);
  }

  #add(instance: ServiceInstance): void {
    this.#instances.set(instance);
    if (instance.status === "up" && instance.weight > 0) this.#preferred.set(instance);
    else this.#preferred.delete(instance.id);
    this.#lost.forget(instance);
    this.#awaited.forget(instance);
  }

  /** A delete looks the same as an expiry, but an instance that leaves is `draining` first. */
  #remove(instance: ServiceInstance, mayHaveExpired: boolean): void {
    this.#instances.delete(instance.id);
    this.#preferred.delete(instance.id);
    if (mayHaveExpired && instance.status === "up") this.#lost.add(instance, performance.now());
    else this.#lost.forget(instance);
  }

  /** Only keys directly below the service are instances. */
  #isInstance(path: string): boolean {
    return path.lastIndexOf("/") === this.#service.length;
  }
}

import { InvalidArgument } from "../../errors/quorate-error.js";
import type { Entry } from "../../kv/entry.js";
import { Handle } from "../../process/handle.js";
import { Cache } from "../cache/cache.js";
import type { CacheOptions } from "../cache/cache-options.js";
import type { CachedClient } from "../cache/subtree-feed.js";
import { discoveredServiceCalls } from "./arguments.js";
import { Ejections } from "./ejections.js";
import { idOf, instanceFrom, type ServiceInstance } from "./instance.js";
import { Picker, type PickOptions } from "./pick.js";

/** Options of `discover`, which are the same as those of `cache`. */
export type DiscoverOptions = CacheOptions;

interface SortedInstances {
  readonly all: readonly ServiceInstance[];
  readonly up: readonly ServiceInstance[];
}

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
  readonly #service: string;
  readonly #cache: Cache;
  readonly #picker = new Picker(Math.random);
  readonly #ejections = new Ejections(Math.random);
  readonly #instances = new Map<string, ServiceInstance>();
  /** The instances sorted by ID. Computed lazily, and cleared on each change. */
  #sorted: SortedInstances | undefined;

  private constructor(service: string, cache: Cache) {
    super();
    this.#service = service;
    this.#cache = cache;
    for (const entry of cache.entries()) this.#take(entry.path, entry);
    cache.onChange(({ changes }) => {
      for (const { path, entry, previous } of changes) {
        // A new create revision means that the instance has restarted.
        if (entry?.createRevision !== previous?.createRevision) this.#ejections.forget(idOf(path));
        this.#take(path, entry);
      }
      this.#sorted = undefined;
    });
  }

  /** See `Quorate.discover`. */
  static async open(
    client: CachedClient,
    service: string,
    options: DiscoverOptions,
  ): Promise<DiscoveredService> {
    return new DiscoveredService(service, await Cache.open(client, service, options));
  }

  /**
   * All registered instances in ID order, whatever their status. Throws the reason of `signal` once that is
   * aborted.
   */
  get instances(): readonly ServiceInstance[] {
    return this.#current.all;
  }

  /**
   * Milliseconds since a node last confirmed the instances. This is at most five seconds while the cluster is
   * reachable.
   */
  get silentMs(): number {
    return this.#cache.silentMs;
  }

  /**
   * Aborted when the instances stop updating: this object or its client was closed, or the signal in the
   * options was aborted.
   */
  get signal(): AbortSignal {
    return this.#cache.signal;
  }

  toJSON(): Readonly<Record<string, unknown>> {
    const { size } = this.#instances;
    return { service: this.#service, instances: size, followed: !this.signal.aborted };
  }

  /**
   * Picks an instance that is up, round-robin by default, or returns undefined if there is none. Throws the
   * reason of `signal` once that is aborted.
   */
  pick(...given: [options?: PickOptions]): ServiceInstance | undefined {
    const [options] = discoveredServiceCalls.pick(...given);
    if ((options.strategy === "rendezvous") !== (options.key !== undefined)) {
      throw new InvalidArgument(
        'pick: options.key is required with the strategy "rendezvous", and not allowed with any other',
      );
    }
    return this.#picker.pick(this.#ejections.without(this.#current.up, performance.now()), options);
  }

  /**
   * Reports that an instance was unreachable or did not respond. The instance is not picked for one second,
   * and for longer after each further failure, up to 30 seconds, unless it is the only one left. Do not call
   * this for errors that every instance would return.
   */
  reportFailure(...given: [instance: Pick<ServiceInstance, "id" | "address">]): void {
    const [{ id, address }] = discoveredServiceCalls.reportFailure(...given);
    // An instance whose address has changed since counts as a different one.
    const isKnown = this.#current.all.some((each) => each.id === id && each.address === address);
    if (isKnown) this.#ejections.failed(id, performance.now());
  }

  /**
   * Calls `listener` with all instances after every change. Returns a function that unsubscribes it. An error
   * from `listener` becomes an uncaught exception and does not affect discovery.
   */
  onChange(...given: [listener: (instances: readonly ServiceInstance[]) => void]): () => void {
    const [callback] = discoveredServiceCalls.onChange(...given);
    return this.#cache.onChange(() => callback(this.#current.all));
  }

  /** Stops following the service. Never rejects. */
  close(): Promise<void> {
    return this.#cache.close();
  }

  /** Same as `close`, for `await using`. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  get #current(): SortedInstances {
    this.signal.throwIfAborted();
    if (this.#sorted === undefined) {
      const all = [...this.#instances.values()].sort((a, b) => (a.id < b.id ? -1 : 1));
      this.#sorted = { all, up: all.filter(({ status }) => status === "up") };
    }
    return this.#sorted;
  }

  /** Only keys directly below the service are instances. */
  #take(path: string, entry: Entry | undefined): void {
    const isBelow = path.startsWith(`${this.#service}/`) && !path.includes("/", this.#service.length + 1);
    const instance = isBelow && entry !== undefined ? instanceFrom(entry) : undefined;
    if (instance === undefined) this.#instances.delete(path);
    else this.#instances.set(path, instance);
  }
}

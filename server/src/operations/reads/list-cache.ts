import type { Range, RangeResult, StateMachine } from "../../state-machine/index.ts";
import { operationBounds } from "../bounds.ts";
import { bytesOf } from "./bounded-read.ts";

/** Fixed memory overhead of a cached list, in bytes, excluding its cache key and entries. */
const OVERHEAD_BYTES = 1_024;

/**
 * A list with more entries is cached only on its second request. The pages of a scan are read once, and
 * caching them would evict other lists and burden the garbage collector.
 */
const FIRST_READ_ENTRIES_MAX = 100;

interface CachedList {
  /** Undefined for a large list that was requested only once since it last changed. */
  readonly result: RangeResult | undefined;
  readonly bytes: number;
  /** Nothing in the range has changed up to this revision. */
  revision: number;
}

/**
 * Caches recent lists of the current state, since directories are read far more often than they change. A
 * cached result always has the same `entries` object, so an API can cache its encoding too.
 *
 * Invariant: a cached result equals a fresh read. It is returned only if the change log shows that no key in
 * the range has changed, including keys below its directories, which affect the child counts.
 */
export class ListCache {
  /** Keyed by request, least recently used first. */
  readonly #lists = new Map<string, CachedList>();
  readonly #bytesMax: number;
  #bytes = 0;
  /**
   * The state machine of these lists. The reference is weak, so that one replaced by a snapshot can be
   * collected.
   */
  #machine: WeakRef<StateMachine> | undefined;

  constructor(bytesMax: number = operationBounds.listCacheBytesMax) {
    this.#bytesMax = bytesMax;
  }

  /** The number of cached lists. */
  get size(): number {
    return this.#lists.size;
  }

  /** The cached result of a read of at most `responseBytesMax` bytes; undefined on a miss. */
  find(machine: StateMachine, range: Range, responseBytesMax: number): RangeResult | undefined {
    if (!isCacheable(range) || machine !== this.#machine?.deref()) return undefined;
    const cacheKey = cacheKeyOf(range, responseBytesMax);
    const list = this.#lists.get(cacheKey);
    if (list?.result === undefined) return undefined;
    this.#lists.delete(cacheKey);
    const { revision } = machine;
    if (!machine.isUnchangedSince(list.revision, range.childrenOf ?? range.key, range.end)) {
      this.#bytes -= list.bytes;
      return undefined;
    }
    list.revision = revision;
    this.#lists.set(cacheKey, list);
    return { ...list.result, revision, isKept: true };
  }

  /** Caches the result of a read. */
  keep(machine: StateMachine, range: Range, responseBytesMax: number, result: RangeResult): void {
    if (!isCacheable(range)) return;
    if (machine !== this.#machine?.deref()) {
      this.#lists.clear();
      this.#bytes = 0;
      this.#machine = new WeakRef(machine);
    }
    const cacheKey = cacheKeyOf(range, responseBytesMax);
    const cached =
      result.entries.length <= FIRST_READ_ENTRIES_MAX || this.#lists.has(cacheKey) ? result : undefined;
    this.#drop(cacheKey);
    const ownBytes = OVERHEAD_BYTES + cacheKey.length;
    const bytes = cached?.entries.reduce((sum, entry) => sum + bytesOf(entry), ownBytes) ?? ownBytes;
    if (bytes > this.#bytesMax) return;
    this.#lists.set(cacheKey, { result: cached, bytes, revision: result.revision });
    this.#bytes += bytes;
    for (const [longestUnused, { revision }] of this.#lists) {
      // A list that is older than the change log can never be returned again.
      const isUsable = revision === machine.revision || machine.changeLog.hasAllAfter(revision);
      if (isUsable && this.#bytes <= this.#bytesMax) break;
      this.#drop(longestUnused);
    }
  }

  #drop(cacheKey: string): void {
    this.#bytes -= this.#lists.get(cacheKey)?.bytes ?? 0;
    this.#lists.delete(cacheKey);
  }
}

/**
 * The cache key takes up to six times the length of the range's bounds, and etcd clients can send bounds of
 * many megabytes. The bounds of a directory or a page are at most a few bytes longer than a path.
 */
function isCacheable({ revision, key, end = "" }: Range): boolean {
  return revision === 0 && Math.max(key.length, end.length) <= 2 * operationBounds.pathBytesMax;
}

function cacheKeyOf(range: Range, responseBytesMax: number): string {
  return JSON.stringify([range, responseBytesMax]);
}

import { constants, type PerformanceEntry, PerformanceObserver } from "node:perf_hooks";
import { getHeapStatistics } from "node:v8";

/**
 * Below this fraction of the limit, memory is ample, so live objects need not be distinguished from garbage.
 */
const AMPLE_SHARE = 0.6;

/** Memory usage relative to one limit, in bytes. */
interface Usage {
  readonly usedBytes: number;
  readonly limitBytes: number;
}

/**
 * Measures live memory against two limits: V8's heap limit, and the container's limit, which also covers the
 * off-heap buffers that hold large values. V8 knows the live size only right after a full garbage collection,
 * so collections are observed once usage exceeds {@link AMPLE_SHARE} of either limit. Below that, there is no
 * overhead.
 *
 * The resident set size is unsuitable, because it does not shrink when keys are deleted.
 */
export class LiveHeap {
  readonly #youngBytes: number;
  readonly #containerBytes: number;
  /** Memory used outside the heap and buffers, for code, stacks and libraries. */
  readonly #fixedBytes: number;
  readonly #observer = new PerformanceObserver((list) => {
    if (list.getEntries().some(isMajorGc)) this.#afterCollection = this.#usedShare();
  });
  #observing = false;
  #afterCollection: number | undefined;

  /**
   * `youngBytes` is the part of the heap limit that long-lived objects cannot use. `containerBytes` is the
   * memory limit of the process; 0 for none.
   */
  constructor(youngBytes: number, containerBytes: number = process.constrainedMemory() ?? 0) {
    this.#youngBytes = youngBytes;
    this.#containerBytes = containerBytes || Number.POSITIVE_INFINITY;
    const { rss, heapTotal, external } = process.memoryUsage();
    this.#fixedBytes = Math.max(0, rss - heapTotal - external);
  }

  /** The lower of the two limits, in bytes. */
  get limitBytes(): number {
    return Math.min(...this.#usages().map(({ limitBytes }) => limitBytes));
  }

  /** Bytes left before the heap limit or the container limit is reached, whichever comes first. */
  get freeBytes(): number {
    return Math.min(...this.#usages().map(({ usedBytes, limitBytes }) => limitBytes - usedBytes));
  }

  /** The fraction of the memory limit used by live objects, from 0 to 1; undefined if not known yet. */
  get share(): number | undefined {
    const used = this.#usedShare();
    if (used < AMPLE_SHARE) {
      this.#observer.disconnect();
      this.#observing = false;
      this.#afterCollection = undefined;
      return used;
    }
    if (!this.#observing) this.#observer.observe({ entryTypes: ["gc"] });
    this.#observing = true;
    // Buffers are freed only some time after the collection that found them dead.
    if (this.#afterCollection !== undefined) this.#afterCollection = Math.min(this.#afterCollection, used);
    return this.#afterCollection;
  }

  /**
   * Forces a full garbage collection, so that a fresh measurement is available soon after. Blocks the process
   * for about a second per GB.
   */
  collect(): void {
    // Node.js can be built without the inspector. The measurement then waits for a collection by V8.
    collectGarbage().catch(() => undefined);
  }

  #usedShare(): number {
    return Math.max(...this.#usages().map(({ usedBytes, limitBytes }) => usedBytes / limitBytes));
  }

  #usages(): Usage[] {
    const { used_heap_size: heapBytes, heap_size_limit, external_memory } = getHeapStatistics();
    return [
      { usedBytes: heapBytes, limitBytes: heap_size_limit - this.#youngBytes },
      { usedBytes: this.#fixedBytes + heapBytes + external_memory, limitBytes: this.#containerBytes },
    ];
  }
}

/**
 * Runs a full garbage collection: synchronously with `--expose-gc`, and otherwise in a later turn, in about
 * three times as long.
 */
export async function collectGarbage(): Promise<void> {
  if (globalThis.gc !== undefined) return void globalThis.gc();
  // A session within the process opens no port.
  const session = new (await import("node:inspector/promises")).Session();
  session.connect();
  await session.post("HeapProfiler.collectGarbage");
  // Disconnecting while V8 delivers the response would deadlock.
  setImmediate(() => session.disconnect());
}

function isMajorGc(entry: PerformanceEntry & { readonly detail?: { readonly kind?: number } }): boolean {
  return entry.detail?.kind === constants.NODE_PERFORMANCE_GC_MAJOR;
}

import { constants, type PerformanceEntry, PerformanceObserver } from "node:perf_hooks";
import { getHeapStatistics, setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";

/**
 * The part of V8's heap limit that is for young objects, by default: long-lived ones cannot use it. Four
 * times as much makes a node no faster on two processors, and neither does `--no-parallel-scavenge`.
 */
const YOUNG_BYTES = 3 * 16 * 1024 * 1024;

/** Below this share of the heap, it does not matter how much of it is garbage. */
const AMPLE_SHARE = 0.6;

/**
 * How much of the heap live objects use. V8 knows that only right after a full garbage collection, so
 * collections are observed once the heap is fuller than {@link AMPLE_SHARE}; before that, this costs nothing.
 */
export class LiveHeap {
  readonly #observer = new PerformanceObserver((list) => {
    if (list.getEntries().some(isOfWholeHeap)) this.#afterCollection = usedShare();
  });
  #observing = false;
  #afterCollection: number | undefined;

  /** The share, from 0 to 1; undefined while it is not known. */
  get share(): number | undefined {
    const used = usedShare();
    if (used < AMPLE_SHARE) {
      this.#observer.disconnect();
      this.#observing = false;
      this.#afterCollection = undefined;
      return used;
    }
    if (!this.#observing) this.#observer.observe({ entryTypes: ["gc"] });
    this.#observing = true;
    return this.#afterCollection;
  }

  /**
   * Forces a full garbage collection, so that the share is known soon after. This blocks the process for
   * about a second per GB.
   */
  collect(): void {
    collectGarbage();
  }
}

/** Collects all garbage, at once. */
export function collectGarbage(): void {
  setFlagsFromString("--expose-gc");
  const collect: unknown = runInNewContext("gc");
  // Under other flags V8 refuses the compiled code that Node.js has of its modules: a thread starts slower.
  setFlagsFromString("--no-expose-gc");
  if (typeof collect === "function") collect();
}

function isOfWholeHeap(entry: PerformanceEntry & { readonly detail?: { readonly kind?: number } }): boolean {
  return entry.detail?.kind === constants.NODE_PERFORMANCE_GC_MAJOR;
}

function usedShare(): number {
  const { used_heap_size: usedBytes, heap_size_limit: limitBytes } = getHeapStatistics();
  return usedBytes / (limitBytes - YOUNG_BYTES);
}

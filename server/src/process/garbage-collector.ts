// Tunes V8 for a process that runs only a node. The flags are set at run time, so that they apply however the
// node is started. They affect the whole process, so a server inside a user's process must not use them.
import { PerformanceObserver } from "node:perf_hooks";
import { getHeapSpaceStatistics, getHeapStatistics, setFlagsFromString } from "node:v8";
import { givenFlag, SEMI_SPACES } from "../observability/young-generation.js";

/**
 * The size at which a semi-space stops growing, as on Node.js 20 and 22. Node.js 24 allows 64 MiB, which adds
 * 100 MiB to a node and no measurable throughput.
 */
const SEMI_SPACE_BYTES_MAX = 16 * 1024 * 1024;
/**
 * Growth of the heap beyond its live objects that starts a full collection. V8 allows up to 300%, but less
 * than this with a heap limit below `LARGE_HEAP_BYTES`. A lower value costs throughput.
 */
const HEAP_GROWING_PERCENT = 70;
const LARGE_HEAP_BYTES = 1280 * 1024 * 1024;

const hasV8 = process.versions.bun === undefined;

/**
 * Call before the state is loaded, with the most that V8 would give the young generation. Flags that the user
 * gave to Node.js take precedence. Returns a function to call once the state is loaded.
 */
export function tuneGarbageCollector(youngBytes: number): () => void {
  if (!hasV8) return () => undefined;
  const limitsSemiSpace =
    youngBytes > SEMI_SPACES * SEMI_SPACE_BYTES_MAX &&
    ["max-semi-space-size", "semi-space-growth-factor"].every((name) => givenFlag(name) === undefined);
  // Loading blocks the event loop, so nothing could stop the growth in time.
  if (limitsSemiSpace) setSemiSpaceGrowth(false);
  return () => {
    if (limitsSemiSpace) limitSemiSpace();
    // Loading creates only long-lived objects, so the next two flags would slow it down.
    const isHeapLarge = getHeapStatistics().heap_size_limit - youngBytes >= LARGE_HEAP_BYTES;
    if (isHeapLarge && givenFlag("heap-growing-percent") === undefined)
      setFlagsFromString(`--heap-growing-percent=${HEAP_GROWING_PERCENT}`);
    // When many calls are in flight, V8 sees their objects survive a collection, and from then on allocates
    // such objects in the old generation. Each of them then keeps its whole call alive until the next full
    // collection, which costs a quarter of the CPU time of a unary read.
    setFlagsFromString("--no-allocation-site-pretenuring");
  };
}

/**
 * V8 reads `--max-semi-space-size` only when the process starts, but reads the growth factor whenever it
 * enlarges the semi-spaces. It resizes them during collections, and shrinks them when the node is idle.
 */
function limitSemiSpace(): void {
  let mayGrow = false;
  new PerformanceObserver(() => {
    const space = getHeapSpaceStatistics().find(({ space_name }) => space_name === "new_space");
    const bytes = (space?.space_used_size ?? 0) + (space?.space_available_size ?? 0);
    if (mayGrow === 2 * bytes <= SEMI_SPACE_BYTES_MAX) return;
    mayGrow = !mayGrow;
    setSemiSpaceGrowth(mayGrow);
  }).observe({ entryTypes: ["gc"] });
}

function setSemiSpaceGrowth(mayGrow: boolean): void {
  setFlagsFromString(`--semi-space-growth-factor=${mayGrow ? 2 : 1}`);
}

import { totalmem } from "node:os";

/** With up to this much memory, V8's own heap sizes are smaller than those of {@link HEAP_SIZE_FLAGS}. */
const SMALL_MEMORY_BYTES = 1024 ** 3;

const HEAP_SIZE_FLAGS = [
  // V8 allows 64 MiB, which adds 100 MiB to a node and no measurable throughput.
  "--max-semi-space-size=16",
  // V8 lets a large heap grow by up to 300% between full collections. Less than 70% costs throughput.
  "--heap-growing-percent=70",
];

const COLLECTOR_FLAGS = [
  // With many calls in flight, V8 would allocate their objects in the old generation, where each keeps its
  // whole call alive until the next full collection.
  "--no-allocation-site-pretenuring",
  // Lets a node that is low on memory free a state before it loads another.
  "--expose-gc",
];

/**
 * Returns the flags of Node.js to add for a process that runs a node. It omits those that the user has set or
 * negated, in `NODE_OPTIONS` or in `execArgv`.
 */
export function nodeFlags(
  env: { readonly NODE_OPTIONS?: string | undefined },
  execArgv: readonly string[] = [],
  memoryBytes = usableMemoryBytes(),
): string[] {
  const given = [...(env.NODE_OPTIONS?.split(/[\s"]+/) ?? []), ...execArgv].map(nameOf);
  // From --max-heap-size, V8 derives the sizes of both generations.
  const sizesHeap = memoryBytes > SMALL_MEMORY_BYTES && !given.includes("max-heap-size");
  const flags = sizesHeap ? [...HEAP_SIZE_FLAGS, ...COLLECTOR_FLAGS] : COLLECTOR_FLAGS;
  return flags.filter((flag) => !given.includes(nameOf(flag)));
}

function nameOf(flag: string): string {
  return flag.replaceAll("_", "-").replace(/^--(?:no-?)?|=.*/g, "");
}

/** The memory of the machine, or the limit of the container or service if that is lower. */
function usableMemoryBytes(): number {
  return Math.min(totalmem(), process.constrainedMemory() || Number.POSITIVE_INFINITY);
}

import { collectGarbage } from "../observability/live-heap.js";

/** The largest allocation that glibc adapts its threshold to, less the allocator's header. */
const LARGEST_PIECE_BYTES = 32 * 1024 * 1024 - 65_536;

/**
 * Makes the C library keep up to 64 MiB of freed memory instead of returning it to the system and asking for
 * it again. Without this, answers of some hundred kB took twice as long, mostly for pages that the system had
 * to clear.
 *
 * glibc raises its threshold to the size of a freed block (`M_MMAP_THRESHOLD` in mallopt(3)), so this
 * allocates one large block and frees it untouched. Other C libraries are not affected.
 */
export function retainFreedMemory(): void {
  takeAndForget();
  collectGarbage();
}

function takeAndForget(): void {
  Buffer.allocUnsafeSlow(LARGEST_PIECE_BYTES);
}

import { setFlagsFromString } from "node:v8";

/**
 * Keeps the objects of requests in the young generation. When many calls are in flight, V8 sees their objects
 * survive a collection, and from then on allocates such objects in the old generation. Each of them then
 * keeps its whole call alive until the next full collection, which costs a quarter of the CPU time of a unary
 * read.
 */
export function disablePretenuring(): void {
  if (process.versions.bun === undefined) setFlagsFromString("--no-allocation-site-pretenuring");
}

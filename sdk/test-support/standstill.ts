/** Blocks the process for `ms`, like a long computation or a suspended container. */
export function standStill(ms: number): void {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);
}

// Imported first by every process of a count. For each window after the warm-up, it writes callgrind's
// profile and the allocated bytes to the working directory.
import { writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { GCProfiler, getHeapStatistics, setFlagsFromString } from "node:v8";
import { isMainThread } from "node:worker_threads";
import { WINDOW_SIGNAL } from "./plan.ts";

function* markWindows(): Generator<void, never> {
  const { COUNT_ADDON = "", COUNT_WARM_UP_WINDOWS } = process.env;
  const callgrind: { begin(): void; dump(): void } = createRequire(import.meta.url)(COUNT_ADDON);
  // The warm-up runs the same code, or the first counted window would deoptimize parts of Node.js.
  for (let window = 1 - Number(COUNT_WARM_UP_WINDOWS); ; window++) {
    // Compiling one more function would cost as much as hundreds of calls.
    if (window === 1) setFlagsFromString("--max-optimized-bytecode-size=0 --no-maglev --no-sparkplug");
    globalThis.gc?.({ type: "minor" });
    const collections = new GCProfiler();
    collections.start();
    const beforeBytes = getHeapStatistics().used_heap_size;
    if (window > 0) callgrind.begin();
    yield;
    if (window > 0) callgrind.dump();
    let bytes = getHeapStatistics().used_heap_size - beforeBytes;
    for (const { beforeGC, afterGC } of collections.stop().statistics)
      bytes += beforeGC.heapStatistics.usedHeapSize - afterGC.heapStatistics.usedHeapSize;
    writeFileSync(`bytes.${window}`, String(bytes));
    yield;
  }
}

if (isMainThread) {
  const steps = markWindows();
  process.on(WINDOW_SIGNAL, () => steps.next());
}

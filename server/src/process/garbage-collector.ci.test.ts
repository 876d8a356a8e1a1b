import { execFileSync } from "node:child_process";
import { expect, it } from "vitest";

const compiled = new URL("../../dist/process/garbage-collector.js", import.meta.url);

/**
 * Loads about 80 MiB in one turn of the event loop, and then keeps replacing it. A worker thread gets the
 * young generation of Node.js 24 on every version, without a flag.
 */
const program = `import("${compiled}").then(async ({ tuneGarbageCollector }) => {
  const v8 = require("node:v8");
  const sizeOf = (name) => v8.getHeapSpaceStatistics().find((space) => space.space_name === name);
  const loaded = tuneGarbageCollector(192 * 2 ** 20);
  const create = () => Array.from({ length: 1000 }, () => new Array(100).fill(0));
  const live = Array.from({ length: 80 }, create);
  loaded();
  // A full collection sets the limit for the next one.
  gc();
  const peak = { semiMib: 0, oldMib: 0 };
  for (let i = 0; i < 400; i++) {
    live[i % live.length] = create();
    await new Promise(setImmediate);
    const { space_used_size, space_available_size } = sizeOf("new_space");
    peak.semiMib = Math.max(peak.semiMib, (space_used_size + space_available_size) / 2 ** 20);
    peak.oldMib = Math.max(peak.oldMib, sizeOf("old_space").space_used_size / 2 ** 20);
  }
  console.log(JSON.stringify(peak));
})`;

function peaks(flags: readonly string[], NODE_OPTIONS = ""): { semiMib: number; oldMib: number } {
  const options = {
    eval: true,
    resourceLimits: { maxYoungGenerationSizeMb: 192, maxOldGenerationSizeMb: 4096 },
  };
  const script = `new (require("node:worker_threads").Worker)(${JSON.stringify(program)}, ${JSON.stringify(options)})`;
  // The peak must not depend on the speed of other threads.
  const args = [...flags, "--expose-gc", "--single-threaded-gc", "-e", script];
  return JSON.parse(execFileSync(process.execPath, args, { env: { NODE_OPTIONS }, encoding: "utf8" }));
}

it("a semi-space grows up to 16 MiB, and the heap to about twice its live objects", () => {
  const { semiMib, oldMib } = peaks([]);
  expect(semiMib).toBeGreaterThan(8);
  expect(semiMib).toBeLessThanOrEqual(16);
  expect(oldMib).toBeLessThan(200);
});

it("the user's flags take precedence", () => {
  const { semiMib, oldMib } = peaks(["--heap_growing_percent=300"], "--max-semi-space-size=32");
  expect(semiMib).toBeGreaterThan(16);
  expect(oldMib).toBeGreaterThan(200);
});

it("a small heap limit keeps V8's own, lower growth", () => {
  expect(peaks(["--max-old-space-size=400"]).oldMib).toBeLessThan(0.95 * peaks([]).oldMib);
});

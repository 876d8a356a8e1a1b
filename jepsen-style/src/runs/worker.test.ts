import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";
import { Unavailable } from "#sdk";
import { seededRandom } from "../random/seeded-random.ts";
import { registerWorkload } from "../workloads/register.ts";
import type { Invoke } from "../workloads/workload.ts";
import { Recording } from "./recording.ts";
import { Worker } from "./worker.ts";

/** A worker's first calls for a fixed seed, after `failures` failed connection attempts. */
async function callsAfter(failures: number): Promise<Invoke[]> {
  const directory = mkdtempSync(join(tmpdir(), "quorate-worker-"));
  const recording = new Recording(registerWorkload, directory);
  const over = new AbortController();
  const calls: Invoke[] = [];
  let attempts = 0;
  const worker = new Worker({
    worker: 0,
    concurrency: 1,
    rate: 10_000,
    api: "native",
    interrupts: false,
    endpoints: () => ["a"],
    credentials: {},
    recording,
    keys: ["x", "y", "z"],
    random: seededRandom(1),
    open: async () => {
      if (++attempts <= failures) throw new Unavailable("nobody is there");
      return {
        isOver: false,
        perform: async (invoke) => {
          if (calls.push(invoke) === 20) over.abort();
          return { type: "fail", error: "no matter" };
        },
        close: async () => undefined,
      };
    },
  });
  await worker.run(over.signal);
  await recording.history.close();
  rmSync(directory, { recursive: true });
  return calls;
}

test("a worker's operations depend only on the seed, not on its reconnects", async () => {
  expect(await callsAfter(1)).toEqual(await callsAfter(0));
});

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
import { ClientProcesses } from "../clients/client-processes.ts";
import type { Subject } from "../cluster/subject.ts";
import { seededRandom } from "../random/seeded-random.ts";
import { registerWorkload } from "../workloads/register.ts";
import { OVERTIME_MAX } from "./bounds.ts";
import { runLoadAndFaults } from "./load.ts";
import { Recording } from "./recording.ts";

const TIME_LIMIT_S = 0.2;

let directory: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "quorate-load-"));
});
afterEach(() => {
  rmSync(directory, { recursive: true });
});

const nobody: Subject = {
  names: [],
  credentials: {},
  clientProcesses: new ClientProcesses(),
  problems: [],
  endpointOf: () => "",
  restart: () => undefined,
  waitUntilReady: async () => true,
  statuses: async () => [],
  close: async () => undefined,
};

/** Runs without clients, and returns the duration as a multiple of the time limit. */
async function lastedFor(hasEnoughActivity: () => boolean): Promise<number> {
  const recording = new Recording(registerWorkload, directory);
  const startedAtMs = performance.now();
  await runLoadAndFaults({ timeLimitS: TIME_LIMIT_S, rate: 1, concurrency: 0 }, nobody, {
    random: seededRandom(1),
    recordings: [recording],
    faults: {},
    keys: [],
    hasEnoughActivity,
    nemesisLog: join(directory, "nemesis.jsonl"),
    injectFaults: async () => undefined,
    report: () => undefined,
    signal: new AbortController().signal,
  });
  await recording.history.close();
  return (performance.now() - startedAtMs) / (TIME_LIMIT_S * 1_000);
}

it("a run continues past its time limit until it has enough activity, up to a bound", async () => {
  let asked = 0;
  expect(await lastedFor(() => ++asked === 2)).toBeGreaterThan(1);
  expect(asked).toBe(2);
  expect(await lastedFor(() => false)).toBeGreaterThan(OVERTIME_MAX);
});

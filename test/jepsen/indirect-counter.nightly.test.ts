import { fileURLToPath } from "node:url";
import { afterEach, expect, it, vi } from "vitest";
import { JepsenRun } from "./jepsen-run.ts";

const WORKLOAD = fileURLToPath(new URL("indirect-counter.mjs", import.meta.url));

afterEach(() => vi.unstubAllEnvs());

it.each([
  ["a socket's listener", "listener"],
  ["a pipeline", "pipeline"],
  ["a shared task queue", "queue"],
])("a counter under withLock loses nothing when paused clients write from %s", async (_, shape) => {
  vi.stubEnv("SHAPE", shape);
  await using run = new JepsenRun(
    ...["--workload", WORKLOAD, "--nemesis", "client-pause", "--seed", "1"],
    ...["--concurrency", "8", "--keys", "4", "--rate", "60", "--time-limit", "40"],
  );
  const { output } = await run.end();
  expect(run.results.verdict, output).toBe("ok");
  // The verdict means something only if a former holder tried to write.
  const refused = run.historyOf("indirect-counter").filter(({ error }) => error?.startsWith("WriteRefused"));
  expect(refused.length, output).toBeGreaterThan(0);
});

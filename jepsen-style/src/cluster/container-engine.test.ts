import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { ContainerEngine } from "./container-engine.js";

/** Takes a moment for any command, during which the tests advance the clock. */
const engine = new ContainerEngine("node --print 'done'");

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

test.each(["create", "run", "rm"])(
  "%s may take minutes, to copy or delete an image's files",
  async (command) => {
    const result = engine.run(command, "c1");
    vi.advanceTimersByTime(300_000);
    expect(await result).toBe("done");
  },
);

test("a command that exceeds its time limit says so", async () => {
  const result = engine.run("pause", "c1");
  vi.advanceTimersByTime(300_000);
  await expect(result).rejects.toThrow("pause c1: timed out after 120 s");
});

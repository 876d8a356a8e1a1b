import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { ContainerEngine } from "./container-engine.ts";

/** A fake engine whose commands run just long enough for a test to advance the clock. */
const engine = new ContainerEngine("node --print 'done'");

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

test.each(["create", "run", "rm"])(
  "the container command %s is allowed minutes, since it copies or deletes an image's files",
  async (command) => {
    const result = engine.run(command, "c1");
    vi.advanceTimersByTime(300_000);
    expect(await result).toBe("done");
  },
);

test("a container command that exceeds its time limit reports a timeout", async () => {
  const result = engine.run("pause", "c1");
  vi.advanceTimersByTime(300_000);
  await expect(result).rejects.toThrow("pause c1: timed out after 120 s");
});

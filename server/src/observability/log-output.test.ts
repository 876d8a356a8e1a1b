import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { observabilityBounds } from "./bounds.ts";
import { LogOutput } from "./log-output.ts";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

/** An output whose reader takes `room` bytes, after which writes fail with `code`. */
function outputWith(room: number, code = "EAGAIN") {
  const reader = { room, text: "" };
  const output = new LogOutput((bytes) => {
    if (reader.room === 0) throw Object.assign(new Error(code), { code });
    const taken = bytes.subarray(0, reader.room);
    reader.room -= taken.length;
    reader.text += taken;
    return taken.length;
  });
  output.onResumed = (dropped) => output.write(`dropped ${dropped}\n`);
  return { output, reader };
}

it("writes a line at once, even one that is larger than the buffer", () => {
  const { output, reader } = outputWith(Infinity);
  output.write("x".repeat(2 * observabilityBounds.logWaitingBytesMax));
  expect(reader.text).toHaveLength(2 * observabilityBounds.logWaitingBytesMax);
  expect(vi.getTimerCount()).toBe(0);
});

it("keeps the newest lines for a stalled reader, tears none, and counts the others", () => {
  const { output, reader } = outputWith(3);
  const lines = [..."abcdefg"].map((letter) => letter.repeat(observabilityBounds.logWaitingBytesMax / 4));
  for (const line of lines) output.write(line);
  expect([output.dropped, output.droppedInOutage]).toEqual([2, 2]);
  reader.room = Infinity;
  vi.runAllTimers();
  expect(reader.text === [lines[0], ...lines.slice(3), "dropped 2\n"].join("")).toBe(true);
  expect([output.dropped, output.droppedInOutage]).toEqual([2, 0]);
});

it("retries a full disk with the next line, and does not wait for it at an exit", () => {
  const { output, reader } = outputWith(0, "ENOSPC");
  output.write("one ");
  output.flushBeforeExit();
  reader.room = Infinity;
  output.write("two");
  expect(reader.text).toBe("one two");
});

it.each([
  ["slow", 1, "the last line"],
  ["stalled", 0, ""],
])("an exit waits a bounded time for a %s reader", (_kind, bytesPerWait, expected) => {
  const { output, reader } = outputWith(0);
  vi.spyOn(Atomics, "wait").mockImplementation((_array, _index, _value, waitMs) => {
    reader.room += bytesPerWait;
    vi.advanceTimersByTime(waitMs);
    return "timed-out";
  });
  output.write("the last line");
  const beganMs = performance.now();
  output.flushBeforeExit();
  expect(reader.text).toBe(expected);
  expect(performance.now() - beganMs).toBeLessThanOrEqual(observabilityBounds.logExitWaitMs);
});

import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { NoQuorum, type QuorateError } from "../../errors/quorate-error.ts";
import { IDLE_MAX_MS, IdleWatch } from "./idle-watch.ts";

beforeEach(() => {
  vi.useFakeTimers();
});
afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
});

const lastError = (): QuorateError => new NoQuorum("no leader");

it("repeatedly reports a worker that owns no partitions, with the reason", () => {
  const told: string[] = [];
  const idle = new IdleWatch("/work", ({ message }) => told.push(message));
  idle.update(true, lastError);
  vi.advanceTimersByTime(IDLE_MAX_MS - 1);
  idle.update(true, lastError);
  expect(told).toEqual([]);
  vi.advanceTimersByTime(1 + IDLE_MAX_MS);
  const since = "partitions /work: this worker should own partitions, but has owned none for";
  expect(told).toEqual([`${since} 30 s; last: no leader`, `${since} 60 s; last: no leader`]);
  idle.update(false, lastError);
  vi.advanceTimersByTime(10 * IDLE_MAX_MS);
  idle.update(true, () => undefined);
  vi.advanceTimersByTime(IDLE_MAX_MS);
  expect(told.slice(2)).toEqual([`${since} 30 s`]);
  idle.stop();
  expect(vi.getTimerCount()).toBe(0);
});

it("warns once about an idle worker when there is no onIdle listener", () => {
  const warnings = vi.spyOn(process, "emitWarning").mockImplementation(() => undefined);
  const idle = new IdleWatch("/work", undefined);
  idle.update(true, lastError);
  vi.advanceTimersByTime(5 * IDLE_MAX_MS);
  expect(warnings).toHaveBeenCalledTimes(1);
  expect(warnings).toHaveBeenCalledWith(expect.stringContaining("/work"), {
    type: "QuorateWarning",
    code: "DEADLINE_EXCEEDED",
  });
  idle.stop();
});

import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { Turns } from "./turns.ts";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => {
  vi.restoreAllMocks();
  vi.useRealTimers();
});

/** A node that must act on every `everyTicks`th tick, and records its wake-ups. */
function ticking(everyTicks: number, tickMs = 25) {
  const node = { everyTicks, counted: 0, wakes: [] as [atMs: number, ticks: number][] };
  const startedAtMs = Date.now();
  const turns = new Turns({
    decommission: { disqualify: () => undefined, causeOf: (error) => error },
    onFatal: (error) => expect.unreachable(String(error)),
  });
  turns.drive({
    tickMs,
    onTick: () => void node.counted++,
    onWake: (ticks) => void node.wakes.push([Date.now() - startedAtMs, ticks]),
    idleTicks: () => node.everyTicks - (node.counted % node.everyTicks),
  });
  return { node, turns };
}

it.each([
  { everyTicks: 1, tickMs: 25, wakes: 40 },
  { everyTicks: 4, tickMs: 25, wakes: 10 },
  { everyTicks: 100, tickMs: 25, wakes: 10 },
  { everyTicks: 4, tickMs: 250, wakes: 4 },
])("counts every tick of $tickMs ms, and wakes $wakes times a second", ({ everyTicks, tickMs, wakes }) => {
  const { node } = ticking(everyTicks, tickMs);
  vi.advanceTimersByTime(1_000);
  expect([node.counted, node.wakes.length]).toEqual([1_000 / tickMs, wakes]);
});

it("counts the ticks that have passed before it handles a peer's input, and each only once", () => {
  const { node, turns } = ticking(4);
  vi.advanceTimersByTime(60);
  let seen = 0;
  turns.input(() => {
    seen = node.counted;
  });
  vi.advanceTimersByTime(40);
  expect([seen, node.counted, node.wakes]).toEqual([2, 4, [[100, 4]]]);
});

it("wakes for the next tick when input leaves something to do", () => {
  const { node, turns } = ticking(4);
  vi.advanceTimersByTime(30);
  turns.input(() => {
    node.everyTicks = 1;
  });
  vi.advanceTimersByTime(45);
  expect(node.wakes).toEqual([
    [50, 2],
    [75, 1],
  ]);
});

it("counts a long pause of the process as one sleep", () => {
  const { node, turns } = ticking(4);
  vi.spyOn(performance, "now").mockReturnValue(performance.now() + 60_000);
  turns.input(() => undefined);
  vi.advanceTimersByTime(100);
  expect(node.counted).toBe(4);
});

it("leaves no timer when a turn ends the node", () => {
  const { node, turns } = ticking(4);
  turns.begin(() => {
    node.everyTicks = 1;
    turns.end();
  });
  turns.schedule();
  vi.advanceTimersByTime(1);
  expect(vi.getTimerCount()).toBe(0);
});

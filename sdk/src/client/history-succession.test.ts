import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { HistoryChanged, NoQuorum, Unavailable } from "../errors/quorate-error.js";
import { HistorySuccession } from "./history-succession.js";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

const foreign = new HistoryChanged("another history");

/** Reports another history to a client whose probes fail with these errors, and succeed afterwards. */
async function probed(errors: Error[]) {
  const reachLeader = vi.fn<() => Promise<void>>().mockRejectedValue(new NoQuorum("no leader"));
  const histories = new HistorySuccession({
    reachNode: () => (errors.length > 0 ? Promise.reject(errors.shift()) : Promise.resolve()),
    reachLeader,
    create: () => ({ close: vi.fn(async () => undefined) }),
    closed: new AbortController().signal,
  });
  await Promise.all([
    histories.consider(foreign),
    histories.consider(foreign),
    vi.advanceTimersByTimeAsync(3_000),
  ]);
  return { histories, reachLeader };
}

it("does not follow a foreign cluster that responds briefly", async () => {
  for (const errors of [[], [foreign, foreign], [foreign, new Unavailable("down"), foreign]])
    expect((await probed(errors)).histories.successor).toBeUndefined();
});

it("looks for a replaced cluster less and less often, but does not give up", async () => {
  const { histories, reachLeader } = await probed([foreign, foreign, foreign]);
  await vi.advanceTimersByTimeAsync(3_600_000);
  expect(reachLeader.mock.calls.length).toBeLessThan(30);
  expect(histories.successor).toBeDefined();
  reachLeader.mockResolvedValue();
  await vi.advanceTimersByTimeAsync(450_000);
  expect(histories.successor).toBeUndefined();
});

it("follows a new history until the first one has a leader again", async () => {
  const { histories, reachLeader } = await probed([foreign, foreign, foreign]);
  const { successor } = histories;
  expect(successor?.close).not.toHaveBeenCalled();
  reachLeader.mockResolvedValue();
  await vi.advanceTimersByTimeAsync(10_000);
  expect(successor?.close).toHaveBeenCalled();
  expect([histories.successor, vi.getTimerCount()]).toEqual([undefined, 0]);
});

import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { collectWarnings } from "../../../test/warnings.ts";
import { HistoryChanged, NoQuorum, Unavailable } from "../errors/quorate-error.ts";
import { HistorySuccession } from "./history-succession.ts";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

const foreign = new HistoryChanged("another history");

/** Reports another history to a client whose probes fail with these errors, and succeed afterwards. */
async function probed(errors: Error[], historyId = "new", isAdmitted = true) {
  const warnings = collectWarnings();
  const close = vi.fn(async () => undefined);
  const reachLeader = vi.fn<() => Promise<void>>().mockRejectedValue(new NoQuorum("no leader"));
  const histories = new HistorySuccession({
    reachNode: () => (errors.length > 0 ? Promise.reject(errors.shift()) : Promise.resolve()),
    reachLeader,
    history: { id: "own" },
    admits: async () => isAdmitted,
    create: () => ({ historyId, close }),
    closed: new AbortController().signal,
  });
  await Promise.all([
    histories.consider(foreign),
    histories.consider(foreign),
    vi.advanceTimersByTimeAsync(3_000),
  ]);
  return { histories, reachLeader, warnings, close };
}

it("does not follow a foreign cluster that responds briefly", async () => {
  for (const errors of [[], [foreign, foreign], [foreign, new Unavailable("down"), foreign]])
    expect((await probed(errors)).histories.successor).toBeUndefined();
});

it("follows a new history until the first one has a leader again, and warns of both moves", async () => {
  const { histories, reachLeader, warnings, close } = await probed([foreign, foreign, foreign]);
  await vi.advanceTimersByTimeAsync(3_600_000);
  expect(histories.successor).toBeDefined();
  expect(close).not.toHaveBeenCalled();
  reachLeader.mockResolvedValue();
  await vi.advanceTimersByTimeAsync(15_000);
  expect(close).toHaveBeenCalled();
  expect([histories.successor, vi.getTimerCount()]).toEqual([undefined, 0]);
  expect(warnings.messages()).toEqual([
    expect.stringContaining("from history ID own to new"),
    expect.stringContaining("from history ID new to own"),
  ]);
});

it("warns once of a cluster that the client does not admit", async () => {
  const { histories, warnings, close } = await probed(Array(6).fill(foreign), "new", false);
  const [isRejected] = await Promise.all([histories.consider(foreign), vi.advanceTimersByTimeAsync(3_000)]);
  expect([isRejected, histories.successor, close.mock.calls.length]).toEqual([true, undefined, 2]);
  expect(warnings.messages()).toEqual([expect.stringContaining("history ID new responds for own")]);
});

it("stays if its own cluster is back after the last probe", async () => {
  const { histories, warnings } = await probed([foreign, foreign, foreign], "own");
  expect([histories.successor, warnings.codes()]).toEqual([undefined, []]);
});

import { afterEach, beforeEach, expect, it, vi } from "vitest";
import type { LogEntry, Message } from "../raft/index.ts";
import { nodeBounds } from "./bounds.ts";
import { CommitNotices } from "./commit-notices.ts";

const entry: LogEntry = { index: 8, term: 1, kind: "commands", data: new Uint8Array(1) };

function append(commitIndex: number, entries: LogEntry[] = []): Message {
  return { kind: "appendEntries", term: 1, previousIndex: 7, previousTerm: 1, commitIndex, entries };
}

let sent: [number, Message][];
let notices: CommitNotices;

beforeEach(() => {
  vi.useFakeTimers();
  sent = [];
  notices = new CommitNotices((to, notice) => sent.push([to, notice]));
  notices.recordHeartbeat(2, true);
});
afterEach(() => void vi.useRealTimers());

it("sends the newest commit notice when the first one reaches the maximum delay", () => {
  expect(notices.holds(2, append(6), 0)).toBe(true);
  vi.advanceTimersByTime(nodeBounds.commitNoticeHeldMs - 1);
  expect(notices.holds(2, append(7), nodeBounds.commitNoticeHeldMs - 1)).toBe(true);
  expect(sent).toEqual([]);
  vi.advanceTimersByTime(1);
  expect(sent).toEqual([[2, append(7)]]);
});

it("drops a delayed commit notice when entries follow, and never delays entries", () => {
  notices.holds(2, append(7), 0);
  expect(notices.holds(2, append(7, [entry]), 1)).toBe(false);
  vi.advanceTimersByTime(1_000);
  expect(sent).toEqual([]);
});

it("gives a notice its own full delay after an earlier one was superseded", () => {
  notices.holds(2, append(6), 0);
  notices.holds(2, append(6, [entry]), 0);
  vi.advanceTimersByTime(2);
  notices.holds(2, append(7), 2);
  vi.advanceTimersByTime(nodeBounds.commitNoticeHeldMs - 1);
  expect(sent).toEqual([]);
  vi.advanceTimersByTime(1);
  expect([sent, vi.getTimerCount()]).toEqual([[[2, append(7)]], 0]);
});

it("does not delay commit notices to a follower that has watches or has not reported whether it does", () => {
  notices.recordHeartbeat(2, false);
  expect([2, 3].map((to) => notices.holds(to, append(7), 0))).toEqual([false, false]);
});

it("sends commit notices immediately for one second after a follower forwards a request", () => {
  notices.holds(2, append(6), 0);
  notices.recordRequest(2, 1);
  expect(sent).toEqual([[2, append(6)]]);
  expect([1_000, 1_001].map((nowMs) => notices.holds(2, append(7), nowMs))).toEqual([false, true]);
  notices.releaseAll();
  expect(sent.at(-1)).toEqual([2, append(7)]);
});

import { expect, it, vi } from "vitest";
import type { LogEntry, Outgoing } from "../../raft/index.ts";
import { entry } from "../../storage/log/log.test-support.ts";
import type { LogChange } from "../../storage/log/segment-writer.ts";
import { nodeBounds } from "../bounds.ts";
import { LogQueue } from "./log-queue.ts";

const acknowledgement = (index: number): Outgoing => ({
  to: 1,
  message: { kind: "appendEntriesResult", term: 1, rejected: false, index, hintIndex: 0, hintTerm: 0 },
});
const vote: Outgoing = {
  to: 1,
  message: { kind: "requestVoteResult", term: 2, preVote: false, granted: true },
};
const heartbeat: Outgoing = { to: 1, message: { kind: "heartbeatResult", term: 2, readRound: 0, tick: 1 } };
const appended = (...entries: LogEntry[]) => ({ hardState: undefined, entries });
const voted = { hardState: { term: 2, vote: 1 }, entries: [] };

/** Creates a queue whose disk syncs are completed manually by the test. */
function manual() {
  const written: LogChange[] = [];
  const syncs: ((error: unknown) => void)[] = [];
  const sent: Outgoing[] = [];
  const raft = { persisted: vi.fn(), cut: vi.fn() };
  const queue = new LogQueue({
    files: { explains: () => false },
    log: {
      commit: ({ hardState, entries, cut }, done) => {
        written.push({ hardState, entries: [...entries], cut });
        syncs.push(done);
      },
    },
    raft,
    turns: { guardAndSchedule: (work) => work() },
    send: (messages) => sent.push(...messages),
  });
  return { queue, written, sent, raft, endSync: (error: unknown = null) => syncs.shift()?.(error) };
}

it("collects changes during a sync, and reports and acknowledges each after its own sync", () => {
  const { queue, written, sent, raft, endSync } = manual();
  for (const index of [1, 2, 3]) queue.add(appended(entry(index)), [acknowledgement(index)]);
  expect([written.length, sent, raft.persisted.mock.calls]).toEqual([1, [], []]);
  endSync();
  expect(sent).toEqual([acknowledgement(1)]);
  expect(raft.persisted.mock.calls).toEqual([[{ index: 1, term: 1 }]]);
  endSync();
  expect(written).toEqual([appended(entry(1)), appended(entry(2), entry(3))]);
  expect(sent).toEqual([1, 2, 3].map(acknowledgement));
  expect(raft.persisted).toHaveBeenLastCalledWith({ index: 3, term: 1 });
  expect(queue.isEmpty).toBe(true);
});

it("holds a repeated vote until the first one is durable", () => {
  const { queue, sent, endSync } = manual();
  queue.add(voted, [vote]);
  queue.add(undefined, [vote]);
  expect(sent).toEqual([]);
  endSync();
  queue.add(undefined, [vote]);
  expect(sent).toEqual([vote, vote, vote]);
});

it("a heartbeat response waits for the term to be durable, but not for entries", () => {
  const { queue, sent, endSync } = manual();
  queue.add(appended(entry(1)), [heartbeat]);
  expect(sent.splice(0)).toEqual([heartbeat]);
  queue.add(voted, []);
  endSync();
  queue.add(appended(entry(2, 2)), [heartbeat]);
  expect([sent, queue.areVotesSyncing]).toEqual([[], true]);
  endSync();
  expect([sent, queue.isEmpty]).toEqual([[heartbeat], false]);
});

it.each([
  { index: 3, kept: [entry(2)] },
  { index: 1, kept: [] },
])("drops the queued entries that a new leader replaces from index $index", ({ index, kept }) => {
  const { queue, written, endSync } = manual();
  queue.add(appended(entry(1)), []);
  queue.add(appended(entry(2), entry(3), entry(4)), []);
  queue.add(voted, []);
  queue.add(appended(entry(index, 2)), []);
  endSync();
  expect(written).toEqual([appended(entry(1)), { ...voted, entries: [...kept, entry(index, 2)] }]);
});

it("notifies Raft of a log trim only after the log has performed it", () => {
  const { queue, written, raft, endSync } = manual();
  const cut = { index: 5, term: 1 };
  queue.cut(cut);
  expect(written).toEqual([{ entries: [], cut }]);
  expect(raft.cut).not.toHaveBeenCalled();
  endSync();
  expect(raft.cut).toHaveBeenCalledWith(cut);
});

it("neither reports, acknowledges nor writes anything after a failed sync", () => {
  const { queue, written, sent, raft, endSync } = manual();
  queue.add(appended(entry(1)), [acknowledgement(1)]);
  expect(() => endSync(new Error("EIO"))).toThrow("EIO");
  queue.add(appended(entry(2)), [acknowledgement(2)]);
  expect([written.length, sent, raft.persisted.mock.calls]).toEqual([1, [], []]);
});

it("the log queue limits the size of a group commit, and reports when it is full", () => {
  const { queue, written, endSync } = manual();
  const data = new Uint8Array(nodeBounds.logGroupBytes);
  for (let index = 1; index <= nodeBounds.logQueueBytesMax / data.length; index += 1)
    queue.add(appended({ ...entry(index), data }), []);
  expect(queue.isFull).toBe(true);
  endSync();
  expect(queue.isFull).toBe(false);
  expect(written.map(({ entries }) => entries.length)).toEqual([1, 1]);
});

it("drops the oldest messages when too many wait for one sync", () => {
  const { queue, sent, endSync } = manual();
  const messages = Array.from({ length: nodeBounds.logGroupMessagesMax + 1 }, (_, at) => acknowledgement(at));
  queue.add(voted, messages);
  endSync();
  expect(sent).toEqual(messages.slice(1));
});

it.each([
  [2_000, 2_000],
  [60_000, nodeBounds.voteSyncMsMax],
])(
  "after its vote took %i ms to sync, a node allows other voters %i ms to sync theirs",
  (syncMs, givenMs) => {
    using now = vi.spyOn(performance, "now").mockReturnValue(0);
    const { queue, endSync } = manual();
    queue.add(voted, [vote]);
    now.mockReturnValue(syncMs);
    endSync();
    now.mockReturnValue(syncMs + givenMs - 1);
    expect(queue.areVotesSyncing).toBe(true);
    now.mockReturnValue(syncMs + givenMs);
    expect(queue.areVotesSyncing).toBe(false);
  },
);

it("persists a vote that follows a term change in the same group commit", () => {
  const { queue, written, sent, endSync } = manual();
  queue.add(appended(entry(1)), []);
  queue.add({ hardState: { term: 2, vote: 0 }, entries: [] }, []);
  queue.add(voted, [vote]);
  endSync();
  endSync();
  expect([sent, written.at(-1)?.hardState]).toEqual([[vote], voted.hardState]);
});

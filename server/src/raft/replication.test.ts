import { expect, test } from "vitest";
import type { RaftCore } from "./core.ts";
import { Network } from "./network.test-support.ts";
import { Progress } from "./progress.ts";
import { sendEntries } from "./replication.ts";

test("a lagging follower is sent entries in bounded bursts, continued on each response", () => {
  const sent: number[] = [];
  const log = {
    lastIndex: 100,
    committed: 0,
    term: () => 1,
    survivingEntries: (index: number) => [{ index, term: 1, kind: "commands", data: new Uint8Array(1) }],
  };
  const send = (_to: number, { previousIndex }: { previousIndex: number }) => sent.push(previousIndex + 1);
  const raft = { log, send, term: 1, config: { appendBytesMax: 1 } } as unknown as RaftCore;
  const progress = new Progress(1, { inflightMessagesMax: 256, inflightBytesMax: 1_000, electionTicks: 10 });
  progress.becomeReplicate();
  sendEntries(raft, 2, progress);
  const first = sent.length;
  expect(first).toBeLessThan(10);
  for (let answered = 1; answered <= 100; answered += 1) {
    progress.accepted(answered);
    sendEntries(raft, 2, progress);
  }
  expect(sent).toEqual(Array.from({ length: 100 }, (_, at) => at + 1));
});

test("a follower that needs entries which the storage has lost is sent a snapshot", () => {
  const log = { lastIndex: 100, term: () => 1, survivingEntries: () => undefined };
  const config = { appendBytesMax: 1 };
  const raft = { log, config, snapshotsTo: [], isActive: () => true } as unknown as RaftCore;
  const progress = new Progress(1, { inflightMessagesMax: 256, inflightBytesMax: 1_000, electionTicks: 10 });
  sendEntries(raft, 2, progress);
  expect([raft.snapshotsTo, progress.state]).toEqual([[2], "snapshot"]);
});

test("heartbeats add no entries to a full window, and replication resumes if the window was lost", () => {
  const network = new Network(3);
  network.elect(1);
  let sent = 0;
  network.lost = ({ to, message }) => {
    if (to !== 2 || message.kind !== "appendEntries") return false;
    sent += message.entries.length;
    return true;
  };
  for (let entry = 0; entry < 20; entry++) network.propose(1, "x".repeat(64));
  network.settle();
  const window = sent;
  network.tick([1, 2, 3], 30);
  expect([window, sent]).toEqual([4, 4]);
  network.heal();
  network.tick([1, 2, 3], 4);
  expect(network.commands(2)).toHaveLength(20);
});

import { pino } from "pino";
import { expect, it, vi } from "vitest";
import { Network } from "../../raft/network.test-support.ts";
import { DiskStall } from "./disk-stall.ts";

/** A cluster led by node 1, in which `self` has a stalled disk. An election timeout is 10 ticks. */
function stalled(self: number, count = 3) {
  const network = new Network(count);
  network.elect(1);
  const { raft } = network.node(self);
  const transfer = vi.spyOn(raft, "transferLeadership");
  const progress = { isWriterStalled: false, applyPendingMs: 0 };
  const stall = new DiskStall({
    files: { isLost: false },
    stateProgress: progress,
    raft,
    memberList: { priorityOf: (id) => id },
    logger: pino({ level: "silent" }),
    tickMs: 100,
    electionTimeoutMs: 1_000,
  });
  const tick = (times: number): void => {
    for (let done = 0; done < times; done += 1) {
      network.tick(network.aliveIds);
      stall.tick();
      network.settle();
    }
  };
  network.node(self).slow = true;
  return { network, raft, transfer, tick, progress };
}

it("a leader transfers leadership soon after committing an entry that its disk lacks, even after a long idle period", () => {
  const { network, transfer, tick } = stalled(1);
  tick(100);
  network.propose(1, "a");
  tick(3);
  expect(transfer).not.toHaveBeenCalled();
  tick(1);
  expect(network.node(3).raft.isLeader).toBe(true);
});

it("a leader passes over a preferred follower whose disk has stalled as well", () => {
  const { network, tick } = stalled(1, 5);
  network.node(5).slow = true;
  network.propose(1, "a");
  tick(4);
  expect(network.node(4).raft.isLeader).toBe(true);
});

it("a leader hands over when each sync is short, but its disk falls further and further behind", () => {
  const { network, raft, transfer, tick } = stalled(1);
  for (let round = 0; round < 20 && raft.isLeader; round += 1) {
    network.propose(1, "a");
    tick(1);
    if (round % 2 === 1) network.flush(1, 1);
  }
  expect(transfer).toHaveBeenCalledTimes(1);
});

it.each([
  { majorityTicks: 6, toleratedTicks: 12 },
  { majorityTicks: 600, toleratedTicks: 50 },
])(
  "a leader tolerates a disk lag of $toleratedTicks ticks if the majority needed $majorityTicks",
  (times) => {
    const { network, transfer, tick } = stalled(1);
    network.lost = ({ message }) => message.kind === "appendEntriesResult";
    network.propose(1, "a");
    tick(times.majorityTicks);
    network.heal();
    network.propose(1, "b");
    tick(times.toleratedTicks);
    expect(transfer).not.toHaveBeenCalled();
    tick(4);
    expect(transfer).toHaveBeenCalledTimes(1);
  },
);

it("a follower whose disk stalls for an election timeout stops serving until the disk has caught up", () => {
  const { network, raft, tick } = stalled(2);
  network.propose(1, "a");
  tick(10);
  expect(raft.isDiskStalled).toBe(false);
  tick(1);
  expect(raft.isDiskStalled).toBe(true);
  network.flush(2);
  tick(1);
  expect(raft.isDiskStalled).toBe(false);
});

it("a leader with a stalled state writer transfers leadership, and later tries another follower", () => {
  const { network, raft, transfer, tick, progress } = stalled(1);
  network.node(1).slow = false;
  progress.isWriterStalled = true;
  tick(2);
  expect([network.node(3).raft.isLeader, raft.isDiskStalled]).toEqual([true, true]);
  network.node(3).raft.transferLeadership(1);
  tick(40);
  expect(raft.isLeader).toBe(true);
  tick(10);
  expect(transfer.mock.calls).toEqual([[3], [2]]);
});

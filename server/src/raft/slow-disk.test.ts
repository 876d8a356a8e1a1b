import { expect, test } from "vitest";
import { Network } from "./network.test-support.ts";

test.each([1, 2])(
  "node %i applies an entry that the others committed only once its own disk has it",
  (id) => {
    const network = new Network(3);
    network.elect(1);
    const { raft, appliedIndex } = network.node(id);
    network.node(id).slow = true;
    network.propose(1, "a");
    expect(raft.awaitsDisk).toBe(false);
    network.settle();
    expect(network.commands(3)).toEqual(["a"]);
    expect(raft).toMatchObject({ awaitsDisk: true, applicableIndex: appliedIndex, appliedIndex });
    network.flush(id);
    expect(raft).toMatchObject({ awaitsDisk: false, applicableIndex: appliedIndex + 1, appliedIndex });
    network.settle();
    expect(network.commands(id)).toEqual(["a"]);
  },
);

test("a stalled disk stops a follower from serving, but does not affect a leader or a leaderless node", () => {
  const network = new Network(3);
  const { raft, reads } = network.node(2);
  for (const id of [1, 2]) network.node(id).raft.reportDisk("stalled");
  expect(raft.isDiskStalled).toBe(false);
  network.elect(1);
  expect(network.node(1).raft).toMatchObject({ isDiskStalled: false, isLed: true });
  expect(raft).toMatchObject({ isDiskStalled: true, isDetached: true, isLed: false, leader: 1 });
  raft.readIndex(1);
  raft.reportDisk("working");
  raft.readIndex(2);
  network.settle();
  expect(reads.map(({ index }) => index)).toEqual([undefined, raft.appliedIndex]);
});

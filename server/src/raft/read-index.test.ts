import { describe, expect, test } from "vitest";
import { isKind, Network } from "./network.test-support.ts";

/** A network of `voters` nodes, led by node 1. */
function led(voters: number): Network {
  const network = new Network(voters);
  network.elect(1);
  return network;
}

/** Begins a read at a node. */
function read(network: Network, id: number, context: number): void {
  network.node(id).raft.readIndex(context);
  network.work(id);
}

/** Delivers the messages in transit, but not the messages that they trigger. */
function hop(network: Network): void {
  for (const envelope of network.inTransit.splice(0)) network.deliver(envelope);
  for (const id of network.nodes.keys()) network.work(id);
}

const heartbeats = (network: Network): number[] =>
  network.inTransit.filter(isKind("heartbeat")).map(({ to }) => to);
const served = (network: Network, id: number): number[] =>
  network.node(id).reads.flatMap(({ context, index }) => (index === undefined ? [] : context));

describe("a read at a follower", () => {
  test("a follower read needs no heartbeat round with three voters", () => {
    const network = led(3);
    read(network, 2, 7);
    hop(network);
    expect(heartbeats(network)).toEqual([]);
    hop(network);
    expect(network.node(2).reads).toEqual([{ context: 7, index: 2 }]);
  });

  test("a follower read is not served when only that follower and the leader remain of five voters", () => {
    const network = led(5);
    network.isolate(1, 2);
    read(network, 2, 7);
    network.settle();
    expect(served(network, 2)).toEqual([]);
  });

  test("a follower's read request does not confirm a later read on a deposed leader", () => {
    const network = led(3);
    read(network, 2, 7);
    const late = network.inTransit.splice(0);
    network.isolate(1);
    network.tick([2, 3], 40);
    expect([2, 3].filter((id) => network.node(id).raft.isLeader)).toHaveLength(1);
    read(network, 1, 8);
    for (const envelope of late) network.deliver(envelope);
    network.settle();
    expect(network.node(1).raft.isLeader).toBe(true);
    expect(served(network, 1)).toEqual([]);
  });
});

describe("a request that a follower forwards", () => {
  test("confirms the leader of three voters, but only if it was sent in the leader's term", () => {
    const { raft } = led(3).node(1);
    const terms = [0, raft.term, raft.term + 1];
    expect(terms.map((term) => raft.isConfirmedBy(2, term))).toEqual([false, true, false]);
  });

  test("confirms nothing if the two nodes are no majority, or the receiver does not lead", () => {
    const { raft } = led(5).node(1);
    expect(raft.isConfirmedBy(2, raft.term)).toBe(false);
    const three = led(3);
    three.join(4);
    three.addLearner(1, 4);
    three.settle();
    expect(three.node(1).raft.isConfirmedBy(4, raft.term)).toBe(false);
    expect(three.node(2).raft.isConfirmedBy(3, raft.term)).toBe(false);
  });

  test("confirms nothing while a committed entry is not applied", () => {
    const network = led(3);
    const { raft } = network.node(1);
    network.node(1).slow = true;
    network.propose(1, "a");
    network.settle();
    expect(raft.status().commitIndex).toBeGreaterThan(raft.appliedIndex);
    expect(raft.isConfirmedBy(2, raft.term)).toBe(false);
  });
});

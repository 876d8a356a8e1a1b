import { describe, expect, test } from "vitest";
import { isKind, Network } from "./network.test-support.js";

/** So many voters, of whom node 1 leads. */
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

/** Delivers what is in transit, but not what that causes. */
function hop(network: Network): void {
  for (const envelope of network.inTransit.splice(0)) network.deliver(envelope);
  for (const id of network.nodes.keys()) network.work(id);
}

const heartbeats = (network: Network): number[] =>
  network.inTransit.filter(isKind("heartbeat")).map(({ to }) => to);
const served = (network: Network, id: number): number[] =>
  network.node(id).reads.flatMap(({ context, index }) => (index === undefined ? [] : context));

describe("a read at a follower", () => {
  test("needs no heartbeats among three voters", () => {
    const network = led(3);
    read(network, 2, 7);
    hop(network);
    expect(heartbeats(network)).toEqual([]);
    hop(network);
    expect(network.node(2).reads).toEqual([{ context: 7, index: 2 }]);
  });

  test("is not served among five voters when only it and the leader are left", () => {
    const network = led(5);
    network.isolate(1, 2);
    read(network, 2, 7);
    network.settle();
    expect(served(network, 2)).toEqual([]);
  });

  test("confirms no read of a deposed leader that began after the request was sent", () => {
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

import { beforeEach, expect, test } from "vitest";
import { type Envelope, Network } from "./network.test-support.ts";
import { MemoryStorage } from "./storage.test-support.ts";

const ALL = [1, 2, 3];
/** The election timeout of the test network, in ticks. */
const TIMEOUT = 10;

let network: Network;
const raft = (id: number) => network.node(id).raft;

beforeEach(() => {
  network = new Network(3);
  network.elect(1);
  write(1, "old");
});

function write(leader: number, ...texts: string[]): void {
  for (const text of texts) network.propose(leader, text);
  network.tick(ALL, 2);
}

/** Copies a node's disk, and returns a function that restarts the node on that copy. */
function snapshot(id: number): () => void {
  const node = network.node(id);
  const { storage, appliedIndex } = node;
  const copy = new MemoryStorage();
  copy.write(storage.hardState(), storage.entries(1, storage.lastIndex(), Number.POSITIVE_INFINITY));
  return () => {
    network.crash(id);
    network.nodes.set(id, { ...node, storage: copy });
    network.restart(id, appliedIndex);
  };
}

test.each(["heartbeat", "appendEntries"])(
  "a follower that lost an acknowledged entry learns that from one %s, and elects nobody",
  (kind) => {
    const restore = snapshot(2);
    network.isolate(3);
    write(1, "acknowledged");
    restore();
    raft(1).reportUnreachable(2);
    network.lost = ({ to, message }) => to === 3 || message.kind !== kind;
    write(1, "next");
    expect(raft(2).rollback).toMatchObject({ kind: "lost", leader: 1 });
    network.crash(1);
    network.heal();
    network.tick([2, 3], 10 * TIMEOUT);
    expect([raft(2).isLeader, raft(3).isLeader]).toEqual([false, false]);
  },
);

test("a follower whose restored log has other entries at the acknowledged index does not commit them", () => {
  network.isolate(1);
  write(1, "abandoned", "abandoned", "abandoned");
  const restore = snapshot(1);
  network.elect(2);
  network.heal();
  write(2, "committed");
  network.tick(ALL, TIMEOUT);
  restore();
  network.tick(ALL, 2);
  expect(raft(1).rollback?.kind).toBe("lost");
  expect(network.commands(1)).toEqual(["old"]);
});

test("recognizes the loss from the commit index of a leader that reports no acknowledged entry", () => {
  const restore = snapshot(2);
  write(1, "acknowledged");
  restore();
  const { term, commitIndex } = raft(1).status();
  raft(2).step(1, { kind: "heartbeat", term, commitIndex, readRound: 0, heardTick: undefined });
  expect(raft(2).rollback?.kind).toBe("lost");
});

test("delayed or duplicated messages, including rejections, are not reported as lost entries", () => {
  const sent: Envelope[] = [];
  network.lost = (envelope) => sent.push(envelope) < 0 || envelope.to === 2;
  write(1, "missed");
  network.lost = (envelope) => sent.push(envelope) < 0;
  write(1, "rejected at first");
  network.tick(ALL, TIMEOUT);
  expect(sent.some(({ message }) => message.kind === "appendEntriesResult" && message.rejected)).toBe(true);
  network.heal();
  network.restart(2);
  for (const envelope of sent.reverse()) network.deliver(envelope);
  write(1, "last");
  network.tick(ALL, TIMEOUT);
  expect(ALL.map((id) => raft(id).rollback)).toEqual([undefined, undefined, undefined]);
  expect(network.commands(2)).toEqual(["old", "missed", "rejected at first", "last"]);
});

test.each([0, 10])(
  "a node keeps the entries that a restored majority lost, after that has written %i others",
  (count) => {
    const restores = [snapshot(1), snapshot(2)];
    const newer = ["newer 1", "newer 2", "newer 3", "newer 4"];
    write(1, ...newer);
    network.crash(3);
    for (const restore of restores) restore();
    network.elect(1);
    write(1, ...Array<string>(count).fill("other"));
    network.restart(3);
    network.tick(ALL, 10 * TIMEOUT);
    expect(raft(3).rollback).toMatchObject({ kind: "conflict", leader: 1 });
    expect(raft(3).leader).toBe(0);
    expect(network.commands(3)).toEqual(["old", ...newer]);
    write(1, "served");
    expect(network.commands(2).at(-1)).toBe("served");
  },
);

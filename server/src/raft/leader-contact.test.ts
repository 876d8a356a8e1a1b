import { beforeEach, describe, expect, test } from "vitest";
import type { Message } from "./index.ts";
import { LeaderContact } from "./leader-contact.ts";
import { Network } from "./network.test-support.ts";

/** Longer than an election timeout plus two heartbeat intervals. */
const TIMEOUT_TICKS = 15;

describe("a follower whose responses do not reach its leader", () => {
  let network: Network;

  beforeEach(() => {
    network = new Network(3);
    network.elect(1);
    network.propose(1, "a");
    network.tick([1, 2, 3], 30);
  });

  const cut = (from: number, to: number): void => {
    network.lost = (envelope) => envelope.from === from && envelope.to === to;
  };
  const readAt = (id: number): number | undefined => {
    network.node(id).reads = [];
    network.node(id).raft.readIndex(7);
    network.settle();
    return network.node(id).reads.length === 0 ? -1 : network.node(id).reads[0]?.index;
  };

  test("a follower does not report lost contact while its responses reach the leader", () => {
    for (const id of [1, 2, 3])
      expect(network.node(id).raft).toMatchObject({
        isLed: true,
        isContactLost: false,
        hasLeaderContact: true,
      });
  });

  test("a follower detects lost responses within an election timeout, and does not campaign", () => {
    const { term } = network.node(1).raft;
    cut(2, 1);
    network.tick([1, 2, 3], TIMEOUT_TICKS);
    expect(network.node(2).raft).toMatchObject({ leader: 1, isLed: false, isContactLost: true });
    network.tick([1, 2, 3], 200);
    expect(network.node(2).raft.status()).toMatchObject({ role: "follower", term, leader: 1, unheard: true });
    expect(network.node(3).raft).toMatchObject({ isLed: true, term });
    expect(network.node(1).raft).toMatchObject({ isLeader: true, isLed: true, isContactLost: false });
  });

  test("a read fails at once on a follower whose responses are lost, and succeeds on a healthy one", () => {
    cut(2, 1);
    network.tick([1, 2, 3], TIMEOUT_TICKS);
    expect(readAt(2)).toBeUndefined();
    expect(readAt(3)).toBeGreaterThan(0);
  });

  test("a follower whose responses are lost does not help depose its leader", () => {
    const { term } = network.node(1).raft;
    network.lost = ({ from, to }) => (from === 2 && to === 1) || (from === 1 && to === 3);
    network.tick([1, 2, 3], 60);
    expect(network.node(3).raft.isLeader).toBe(false);
    expect(network.node(1).raft.term).toBe(term);
  });

  test("a follower serves again once its responses reach the leader", () => {
    cut(2, 1);
    network.tick([1, 2, 3], 50);
    network.heal();
    network.tick([1, 2, 3], 5);
    expect(network.node(2).raft).toMatchObject({ isLed: true, isContactLost: false });
    expect(readAt(2)).toBeGreaterThan(0);
  });

  test("replayed heartbeats do not convince a follower that the leader receives its responses", () => {
    const before: Message[] = [];
    network.lost = ({ to, message }) => {
      if (to === 2 && message.kind === "heartbeat") before.push(message);
      return false;
    };
    network.tick([1, 2, 3], 4);
    cut(2, 1);
    network.tick([1, 2, 3], TIMEOUT_TICKS);
    expect(before.length).toBeGreaterThan(0);
    for (const message of before) network.node(2).raft.step(1, message);
    expect(network.node(2).raft.isContactLost).toBe(true);
  });

  test("contact with a new leader is unconfirmed until the leader acknowledges a heartbeat response", () => {
    cut(2, 3);
    network.node(1).raft.transferLeadership(3);
    network.settle();
    network.tick([1, 2, 3], 5);
    expect(network.node(3).raft.isLeader).toBe(true);
    expect(network.node(2).raft).toMatchObject({ leader: 3, isLed: true, hasLeaderContact: false });
    network.heal();
    network.tick([1, 2, 3], 5);
    expect(network.node(2).raft).toMatchObject({ leader: 3, isLed: true, hasLeaderContact: true });
  });

  test("a follower resets its contact tracking when the leader changes", () => {
    cut(2, 1);
    network.tick([1, 2, 3], 50);
    network.heal();
    network.node(1).raft.transferLeadership(3);
    network.settle();
    expect(network.node(3).raft.isLeader).toBe(true);
    expect(network.node(2).raft).toMatchObject({ leader: 3, isContactLost: false });
  });
});

test("a leader steps down when only its outgoing messages are lost", () => {
  const network = new Network(3);
  network.elect(1);
  network.tick([1, 2, 3], 30);
  network.lost = ({ from }) => from === 1;
  network.tick([1, 2, 3], 60);
  expect(network.node(1).raft.isLeader).toBe(false);
  expect([2, 3].some((id) => network.node(id).raft.isLeader)).toBe(true);
});

describe("the tick that a leader echoes", () => {
  const leaderContact = (random: number): LeaderContact =>
    new LeaderContact({ electionTicks: 10, heartbeatTicks: 2, random: () => random });

  test("a follower ignores a heartbeat that echoes a tick from before its restart", () => {
    const [earlier, now] = [leaderContact(0.9), leaderContact(0.1)];
    now.follows(0);
    now.echoed(0, 1);
    expect(now.isLost(14)).toBe(false);
    expect(now.isLost(15)).toBe(true);
    now.echoed(earlier.numberOf(12), 15);
    expect(now.isLost(15)).toBe(true);
    now.echoed(now.numberOf(16), 15);
    expect(now.isLost(15)).toBe(true);
    now.echoed(now.numberOf(12), 15);
    expect(now.isLost(15)).toBe(false);
  });
});

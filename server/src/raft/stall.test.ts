import { beforeEach, describe, expect, test } from "vitest";
import { Network } from "./network.test-support.ts";

const ALL = [1, 2, 3];
/** The election timeout of the test network, in ticks. */
const TIMEOUT = 10;

describe("a leader whose heartbeats arrive while its entries do not", () => {
  let network: Network;
  const raft = (id: number) => network.node(id).raft;

  beforeEach(() => {
    network = new Network(3);
    network.elect(1);
    network.tick(ALL, TIMEOUT);
  });

  /** Proposes an entry, and blocks node 1's replication traffic to these followers. */
  const holdUp = (...followers: number[]): void => {
    network.lost = ({ from, to, message }) =>
      from === 1 && followers.includes(to) && message.kind === "appendEntries";
    network.propose(1, "large");
  };
  const stall = (...followers: number[]): void => {
    holdUp(...followers);
    network.tick(ALL, 3 * TIMEOUT);
    for (const id of followers) raft(1).reportBroken(id);
    network.tick(ALL, 2 * TIMEOUT);
  };

  test("a follower that is notified of a stall stops serving until entries arrive again", () => {
    const { term } = raft(1);
    stall(2);
    expect(raft(2)).toMatchObject({ leader: 1, isStalled: true, isLed: false, hasLeaderContact: false });
    expect(
      raft(1)
        .followers()
        .map(({ caughtUp }) => caughtUp),
    ).toEqual([false, true]);
    network.tick(ALL, 10 * TIMEOUT);
    expect(raft(2).status()).toMatchObject({ stalled: true, unheard: false });
    expect(raft(3)).toMatchObject({ isLed: true, term });
    network.heal();
    network.tick(ALL, TIMEOUT);
    expect(raft(2)).toMatchObject({ isStalled: false, isLed: true, hasLeaderContact: true, term });
  });

  test("a replication stall also stops a follower of an older version from serving", () => {
    const deliver = network.deliver.bind(network);
    network.deliver = ({ message, ...envelope }) =>
      deliver({
        ...envelope,
        message: message.kind === "heartbeat" ? { ...message, stalled: false } : message,
      });
    stall(2);
    network.tick(ALL, TIMEOUT);
    expect(raft(2)).toMatchObject({ leader: 1, isContactLost: true, isLed: false });
  });

  test("a leader that cannot replicate to a majority steps down, and lets another node win", () => {
    const { term } = raft(1);
    stall(2, 3);
    expect(raft(1)).toMatchObject({ isLeader: false, electionCause: "stall" });
    // Any other follower would campaign within two timeouts.
    for (let tick = 0; tick < 2 * TIMEOUT; tick++) raft(1).tick();
    expect(raft(1).status()).toMatchObject({ role: "follower", term });
    network.tick(ALL, 2 * TIMEOUT);
    expect([2, 3]).toContain(raft(1).leader);
    network.propose(raft(1).leader, "next");
    network.tick(ALL, TIMEOUT);
    for (const id of ALL) expect(network.commands(id)).toEqual(["next"]);
  });

  test("a stalled leader is eventually re-elected if no other node can win", () => {
    network.crash(3);
    stall(2);
    expect(raft(1).isLeader).toBe(false);
    network.heal();
    network.tick(ALL, 7 * TIMEOUT);
    expect(network.commands(2)).toEqual(["large"]);
  });

  test("a leader stays in office while replication is only slow, even after an early connection reset", () => {
    const { term } = raft(1);
    holdUp(2, 3);
    network.tick(ALL, TIMEOUT);
    for (const id of [2, 3]) raft(1).reportBroken(id);
    network.tick(ALL, 50 * TIMEOUT);
    for (const id of ALL) expect(raft(id)).toMatchObject({ leader: 1, term, isLed: true });
  });

  test("a leader stays in office if a new connection delivers the entries", () => {
    const { term } = raft(1);
    holdUp(2, 3);
    network.tick(ALL, 5 * TIMEOUT);
    for (const id of [2, 3]) raft(1).reportBroken(id);
    network.tick(ALL, TIMEOUT / 2);
    network.heal();
    network.tick(ALL, 5 * TIMEOUT);
    for (const id of ALL) expect(raft(id)).toMatchObject({ leader: 1, term, isLed: true });
  });

  test("a leader stays in office while a snapshot makes progress over connections that keep breaking", () => {
    const { term } = raft(1);
    network.crash(3);
    holdUp(2);
    for (let piece = 0; piece < 20; piece++) {
      network.tick(ALL, TIMEOUT);
      raft(1).reportBroken(2);
      raft(1).reportSnapshotProgress(2);
    }
    expect(raft(1)).toMatchObject({ isLeader: true, term });
  });

  test("a follower's downtime does not count as a replication stall", () => {
    network.crash(2);
    holdUp(2);
    network.tick(ALL, 10 * TIMEOUT);
    raft(1).reportBroken(2);
    network.restart(2);
    network.tick(ALL, 10 * TIMEOUT);
    expect(raft(2)).toMatchObject({ leader: 1, isStalled: false });
  });
});

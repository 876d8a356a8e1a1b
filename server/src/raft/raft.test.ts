import { describe, expect, test } from "vitest";
import { type Envelope, encode, isKind, Network } from "./network.test-support.ts";

/** Returns three restarted nodes whose log entries are all unapplied, and exist only in storage. */
function restarted(): Network {
  const network = new Network(3);
  network.elect(1);
  network.propose(1, "before");
  network.settle();
  for (const id of network.nodes.keys()) network.restart(id, 0);
  return network;
}

describe("elections", () => {
  test("a node whose timer runs out first is elected and commits a no-op and the initial configuration (paper, 5.2 and 8)", () => {
    const network = new Network(3);
    network.elect(1);
    expect(network.node(1).raft.status()).toMatchObject({ role: "leader", term: 1, commitIndex: 2 });
    expect(network.node(2).raft.status()).toMatchObject({ role: "follower", leader: 1, term: 1 });
  });

  test("a candidate whose log is behind is refused (paper, 5.4.1)", () => {
    const network = new Network(3);
    network.elect(1);
    network.isolate(3);
    network.propose(1, "a");
    network.settle();
    network.crash(1);
    network.heal();
    network.tick([3], 40);
    expect(network.node(3).raft.isLeader).toBe(false);
    network.tick([2, 3], 40);
    expect(network.node(2).raft.isLeader).toBe(true);
    expect(network.commands(3)).toEqual(["a"]);
  });

  test("a node back from a partition neither raises the term nor deposes the leader (thesis, 9.6)", () => {
    const network = new Network(3);
    network.elect(1);
    network.isolate(3);
    network.tick([1, 2, 3], 60);
    expect(network.node(3).raft.term).toBe(1);
    network.heal();
    network.tick([1, 2, 3], 10);
    expect(network.node(1).raft.status()).toMatchObject({ role: "leader", term: 1 });
    expect(network.node(3).raft.leader).toBe(1);
  });

  test("a leader cut off from a majority steps down (thesis, 6.2)", () => {
    const network = new Network(3);
    network.elect(1);
    network.isolate(1);
    network.tick([1], 25);
    expect(network.node(1).raft.isLeader).toBe(false);
  });

  /** Returns five nodes of which 1 to 3 survive. The election timers of 1 and 2 run out after 11 ticks. */
  function bareMajority(): Network {
    const network = new Network(5, (id) => () => (id <= 2 ? 0.2 : 0.9));
    network.elect(5);
    for (const id of [4, 5]) network.crash(id);
    network.tick([1, 2, 3], 10);
    return network;
  }

  test("a node that has just granted a pre-vote starts no campaign that would split the votes", () => {
    const network = bareMajority();
    network.lost = ({ from }) => from === 3;
    network.tick([1]);
    expect(network.node(1).raft.status().role).toBe("preCandidate");
    network.tick([2], 2);
    expect(network.node(2).raft.status().role).toBe("follower");
  });

  test("repeated pre-votes postpone a campaign by a quarter of the timeout in all", () => {
    const network = bareMajority();
    const { raft } = network.node(2);
    const { term, lastIndex } = raft.status();
    const request = { term: term + 1, preVote: true, transfer: false, lastIndex, lastTerm: term };
    for (let tick = 0; tick < 3; tick++) {
      raft.step(1, { kind: "requestVote", ...request });
      network.tick([2]);
    }
    expect(raft.isLeader).toBe(true);
  });

  test("a postponement ends when the leader is heard again", () => {
    const network = new Network(5, () => () => 0.2);
    network.elect(5);
    const { raft } = network.node(2);
    const { term, lastIndex } = raft.status();
    const request = { term: term + 1, preVote: true, transfer: false, lastIndex, lastTerm: term };
    network.tick([2], 10);
    raft.step(1, { kind: "requestVote", ...request });
    network.propose(5, "after a pause");
    network.settle();
    network.isolate(2);
    network.tick([2], 11);
    expect(raft.status().role).toBe("preCandidate");
  });

  test("the same vote received twice counts once", () => {
    const network = new Network(5);
    network.lost = ({ to, message }) => message.kind === "requestVote" && !message.preVote && to > 2;
    for (let i = 0; i < 20 && network.node(1).raft.term === 0; i++) network.tick([1]);
    expect(network.node(1).raft.status().role).toBe("candidate");
    const vote = { kind: "requestVoteResult", term: 1, preVote: false, granted: true } as const;
    network.node(1).raft.step(2, vote);
    network.node(1).raft.step(2, vote);
    expect(network.node(1).raft.isLeader).toBe(false);
    network.node(1).raft.step(3, vote);
    expect(network.node(1).raft.isLeader).toBe(true);
  });

  test("a vote of an older term is not counted", () => {
    const network = new Network(3);
    network.lost = ({ message }) => message.kind === "requestVote" && !message.preVote;
    for (let i = 0; i < 60 && network.node(1).raft.term < 2; i++) network.tick([1]);
    expect(network.node(1).raft.term).toBe(2);
    network.node(1).raft.step(2, { kind: "requestVoteResult", term: 1, preVote: false, granted: true });
    expect(network.node(1).raft.isLeader).toBe(false);
  });

  test("a pre-vote requested for another term is not counted", () => {
    const network = new Network(5);
    const { raft } = network.node(1);
    network.lost = isKind("requestVote");
    raft.step(2, { kind: "heartbeat", term: 1, commitIndex: 0, readRound: 0, heardTick: undefined });
    network.tick([1], 20);
    expect(raft.status()).toMatchObject({ role: "preCandidate", term: 1 });
    const granted = { kind: "requestVoteResult", preVote: true, granted: true } as const;
    raft.step(3, { ...granted, term: 1 });
    raft.step(4, { ...granted, term: 2 });
    expect(raft.status().role).toBe("preCandidate");
    raft.step(3, { ...granted, term: 2 });
    expect(raft.status()).toMatchObject({ role: "candidate", term: 2 });
  });

  test("a candidate whose log is replaced by a snapshot does not count votes for its old one", () => {
    const network = new Network(3);
    const { raft } = network.node(1);
    network.lost = ({ message }) => message.kind === "requestVote" && !message.preVote;
    for (let i = 0; i < 60 && raft.term < 2; i++) network.tick([1]);
    expect(raft.status()).toMatchObject({ role: "candidate", term: 2 });
    const configuration = raft.configurationAsOf(0);
    raft.step(2, { kind: "installSnapshot", term: 1, lastIndex: 5, lastTerm: 1, configuration });
    expect(raft.status()).toMatchObject({ role: "follower", term: 2, commitIndex: 5 });
    raft.step(3, { kind: "requestVoteResult", term: 2, preVote: false, granted: true });
    expect(raft.isLeader).toBe(false);
  });

  test("a vote is not sent before it is durable", () => {
    const network = new Network(3);
    network.node(1).raft.step(2, {
      kind: "requestVote",
      term: 1,
      preVote: false,
      transfer: false,
      lastIndex: 0,
      lastTerm: 0,
    });
    const ready = network.node(1).raft.ready(1_000);
    expect(ready.messages).toEqual([]);
    expect(ready.persist?.hardState).toEqual({ term: 1, vote: 2 });
    expect(ready.afterPersist).toMatchObject([{ to: 2, message: { granted: true } }]);
  });

  test("a node votes once in a term, also after a restart", () => {
    const network = new Network(3);
    const request = {
      kind: "requestVote",
      term: 1,
      preVote: false,
      transfer: false,
      lastIndex: 0,
      lastTerm: 0,
    } as const;
    network.node(1).raft.step(2, request);
    network.work(1);
    network.restart(1);
    network.inTransit = [];
    network.node(1).raft.step(3, request);
    network.work(1);
    expect(network.inTransit).toMatchObject([{ to: 3, message: { granted: false } }]);
  });
});

describe("a follower whose connection broke", () => {
  test("replication resumes on heartbeats after a broken connection, even without new writes", () => {
    const network = new Network(3);
    network.elect(1);
    network.propose(1, "a");
    network.settle();
    const { raft } = network.node(1);
    raft.reportUnreachable(2);
    expect(raft.followers().map(({ id, caughtUp }) => [id, caughtUp])).toEqual([
      [2, false],
      [3, true],
    ]);
    network.tick([1, 2, 3], 10);
    expect(raft.followers().every(({ caughtUp }) => caughtUp)).toBe(true);
  });
});

describe("replication", () => {
  test("an entry is applied everywhere, in order, and once", () => {
    const network = new Network(3);
    network.elect(1);
    for (const text of ["a", "b", "c"]) network.propose(1, text);
    network.settle();
    for (const id of [1, 2, 3]) expect(network.commands(id)).toEqual(["a", "b", "c"]);
  });

  test("the leader counts its own copy only once it is durable", () => {
    const network = new Network(3);
    network.elect(1);
    network.isolate(3);
    network.propose(1, "a");
    const ready = network.node(1).raft.ready(1_000);
    for (const { to, message } of ready.messages) if (to === 2) network.node(2).raft.step(1, message);
    network.work(2);
    for (const envelope of network.inTransit) network.deliver(envelope);
    expect(network.node(1).raft.status().commitIndex).toBe(2);
    const entry = ready.persist?.entries[0];
    expect(entry).toBeDefined();
    network.node(1).storage.write(undefined, ready.persist?.entries ?? []);
    network.node(1).raft.persisted({ index: entry?.index ?? 0, term: entry?.term ?? 0 });
    expect(network.node(1).raft.status().commitIndex).toBe(3);
  });

  test("an acknowledgement is not sent before the entries are durable", () => {
    const network = new Network(3);
    network.elect(1);
    network.propose(1, "a");
    for (const { to, message } of network.node(1).raft.ready(1_000).messages) {
      if (to === 2) network.node(2).raft.step(1, message);
    }
    const ready = network.node(2).raft.ready(1_000);
    expect(ready.messages).toEqual([]);
    expect(ready.persist?.entries).toHaveLength(1);
    expect(ready.afterPersist).toMatchObject([{ to: 1, message: { kind: "appendEntriesResult", index: 3 } }]);
  });

  test("an entry of an older term is not committed by counting copies (paper, Figure 8)", () => {
    const network = new Network(3);
    network.elect(1);
    network.lost = isKind("appendEntries");
    network.propose(1, "old");
    network.settle();
    network.crash(1);
    network.restart(1);
    network.lost = () => true;
    network.tick([1], 20);
    network.lost = ({ message }) =>
      message.kind === "appendEntries" && message.entries.some(({ kind }) => kind === "noop");
    network.elect(1);
    expect(network.node(1).raft.term).toBe(2);
    expect(network.node(1).raft.status().commitIndex).toBeLessThan(3);
    network.heal();
    network.tick([1], 4);
    expect(network.commands(2)).toEqual(["old"]);
  });

  test("a deposed leader's uncommitted entries are replaced (paper, 5.3)", () => {
    const network = new Network(3);
    network.elect(1);
    network.isolate(1);
    network.propose(1, "lost");
    network.settle();
    network.elect(2);
    network.propose(2, "kept");
    network.settle();
    network.heal();
    network.tick([2], 6);
    for (const id of [1, 2, 3]) expect(network.commands(id)).toEqual(["kept"]);
  });

  test("a stale AppendEntries does not shorten the log", () => {
    const network = new Network(3);
    network.elect(1);
    const stale = { previousIndex: 1, previousTerm: 1, commitIndex: 1, entries: [], term: 1 };
    network.propose(1, "a");
    network.settle();
    network.node(2).raft.step(1, { kind: "appendEntries", ...stale });
    expect(network.node(2).raft.status().lastIndex).toBe(3);
  });

  test("a follower's commit index does not pass the entries that the message covers", () => {
    const network = new Network(3);
    const old = { index: 1, term: 1, kind: "commands", data: encode("x") } as const;
    network.node(2).raft.step(1, {
      kind: "appendEntries",
      term: 1,
      previousIndex: 0,
      previousTerm: 0,
      commitIndex: 0,
      entries: [old],
    });
    network.work(2);
    network.node(2).raft.step(3, {
      kind: "appendEntries",
      term: 2,
      previousIndex: 0,
      previousTerm: 0,
      commitIndex: 1,
      entries: [],
    });
    expect(network.node(2).raft.status().commitIndex).toBe(0);
  });

  test("a follower that missed entries catches up although messages were lost", () => {
    const network = new Network(3);
    network.elect(1);
    network.isolate(3);
    for (let i = 0; i < 50; i++) {
      network.propose(1, `v${i}`);
      network.settle();
    }
    network.heal();
    network.tick([1], 8);
    expect(network.commands(3)).toEqual(network.commands(1));
    expect(network.commands(3)).toHaveLength(50);
  });

  test("a follower that needs compacted entries gets a snapshot (paper, 7)", () => {
    const network = new Network(3);
    network.elect(1);
    network.isolate(3);
    for (let i = 0; i < 20; i++) network.propose(1, `v${i}`);
    network.settle();
    const leader = network.node(1);
    leader.raft.cut(leader.storage.cut(15));
    network.heal();
    network.tick([1], 10);
    expect(network.commands(3)).toEqual(network.commands(1));
    expect(network.node(3).storage.position.index).toBeGreaterThanOrEqual(15);
  });

  test("reads do not cause slow in-flight entries to be resent", () => {
    const network = new Network(3);
    network.elect(1);
    const { raft } = network.node(1);
    let appends = 0;
    network.lost = (envelope) => {
      if (envelope.to !== 3 || !isKind("appendEntries")(envelope)) return false;
      appends++;
      return true;
    };
    // Exceed the in-flight window, then force the leader to probe for the match index again.
    for (let i = 0; i < 10; i++) network.propose(1, "x".repeat(60));
    for (const isLost of [false, true]) {
      if (isLost) raft.reportUnreachable(3);
      network.tick([1], 2);
      appends = 0;
      for (let context = 0; context < 100; context++) {
        raft.readIndex(context);
        network.settle();
      }
      expect(appends).toBe(0);
    }
    expect(network.node(1).reads).toHaveLength(200);
    network.heal();
    network.tick([1], 4);
    expect(network.commands(3)).toHaveLength(10);
  });

  test("failed snapshots are retried with backoff until the follower accepts one", () => {
    const network = new Network(3);
    network.elect(1);
    network.isolate(3);
    for (let i = 0; i < 5; i++) network.propose(1, `v${i}`);
    network.settle();
    const leader = network.node(1);
    leader.raft.cut(leader.storage.cut(7));
    let offers = 0;
    network.lost = (envelope) => {
      if (!isKind("installSnapshot")(envelope)) return false;
      offers++;
      return true;
    };
    // Each read triggers a round of heartbeats.
    for (let i = 0; i < 2_000; i++) {
      leader.raft.readIndex(i);
      network.tick([1]);
    }
    expect(leader.reads).toHaveLength(2_000);
    expect(offers).toBeGreaterThan(10);
    expect(offers).toBeLessThan(20);
    network.heal();
    network.tick([1], 300);
    expect(network.commands(3)).toEqual(network.commands(1));
  });

  test("a snapshot that is behind the log is ignored", () => {
    const network = new Network(3);
    network.elect(1);
    for (let i = 0; i < 5; i++) network.propose(1, `v${i}`);
    network.settle();
    network.node(2).raft.step(1, {
      kind: "installSnapshot",
      term: 1,
      lastIndex: 3,
      lastTerm: 1,
      configuration: network.node(1).raft.configurationAsOf(3),
    });
    network.settle();
    expect(network.node(2).raft.status()).toMatchObject({ lastIndex: 7, appliedIndex: 7 });
  });

  test("proposals beyond the bound on uncommitted bytes are refused", () => {
    const network = new Network(3);
    network.elect(1);
    network.isolate(1);
    for (let i = 0; i < 10; i++) network.propose(1, "x".repeat(1_000));
    expect(network.node(1).raft.propose(encode("x".repeat(1_000)))).toEqual({
      accepted: false,
      reason: "overloaded",
    });
  });

  test("a large proposal is accepted whenever a small one would be", () => {
    const network = restarted();
    network.elect(1);
    network.isolate(1);
    network.propose(1, "small");
    const { raft } = network.node(1);
    expect(raft.propose(encode("x".repeat(20_000))).accepted).toBe(true);
    expect(raft.propose(encode("small"))).toEqual({ accepted: false, reason: "overloaded" });
  });

  test("a new leader counts uncommitted bytes from both before and after its restart", () => {
    const network = restarted();
    // Deliver only the acknowledgements of entries from before the restart.
    network.lost = ({ message }) => message.kind === "appendEntriesResult" && message.index > 3;
    network.elect(2);
    for (let i = 0; i < 5; i++) network.propose(2, "x".repeat(10));
    network.tick([1, 2, 3], 3);
    expect(network.node(1).raft.status()).toMatchObject({ commitIndex: 0, lastIndex: 9 });
    network.crash(2);
    network.elect(1);
    network.heal();
    network.tick([1, 3], 5);
    expect(network.commands(1)).toHaveLength(6);
    expect(network.node(1).raft.propose(encode("y".repeat(20_000))).accepted).toBe(true);
  });

  test("a probe that may still be in flight is repeated without its entries on heartbeat responses", () => {
    const network = new Network(3);
    const sent: number[] = [];
    network.lost = ({ message }) => {
      if (message.kind === "appendEntries") sent.push(message.entries.length);
      return message.kind === "appendEntries";
    };
    network.elect(1);
    expect(sent).toEqual([1, 1]);
    network.tick([1, 2, 3], 5);
    expect(sent.length).toBeGreaterThan(4);
    expect(sent.slice(2).every((entries) => entries === 0)).toBe(true);
    // If the probe was lost, the response to the next one reveals it.
    network.heal();
    network.tick([1, 2, 3], 5);
    expect(network.node(2).raft.status()).toMatchObject({ commitIndex: 2, lastIndex: 2 });
  });

  test("a member counts as silent only after the leader has led for an election timeout without hearing from it", () => {
    const network = new Network(3);
    network.elect(1);
    const { raft } = network.node(1);
    expect([raft.isSilent(2), raft.isSilent(3), network.node(2).raft.isSilent(3)]).toEqual([
      false,
      false,
      false,
    ]);
    network.isolate(3);
    network.tick([1, 2], 9);
    expect(raft.isSilent(3)).toBe(false);
    network.tick([1, 2], 2);
    expect([raft.isSilent(2), raft.isSilent(3)]).toEqual([false, true]);
    // A newly elected leader considers no member silent yet.
    raft.transferLeadership(2);
    network.settle();
    expect(network.node(2).raft.isLeader).toBe(true);
    expect(network.node(2).raft.isSilent(3)).toBe(false);
    network.tick([1, 2], 11);
    expect([network.node(2).raft.isSilent(3), raft.isSilent(3)]).toEqual([true, false]);
  });

  test("uncommitted bytes drop to zero once the entries from before and after a restart are committed", () => {
    const network = restarted();
    // The new leader's first commit covers both entries that are only in storage and entries that are cached.
    network.lost = isKind("appendEntriesResult");
    network.elect(1);
    for (let i = 0; i < 5; i++) network.propose(1, "x".repeat(10));
    network.settle();
    network.heal();
    network.tick([1, 2, 3], 5);
    expect(network.commands(1)).toHaveLength(6);
    // One byte below the limit: any leftover would make the leader reject the second proposal.
    const { raft } = network.node(1);
    const accepted = [9_999, 1, 1].map((bytes) => raft.propose(encode("y".repeat(bytes))).accepted);
    expect(accepted).toEqual([true, true, false]);
  });
});

describe("an aborted leadership transfer (thesis, 3.10)", () => {
  test("an aborted transfer cannot succeed if no TimeoutNow was sent", () => {
    const network = new Network(3);
    network.elect(1);
    const { raft } = network.node(1);
    network.isolate(3);
    network.propose(1, "a");
    network.settle();
    raft.transferLeadership(3);
    network.settle();
    expect(raft.cannotTakeOver(3)).toBe(false);
    network.tick([1, 2], 15);
    expect(raft.isLeader).toBe(true);
    expect(raft.cannotTakeOver(3)).toBe(true);
  });

  test("an aborted transfer may still succeed at any time in its term once TimeoutNow was sent", () => {
    const network = new Network(3);
    network.elect(1);
    const { raft } = network.node(1);
    const late: Envelope[] = [];
    network.lost = (envelope) => {
      if (envelope.message.kind !== "timeoutNow") return false;
      late.push(envelope);
      return true;
    };
    raft.transferLeadership(3);
    network.settle();
    network.tick([1, 2, 3], 30);
    expect(raft.status()).toMatchObject({ role: "leader", term: 1 });
    expect([raft.cannotTakeOver(2), raft.cannotTakeOver(3)]).toEqual([true, false]);
    const [told] = late;
    if (told === undefined) throw new Error("node 3 was not told to stand");
    network.node(3).raft.step(told.from, told.message);
    network.settle();
    expect(network.node(3).raft.isLeader).toBe(true);
    expect(raft.cannotTakeOver(2)).toBe(false);
  });
});

describe("reads (thesis, 6.4)", () => {
  test("a read is confirmed by a round of heartbeats", () => {
    const network = new Network(3);
    network.elect(1);
    network.node(1).raft.readIndex(7);
    network.work(1);
    expect(network.node(1).reads).toEqual([]);
    network.settle();
    expect(network.node(1).reads).toEqual([{ context: 7, index: 2 }]);
  });

  test("a read is not confirmed by responses to earlier heartbeats", () => {
    const network = new Network(3);
    network.elect(1);
    network.node(1).raft.readIndex(1);
    network.work(1);
    const answers = network.inTransit.map(({ to }) => to);
    expect(answers.sort()).toEqual([2, 3]);
    for (const envelope of network.inTransit.splice(0)) network.deliver(envelope);
    network.node(1).raft.readIndex(2);
    network.lost = isKind("heartbeat");
    network.settle();
    expect(network.node(1).reads).toEqual([{ context: 1, index: 2 }]);
  });

  test("a read waits for the term's first commit", () => {
    const network = new Network(3);
    network.lost = isKind("appendEntriesResult");
    network.elect(1);
    network.node(1).raft.readIndex(1);
    network.settle();
    expect(network.node(1).reads).toEqual([]);
    network.heal();
    network.tick([1], 4);
    expect(network.node(1).reads).toEqual([{ context: 1, index: 1 }]);
  });

  test("a follower's read goes through the leader", () => {
    const network = new Network(3);
    network.elect(1);
    network.node(3).raft.readIndex(9);
    network.settle();
    expect(network.node(3).reads).toEqual([{ context: 9, index: 2 }]);
  });

  test("a partitioned leader rejects its pending reads when it steps down", () => {
    const network = new Network(3);
    network.elect(1);
    network.isolate(1);
    network.node(1).raft.readIndex(3);
    network.tick([1], 25);
    expect(network.node(1).reads).toEqual([{ context: 3, index: undefined }]);
  });
});

test("elects a leader in one term when every surviving voter times out at the same moment", () => {
  const network = new Network(5, () => () => 0);
  network.elect(1);
  network.tick([1], 2);
  const { term } = network.node(1).raft;
  for (const id of [1, 2]) network.crash(id);
  network.tick([3, 4, 5], 10);
  expect([network.node(3).raft.isLeader, network.node(3).raft.term]).toEqual([true, term + 1]);
});

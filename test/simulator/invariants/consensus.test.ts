import { describe, expect, it } from "vitest";
import { encodeConfiguration } from "../../../server/src/raft/index.ts";
import { command, type HandMadeNode, HandMadeRun, put, violationOf } from "./hand-made-run.test-support.ts";

/** Creates a run in which node 1 leads term 1 and entries 1 and 2 are committed on all nodes. */
function committedRun(): HandMadeRun {
  const run = new HandMadeRun();
  run.put("/a", "1");
  run.put("/a", "2");
  return run;
}

describe("a legal run", () => {
  it("a legal run with elections, an overwritten suffix, a restart, log truncation and a snapshot violates no invariant", () => {
    const run = committedRun();
    const [one, two, three] = run.nodes;
    // Node 1 appends an entry that is never replicated; node 2 is elected and overwrites it.
    run.append(one, run.entry(3, 1, "lost"));
    run.elect(two, 2);
    const commands = [command(put("/b", "1"))];
    const entry = run.entry(3, 2, "kept");
    for (const node of [two, three, one]) run.append(node, entry);
    for (const node of [two, three, one]) run.step(node, { commitIndex: 3 });
    for (const node of [two, one]) run.apply(node, entry, commands);
    // Node 2 truncates its log; node 3 installs a snapshot instead of applying entries.
    run.observer.statePersisted(2, 3, run.trueMs);
    run.observer.logCut(2, { index: 3, term: 2 }, run.trueMs);
    run.observer.snapshotInstalled(3, { index: 3, term: 2 }, two.machine.hash, run.trueMs);
    run.observer.statePersisted(1, 3, run.trueMs);
    run.observer.died(1);
    one.boot = 2;
    one.role = "follower";
    run.observer.booted(one, one.machine.hash, run.trueMs);
    expect(run.finish()).toBeUndefined();
    expect(run.observer.summary).toMatchObject({
      boots: 4,
      elections: 2,
      entriesApplied: 3,
      snapshotsInstalled: 1,
    });
  });
});

describe("ES", () => {
  it("reports two leaders in one term", () => {
    const run = committedRun();
    expect(violationOf(() => run.step(run.nodes[1], { role: "leader" }))).toBe("ES");
  });

  it("a violation is still reported if the code under test catches the exception", () => {
    const run = committedRun();
    violationOf(() => run.step(run.nodes[1], { role: "leader" }));
    run.step(run.nodes[2], { role: "leader" });
    expect(run.observer.violation?.details).toMatchObject({ leaders: [1, 2] });
    expect(violationOf(() => run.finish())).toBe("ES");
  });
});

describe("LM", () => {
  it("reports two different entries with the same index and term", () => {
    const run = committedRun();
    run.append(run.nodes[0], run.entry(3, 1, "x"));
    expect(violationOf(() => run.append(run.nodes[1], run.entry(3, 1, "y")))).toBe("LM");
  });

  it("reports entries with the same index and term but different previous terms", () => {
    const run = committedRun();
    const [one, two] = run.nodes;
    run.append(one, run.entry(3, 1, "x"));
    run.append(two, run.entry(3, 2, "y"));
    run.append(two, run.entry(4, 3, "z"));
    expect(violationOf(() => run.append(one, run.entry(4, 3, "z")))).toBe("LM");
  });

  it("reports a gap in a log", () => {
    const run = committedRun();
    expect(violationOf(() => run.persist(run.nodes[0], undefined, run.entry(4, 1)))).toBe("LM");
  });
});

describe("LC", () => {
  it("reports a leader that lacks an entry committed in an earlier term", () => {
    const run = committedRun();
    const [, two] = run.nodes;
    two.log = two.log.slice(0, 1);
    expect(violationOf(() => run.elect(two, 2))).toBe("LC");
  });

  it("does not require a late-elected leader to have entries committed in a later term", () => {
    const run = new HandMadeRun();
    const [one, two, three] = run.nodes;
    run.step(three, { term: 1, vote: 3, role: "candidate" });
    for (const node of [one, two]) run.step(node, { term: 2, vote: 1 });
    run.step(one, { role: "leader" });
    for (const node of [one, two]) run.append(node, run.entry(1, 2));
    run.step(one, { commitIndex: 1 });
    expect(violationOf(() => run.step(three, { role: "leader" }))).toBeUndefined();
    expect(violationOf(() => run.step(three, { role: "leader", term: 3 }))).toBe("LC");
  });
});

describe("SMS", () => {
  it("reports nodes that apply different entries at the same index", () => {
    const run = committedRun();
    const [one, two] = run.nodes;
    const first = run.entry(3, 1, "x");
    for (const node of [one, two]) run.persist(node, undefined, first);
    run.apply(one, first, [command(put("/x", "x"))]);
    expect(violationOf(() => run.apply(two, run.entry(3, 1, "y"), [command(put("/x", "y"))]))).toBe("SMS");
  });

  it("reports nodes that commit different entries at the same index", () => {
    const run = committedRun();
    const [one, two, three] = run.nodes;
    for (const node of [one, two]) run.append(node, run.entry(3, 1, "x"));
    run.step(one, { commitIndex: 3 });
    run.append(three, run.entry(3, 2, "y"));
    expect(violationOf(() => run.step(three, { commitIndex: 3 }))).toBe("SMS");
  });

  it("reports a commit index past the end of the log", () => {
    const run = committedRun();
    expect(violationOf(() => run.step(run.nodes[1], { commitIndex: 3 }))).toBe("SMS");
  });

  it("reports a snapshot that includes uncommitted entries", () => {
    const run = committedRun();
    const position = { index: 3, term: 1 };
    expect(violationOf(() => run.observer.snapshotInstalled(3, position, undefined, run.trueMs))).toBe("SMS");
  });
});

describe("MONO", () => {
  it("reports a term, commit index or applied index that decreases without a restart", () => {
    const falls = [{ term: 0 }, { commitIndex: 1 }, { appliedIndex: 1 }];
    for (const fall of falls) {
      const run = committedRun();
      run.step(run.nodes[1]);
      Object.assign(run.nodes[1], fall);
      expect(violationOf(() => run.step(run.nodes[1]))).toBe("MONO");
    }
  });

  it("reports a vote that changes within a term, in memory or on disk", () => {
    const run = committedRun();
    expect(violationOf(() => run.step(run.nodes[1], { vote: 2 }))).toBe("MONO");
    expect(violationOf(() => committedRun().persist(run.nodes[1], { term: 1, vote: 2 }))).toBe("MONO");
  });

  it("reports a node that keeps its term after receiving a newer one", () => {
    const run = committedRun();
    run.observer.termReceived(run.nodes[1], 1, run.trueMs);
    expect(violationOf(() => run.observer.termReceived(run.nodes[1], 2, run.trueMs))).toBe("MONO");
  });

  it("reports a node that starts with older state than its disk holds", () => {
    for (const less of [{ term: 0 }, { vote: 3 }, { appliedIndex: 0 }]) {
      const run = committedRun();
      run.observer.statePersisted(2, 2, run.trueMs);
      run.observer.died(2);
      Object.assign(run.nodes[1], { boot: 2, ...less });
      expect(violationOf(() => run.observer.booted(run.nodes[1], undefined, run.trueMs))).toBe("MONO");
    }
  });

  it("reports a snapshot that rolls a node back, and a skipped entry", () => {
    const run = committedRun();
    const position = { index: 1, term: 1 };
    expect(violationOf(() => run.observer.snapshotInstalled(3, position, undefined, run.trueMs))).toBe(
      "MONO",
    );
    const other = committedRun();
    const [node] = other.nodes;
    const outcome = { results: [], changes: [], leasesGranted: [], leasesEnded: [] };
    const apply = () =>
      other.observer.applied(node, other.entry(4, 1), [], outcome, undefined, node.machine, other.trueMs);
    expect(violationOf(apply)).toBe("MONO");
  });

  it("reports a node that ends the run below its highest applied index", () => {
    const run = committedRun();
    run.observer.died(2);
    Object.assign(run.nodes[1], { boot: 2, appliedIndex: 0 });
    run.observer.booted(run.nodes[1], undefined, run.trueMs);
    expect(violationOf(() => run.finish())).toBe("MONO");
  });
});

describe("DUR", () => {
  it("reports a committed entry that is not durable on a quorum", () => {
    const run = committedRun();
    const [one, two] = run.nodes;
    const entry = run.entry(3, 1);
    run.append(one, entry);
    two.log = [...two.log, entry];
    expect(violationOf(() => run.step(one, { commitIndex: 3 }))).toBe("DUR");
  });

  it("the durability quorum excludes learners, but includes a disk that was destroyed after storing the entry", () => {
    const run = committedRun();
    run.nodes[0].membership = { voters: [1, 3], learners: [2] };
    for (const node of [run.nodes[0], run.nodes[1]]) run.append(node, run.entry(3, 1));
    expect(violationOf(() => run.step(run.nodes[0], { commitIndex: 3 }))).toBe("DUR");
    const other = committedRun();
    for (const node of [other.nodes[0], other.nodes[1]]) other.append(node, other.entry(3, 1));
    other.observer.lost(2, 0);
    expect(violationOf(() => other.step(other.nodes[0], { commitIndex: 3 }))).toBeUndefined();
  });

  it("reports a write or snapshot that destroys a committed entry", () => {
    const run = committedRun();
    expect(violationOf(() => run.persist(run.nodes[1], undefined, run.entry(2, 2, "other")))).toBe("DUR");
    const other = committedRun();
    other.append(other.nodes[2], other.entry(3, 1));
    other.append(other.nodes[0], other.entry(3, 1));
    other.step(other.nodes[0], { commitIndex: 3 });
    const position = { index: 2, term: 1 };
    expect(violationOf(() => other.observer.snapshotInstalled(3, position, undefined, other.trueMs))).toBe(
      "DUR",
    );
  });

  describe("when an old leader overwrites an entry that a later leader committed", () => {
    function committedLater(): HandMadeRun {
      const run = committedRun();
      const [one, two] = run.nodes;
      for (const node of run.nodes) run.append(node, run.entry(3, 1));
      for (const node of [one, two]) {
        run.persist(node, { term: 3, vote: 1 });
        run.step(node, { term: 3, vote: 1 });
        run.append(node, run.entry(4, 3));
      }
      run.step(one, { role: "leader", commitIndex: 4 });
      return run;
    }

    it("allows overwriting a committed entry on a node that has not seen the committing term", () => {
      const run = committedLater();
      const [, two, three] = run.nodes;
      run.persist(three, { term: 2, vote: 3 });
      expect(violationOf(() => run.persist(three, undefined, run.entry(3, 2, "other")))).toBeUndefined();
      run.persist(two, { term: 3, vote: 1 });
      expect(violationOf(() => run.persist(two, undefined, run.entry(3, 2, "other")))).toBe("DUR");
    });

    it("allows an old leader to overwrite a committed entry if the node learns the newer term later in the same disk write", () => {
      const run = committedLater();
      const [, , three] = run.nodes;
      run.persist(three, { term: 2, vote: 3 });
      const replacing = run.entry(3, 2, "other");
      expect(violationOf(() => run.persist(three, { term: 4, vote: 0 }, replacing))).toBeUndefined();
      const late = committedLater();
      late.persist(late.nodes[2], { term: 4, vote: 0 });
      expect(violationOf(() => late.persist(late.nodes[2], { term: 4, vote: 0 }, replacing))).toBe("DUR");
    });
  });

  it("reports a log that is truncated before the state is on disk", () => {
    const run = committedRun();
    run.observer.statePersisted(1, 1, run.trueMs);
    expect(violationOf(() => run.observer.logCut(1, { index: 2, term: 1 }, run.trueMs))).toBe("DUR");
  });

  it("reports a member removal that is acknowledged but not committed", () => {
    const run = committedRun();
    expect(violationOf(() => run.observer.removalAcknowledged(3, run.trueMs))).toBe("DUR");
    const members = [1, 2].map((id) => ({ id, name: `n${id}`, address: `h:${id}`, role: "voter" as const }));
    const other = committedRun();
    const data = encodeConfiguration({ members });
    const removal = { index: 3, term: 1, kind: "configuration", data } as const;
    other.persist(other.nodes[0], undefined, removal);
    other.apply(other.nodes[0], removal, []);
    expect(violationOf(() => other.observer.removalAcknowledged(2, other.trueMs))).toBe("DUR");
    const third = committedRun();
    third.persist(third.nodes[0], undefined, removal);
    third.apply(third.nodes[0], removal, []);
    expect(violationOf(() => third.observer.removalAcknowledged(3, third.trueMs))).toBeUndefined();
  });

  it("reports a node that starts without a committed entry that its disk holds", () => {
    const run = committedRun();
    const [, two] = run.nodes;
    run.observer.died(2);
    Object.assign(two, { boot: 2, log: two.log.slice(0, 1), appliedIndex: 1, commitIndex: 1 });
    expect(violationOf(() => run.observer.booted(two, undefined, run.trueMs))).toBe("DUR");
  });

  it("reports a node that starts with entries, a vote or a state that its disk does not hold", () => {
    const restarted = (change: Partial<HandMadeNode>): unknown => {
      const run = committedRun();
      const [, two] = run.nodes;
      run.observer.statePersisted(2, 2, run.trueMs);
      run.observer.died(2);
      Object.assign(two, { boot: 2, ...change });
      return violationOf(() => run.observer.booted(two, undefined, run.trueMs));
    };
    const run = committedRun();
    const log = [...run.nodes[1].log, run.entry(3, 1, "replaced")];
    expect([{}, { log }, { term: 2 }, { appliedIndex: 3 }].map(restarted)).toEqual([
      undefined,
      "DUR",
      "DUR",
      "DUR",
    ]);
    const membership = { voters: [2], learners: [] };
    const elected = { role: "leader" as const, vote: 2, log: [...log.slice(0, 2), run.entry(3, 2, "own")] };
    const boots = [{ term: 2, membership }, { term: 3, membership }, { term: 2 }];
    expect(boots.map((boot) => restarted({ ...elected, ...boot }))).toEqual([undefined, "DUR", "DUR"]);
  });

  it("reports a node that applies an entry before persisting it", () => {
    const run = committedRun();
    expect(violationOf(() => run.apply(run.nodes[0], run.entry(3, 1), []))).toBe("DUR");
  });

  it("reports a node that responds in a term that it has not persisted", () => {
    const { observer, trueMs } = committedRun();
    observer.promised(2, { kind: "term", term: 1 }, trueMs);
    expect(violationOf(() => observer.promised(2, { kind: "term", term: 2 }, trueMs))).toBe("DUR");
  });

  it("reports a final state that differs from the result of all changes", () => {
    const run = committedRun();
    const [one, two] = run.nodes;
    const commands = [command(put("/x", "x"))];
    for (const node of [one, two]) run.persist(node, undefined, run.entry(3, 1));
    const outcome = run.apply(one, run.entry(3, 1), commands);
    two.machine.apply(3, 1, []);
    run.observer.applied(two, run.entry(3, 1), commands, outcome, undefined, two.machine, run.trueMs);
    run.observer.died(3);
    expect(
      violationOf(() => run.observer.finish({ healed: [two], healedMs: 0, settledMs: 0, trueMs: 0 })),
    ).toBe("DUR");
  });
});

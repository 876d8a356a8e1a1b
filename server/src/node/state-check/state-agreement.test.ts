import { describe, expect, it } from "vitest";
import { put, TestMachine } from "../../state-machine/machine.test-support.ts";
import { nodeBounds } from "../bounds.ts";
import type { StateDivergence } from "../state-divergence.ts";
import { type AgreementMessage, StateAgreement } from "./state-agreement.ts";

/**
 * Nodes with separate state machines and instant message delivery. A node that stops is disconnected, and its
 * error is recorded.
 */
class Nodes {
  readonly stopped = new Map<number, StateDivergence>();
  readonly machines = new Map<number, TestMachine>();
  readonly agreements = new Map<number, StateAgreement>();
  readonly down = new Set<number>();
  leader = 1;
  nowMs = 0;
  delivered = 0;
  readonly #inFlight: { from: number; to: number; message: AgreementMessage }[] = [];

  constructor(count: number, voters: number = count) {
    const ids = Array.from({ length: count }, (_, at) => at + 1);
    for (const id of ids) {
      this.machines.set(id, new TestMachine());
      this.agreements.set(
        id,
        new StateAgreement({
          self: id,
          leader: () => this.leader,
          voters: () => ids.slice(0, voters),
          others: () => ids.filter((other) => other !== id),
          send: (to, message) => this.#inFlight.push({ from: id, to, message }),
          intervalMs: 100,
          timeoutMs: 1_000,
        }),
      );
    }
  }

  /**
   * Applies the same entry on every running node. The nodes in `corrupt` first get a change that is not in
   * the log.
   */
  apply(corrupt: readonly number[] = [], lagging: readonly number[] = []): void {
    for (const [id, t] of this.machines) {
      if (this.down.has(id) || lagging.includes(id)) continue;
      this.applyAt(id, corrupt.includes(id) ? `bad${id > 3 ? "" : id}` : "good");
      expect(t.machine.appliedIndex).toBeGreaterThan(0);
    }
  }

  applyAt(id: number, value: string): void {
    const t = this.machines.get(id);
    if (t === undefined) throw new Error("no such node");
    t.run(put("/k", value));
    this.agreements.get(id)?.applied({ index: t.machine.appliedIndex, hash: t.machine.hash });
    this.#deliver();
  }

  pass(ms: number): void {
    for (const end = this.nowMs + ms; this.nowMs < end;) {
      this.nowMs += 50;
      for (const [id, agreement] of this.agreements) this.#guarded(id, () => agreement.tick(this.nowMs));
      this.#deliver();
    }
  }

  #deliver(): void {
    for (let next = this.#inFlight.shift(); next !== undefined; next = this.#inFlight.shift()) {
      const { from, to, message } = next;
      if (this.down.has(from)) continue;
      this.delivered += 1;
      this.#guarded(to, () => this.agreements.get(to)?.receive(from, message, this.nowMs));
    }
  }

  #guarded(id: number, work: () => void): void {
    if (this.down.has(id)) return;
    try {
      work();
    } catch (error) {
      this.stopped.set(id, error as StateDivergence);
      this.down.add(id);
    }
  }
}

describe("state divergence", () => {
  it("no node stops while all state hashes match", () => {
    const nodes = new Nodes(3);
    for (let n = 0; n < 50; n += 1) {
      nodes.apply();
      nodes.pass(200);
    }
    expect(nodes.stopped.size).toBe(0);
  });

  it("compares each index once with a member that agrees", () => {
    const nodes = new Nodes(3);
    nodes.apply();
    nodes.pass(5_000);
    expect(nodes.delivered).toBe(4);
  });

  it("detects a member that restarts with another state at the same index", () => {
    const nodes = new Nodes(3);
    nodes.apply();
    nodes.pass(200);
    nodes.agreements.get(3)?.applied({ index: 1, hash: "0000000000000000" });
    nodes.agreements.get(1)?.greeted(3);
    nodes.pass(100);
    expect([...nodes.stopped.keys()]).toEqual([3]);
  });

  it("a follower that diverges from the majority stops as certainly corrupt, and reports the mismatch", () => {
    const nodes = new Nodes(3);
    nodes.apply();
    nodes.apply([2]);
    nodes.pass(200);
    expect([...nodes.stopped.keys()]).toEqual([2]);
    const error = nodes.stopped.get(2);
    expect(error?.certain).toBe(true);
    const own = nodes.machines.get(2)?.machine.hash ?? "";
    const other = nodes.machines.get(1)?.machine.hash ?? "";
    expect(error?.message).toContain(`index 2 has hash ${own}`);
    expect(error?.message).toContain(`a majority of the voters has ${other}`);
    expect(error?.message).toContain("empty --data-dir");
  });

  it("a leader that diverges from the majority stops", () => {
    const nodes = new Nodes(5);
    nodes.apply([1]);
    nodes.pass(200);
    expect([...nodes.stopped.keys()]).toEqual([1]);
    expect(nodes.stopped.get(1)?.certain).toBe(true);
    nodes.leader = 2;
    nodes.apply();
    nodes.pass(3_000);
    expect(nodes.stopped.size).toBe(1);
  });

  it("a diverged learner stops, and its hash does not count towards the majority", () => {
    const nodes = new Nodes(4, 3);
    nodes.apply([4]);
    nodes.pass(200);
    expect([...nodes.stopped.keys()]).toEqual([4]);
  });

  it("without a majority hash, nodes that differ from the leader stop but are not marked corrupt", () => {
    const nodes = new Nodes(3);
    nodes.down.add(3);
    nodes.apply([2]);
    nodes.pass(800);
    expect(nodes.stopped.size).toBe(0);
    nodes.pass(800);
    expect([...nodes.stopped.keys()]).toEqual([2]);
    expect(nodes.stopped.get(2)?.certain).toBe(false);
    expect(nodes.stopped.get(2)?.message).toContain("it is not yet known which one is correct");
  });

  it("detects divergence on a follower that applies the entry later", () => {
    const nodes = new Nodes(3);
    nodes.apply([], [3]);
    nodes.pass(200);
    nodes.applyAt(3, "bad");
    expect([...nodes.stopped.keys()]).toEqual([3]);
  });

  it("detects divergence after a snapshot with no following entries", () => {
    const nodes = new Nodes(3);
    const lagging = nodes.agreements.get(3);
    for (let n = 0; n < 5; n += 1) nodes.apply([], [3]);
    nodes.pass(200);
    lagging?.applied({ index: 5, hash: "0000000000000000" });
    nodes.pass(200);
    expect([...nodes.stopped.keys()]).toEqual([3]);
  });

  it("pending hash comparisons stay bounded when nodes do not respond", () => {
    const nodes = new Nodes(3);
    const silent = nodes.agreements.get(3);
    for (let n = 0; n < nodeBounds.stateSamplesKept * 3; n += 1) {
      nodes.apply([], [3]);
      nodes.pass(100);
    }
    // The oldest pending samples were dropped, so a divergence at one of them goes undetected.
    const asked: number[] = [];
    const counting = new StateAgreement({
      self: 3,
      leader: () => 1,
      voters: () => [1, 2, 3],
      others: () => [],
      send: (_to, { value }) => asked.push(Number(value.index)),
      intervalMs: 100,
      timeoutMs: 1_000,
    });
    for (let index = 1n; index <= 200n; index += 1n)
      counting.receive(1, { case: "stateSample", value: { index, hash: "" } }, 0);
    for (let index = 1; index <= 200; index += 1) counting.applied({ index, hash: String(index) });
    expect(asked).toHaveLength(nodeBounds.stateSamplesKept);
    expect(asked[0]).toBe(200 - nodeBounds.stateSamplesKept + 1);
    expect(silent).toBeDefined();
  });

  it("ignores state comparison messages from a node that is not the leader", () => {
    const nodes = new Nodes(3);
    nodes.apply();
    const verdict = { case: "stateVerdict", value: { index: 1n, hash: "other", majority: true } } as const;
    expect(() => nodes.agreements.get(3)?.receive(2, verdict, 0)).not.toThrow();
    expect(() => nodes.agreements.get(3)?.receive(1, verdict, 0)).toThrow("state of this node at index 1");
  });
});

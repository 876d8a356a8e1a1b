import { describe, expect, it } from "vitest";
import { accounts, guards, tagPath } from "../workload/transactions.ts";
import { command, HandMadeRun, put, violationOf } from "./hand-made-run.test-support.ts";

const [a, b] = accounts;

/** Runs one transaction that writes these values and its tag. */
function transact(run: HandMadeRun, tag: string, ...puts: (readonly [string, string])[]): () => unknown {
  const bodies = [...puts, [tagPath, tag] as const].map(([key, text]) => put(key, text));
  const then = bodies.filter((each) => each.kind === "put");
  return () => run.run(command({ kind: "txn", compares: [], then, otherwise: [] }));
}

describe("STM", () => {
  it("accepts a balanced transfer, and an update of only one key of a write-skew pair", () => {
    const run = new HandMadeRun();
    expect(violationOf(transact(run, "1", [a, "-5"], [b, "5"]))).toBeUndefined();
    expect(violationOf(transact(run, "2", [guards[0], "off"]))).toBeUndefined();
    expect(violationOf(() => run.client({ kind: "transacted", tag: "2" }))).toBeUndefined();
    expect(violationOf(() => run.client({ kind: "balancesRead", total: 0 }))).toBeUndefined();
    expect(run.observer.summary.transactions).toBe(2);
  });

  it("reports a lost update", () => {
    const run = new HandMadeRun();
    transact(run, "1", [a, "-5"], [b, "5"])();
    expect(violationOf(transact(run, "2", [a, "-3"], [accounts[2], "3"]))).toBe("STM");
  });

  it("reports write skew, where two transactions each write the key that the other read", () => {
    const run = new HandMadeRun();
    transact(run, "1", [guards[0], "off"])();
    expect(violationOf(transact(run, "2", [guards[1], "off"]))).toBe("STM");
  });

  it("reports a committed transaction that is applied twice or not at all", () => {
    const run = new HandMadeRun();
    transact(run, "1")();
    expect(violationOf(transact(run, "1"))).toBe("STM");
    const told = new HandMadeRun();
    expect(violationOf(() => told.client({ kind: "transacted", tag: "3" }))).toBe("STM");
  });

  it("reports a rejected transaction that was applied", () => {
    const run = new HandMadeRun();
    run.client({ kind: "transactionRefused", tag: "1" });
    expect(violationOf(transact(run, "1"))).toBe("STM");
    const late = new HandMadeRun();
    transact(late, "1")();
    expect(violationOf(() => late.client({ kind: "transactionRefused", tag: "1" }))).toBe("STM");
  });

  it("reports a read of balances that never existed together", () => {
    expect(violationOf(() => new HandMadeRun().client({ kind: "balancesRead", total: 4 }))).toBe("STM");
  });
});

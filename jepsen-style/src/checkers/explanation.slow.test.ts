import { describe, expect, test } from "vitest";
import { type AppendCall, appendModel } from "../models/append.ts";
import type { Model, Operation } from "../models/model.ts";
import { type RegisterCall, registerModel } from "../models/register.ts";
import { seededRandom } from "../random/seeded-random.ts";
import { confuse, generateHistory } from "../soundness/generated-history.ts";
import { type Reference, stateAfter } from "../soundness/reference.ts";
import { appendReference, registerReference } from "../soundness/references.ts";
import { explain } from "./explanation.ts";
import { checkLinearizability, type Verdict } from "./linearizability.ts";

function at<Call>(call: Call, invokedAt: number, completedAt?: number): Operation<Call> {
  return { id: invokedAt, call, invokedAt, completedAt };
}
const read = (value: string): RegisterCall => ({ f: "read", key: "x", value });
const write = (value: string): RegisterCall => ({ f: "write", key: "x", value });
const cas = (from: string, to: string, succeeded?: boolean): RegisterCall => ({
  f: "cas",
  key: "x",
  from,
  to,
  succeeded,
});
const get = (value: string): AppendCall => ({ f: "get", key: "x", value });
const append = (value: string): AppendCall => ({ f: "append", key: "x", value });

function explained<Call>(model: Model<Call>, ...operations: Operation<Call>[]): string[] {
  const verdict = checkLinearizability(model, operations);
  return explain(model, verdict, operations.length, ({ id }) => `line ${id}`).split("\n");
}

describe("an explanation", () => {
  test("an explanation shows the written value even if it was never read", () => {
    expect(explained(registerModel, at(write("5"), 1, 2), at(read("null"), 3, 4))).toEqual([
      "illegal: x is not linearizable",
      "  longest order found: 1 of 2 completed operations",
      "    write 5 (line 1)",
      "  the state is then 5",
      "  cannot be ordered after that: read -> null (line 3): expected 5, got null",
    ]);
    expect(explained(appendModel, at(append("a"), 1, 2), at(get("b"), 3, 4))).toContain(
      '  the state is then "a"',
    );
  });

  test("an explanation shows the value of a successful swap, but not of a failed one", () => {
    const swapped = [at(write("1"), 1, 2), at(cas("1", "2", true), 3, 4), at(cas("9", "3", false), 5, 6)];
    expect(explained(registerModel, ...swapped, at(read("1"), 7, 8))).toContain("  the state is then 2");
  });

  test("an explanation shows the initial value when no operation can be ordered, and uses singular nouns", () => {
    expect(explained(registerModel, at(read("1"), 1, 2))).toEqual([
      "illegal: x is not linearizable",
      "  longest order found: 0 of 1 completed operation",
      "  the state is then null",
      "  cannot be ordered after that: read -> 1 (line 1): expected null, got 1",
    ]);
    expect(explained(registerModel, at(read("null"), 1, 2))).toEqual([
      "ok: linearizable (1 operation, 1 partition)",
    ]);
  });

  test("an explanation counts indeterminate and completed operations separately", () => {
    const before = [at(write("1"), 1), at(read("1"), 2, 3)];
    expect(explained(registerModel, ...before, at(read("2"), 4, 5))).toContain(
      "  longest order found: 1 of 2 completed operations and 1 with an unknown outcome",
    );
  });

  test("an explanation lists the first undecided partitions, and counts the rest", () => {
    const undecided = Array.from({ length: 22 }, (_, n) => `k${n}`);
    const verdict: Verdict<RegisterCall> = {
      kind: "unknown",
      reason: "the step limit was reached",
      undecided,
      partitions: 30,
    };
    const text = explain(registerModel, verdict, 22, () => "");
    expect(text).toMatch(
      /^unknown: the step limit was reached, undecided: k0, .*, k19 and 2 others \(8 of 30 partitions are ok\)$/,
    );
  });
});

test("a step limit of zero leaves every partition undecided", () => {
  const operations = [at(write("5"), 1, 2), at(read("null"), 3, 4)];
  expect(checkLinearizability(registerModel, operations, { partitionStepsMax: 0 })).toEqual({
    kind: "unknown",
    reason: "the step limit was reached",
    undecided: ["x"],
    partitions: 1,
  });
});

const ROUNDS = 2_000;
const shape = { operations: 9, clients: 3, keys: 1, indeterminate: 0.2, values: 4 };

/** Checks each refutation of a corrupted history against the reference implementation. */
function refutationsMean<Call extends { readonly f: string }>(
  reference: Reference<Call>,
  show: (state: string) => string,
): void {
  let refuted = 0;
  for (let seed = 0; seed < ROUNDS; seed++) {
    const random = seededRandom(seed);
    const operations = confuse(random, generateHistory(reference, random, shape));
    const verdict = checkLinearizability(reference.model, operations);
    if (verdict.kind !== "illegal") continue;
    refuted += 1;
    const { longestPrefix, state, blocked, definitePrefix } = verdict.refutation;
    let held = reference.initial;
    for (const [place, { call, invokedAt }] of longestPrefix.entries()) {
      const after = stateAfter(reference, held, call);
      expect({ seed, place, after }).not.toEqual({ seed, place, after: undefined });
      held = after ?? held;
      // Every operation that completed before this one began must precede it.
      for (const other of operations) {
        const over = other.completedAt !== undefined && other.completedAt < invokedAt;
        if (over) expect(longestPrefix.slice(0, place)).toContain(other);
      }
    }
    expect({ seed, state }).toEqual({ seed, state: show(held) });
    expect(definitePrefix).toBe(longestPrefix.filter(({ completedAt }) => completedAt !== undefined).length);
    expect(blocked?.completedAt).toBeDefined();
    expect(longestPrefix).not.toContain(blocked);
    if (blocked !== undefined) expect(stateAfter(reference, held, blocked.call)).toBeUndefined();
  }
  expect(refuted).toBeGreaterThan(ROUNDS / 50);
}

describe("refutations", () => {
  test("refutations of register histories agree with the reference implementation", () =>
    refutationsMean(registerReference, (state) => state));
  test("refutations of string histories agree with the reference implementation", () =>
    refutationsMean(appendReference, (state) => JSON.stringify(state)));
});

import { describe, expect, test } from "vitest";
import { type AppendCall, appendModel } from "../models/append.ts";
import type { Operation } from "../models/model.ts";
import { type RegisterCall, registerModel } from "../models/register.ts";
import { seededRandom } from "../random/seeded-random.ts";
import { generateHistory } from "../soundness/generated-history.ts";
import { appendReference, registerReference } from "../soundness/references.ts";
import { checkLinearizability } from "./linearizability.ts";

/** Builds an operation from a call and its times. Without a completion time, its outcome is unknown. */
function at<Call>(call: Call, invokedAt: number, completedAt?: number): Operation<Call> {
  return { id: invokedAt, call, invokedAt, completedAt };
}
const read = (value: string, key = "x"): RegisterCall => ({ f: "read", key, value });
const write = (value: string, key = "x"): RegisterCall => ({ f: "write", key, value });
const cas = (from: string, to: string, succeeded: boolean | undefined): RegisterCall => ({
  f: "cas",
  key: "x",
  from,
  to,
  succeeded,
});
const get = (value: string): AppendCall => ({ f: "get", key: "x", value });
const put = (value: string): AppendCall => ({ f: "put", key: "x", value });
const append = (value: string): AppendCall => ({ f: "append", key: "x", value });
const register = (...operations: Operation<RegisterCall>[]) =>
  checkLinearizability(registerModel, operations).kind;
const string = (...operations: Operation<AppendCall>[]) => checkLinearizability(appendModel, operations).kind;

describe("a register", () => {
  test("an empty register history is legal, and a register starts as null", () => {
    expect(register()).toBe("ok");
    expect(register(at(read("null"), 1, 2))).toBe("ok");
  });

  test("reading a value that was never written is illegal", () => {
    expect(register(at(write("1"), 1, 2), at(read("2"), 3, 4))).toBe("illegal");
  });

  test("reading an old value after a newer write completed is illegal", () => {
    expect(register(at(write("1"), 1, 2), at(write("2"), 3, 4), at(read("1"), 5, 6))).toBe("illegal");
  });

  test("reads during a write may return either value, but not the old one after the new", () => {
    const writes = [at(write("1"), 1, 2), at(write("2"), 3, 10)];
    expect(register(...writes, at(read("1"), 4, 5), at(read("2"), 6, 7))).toBe("ok");
    expect(register(...writes, at(read("2"), 4, 5), at(read("1"), 6, 7))).toBe("illegal");
  });

  test("a compare-and-swap that loses an update is illegal", () => {
    const both = [at(write("0"), 1, 2), at(cas("0", "1", true), 3, 6), at(cas("0", "2", true), 4, 5)];
    expect(register(...both)).toBe("illegal");
  });

  test("a compare-and-swap may fail only when its comparison is false", () => {
    expect(register(at(write("0"), 1, 2), at(cas("0", "1", false), 3, 4))).toBe("illegal");
    expect(register(at(write("0"), 1, 2), at(cas("5", "1", false), 3, 4), at(read("0"), 5, 6))).toBe("ok");
    expect(register(at(write("0"), 1, 2), at(cas("5", "1", true), 3, 4))).toBe("illegal");
  });

  test("an indeterminate write may take effect late or never, but only once", () => {
    const before = [at(write("1"), 1, 2), at(write("2"), 3)];
    expect(register(...before, at(read("1"), 4, 5), at(read("1"), 6, 7))).toBe("ok");
    expect(register(...before, at(read("1"), 4, 5), at(read("2"), 6, 7))).toBe("ok");
    expect(register(...before, at(read("2"), 4, 5), at(read("1"), 6, 7))).toBe("illegal");
  });

  test("an indeterminate write must not be visible before its invocation", () => {
    expect(register(at(read("2"), 1, 2), at(write("2"), 3))).toBe("illegal");
  });

  test("an unread indeterminate write may explain a failed comparison", () => {
    const failed = at(cas("1", "3", false), 4, 5);
    const after = [at(write("4"), 6, 7), at(read("4"), 8, 9)];
    expect(register(at(write("1"), 1, 2), at(write("2"), 3), failed, ...after)).toBe("ok");
    expect(register(at(write("1"), 1, 2), failed, at(write("2"), 6), ...after)).toBe("illegal");
  });

  test("an indeterminate compare-and-swap may take effect late", () => {
    const before = [at(cas("1", "2", undefined), 1), at(write("1"), 2, 3), at(read("1"), 4, 5)];
    expect(register(...before, at(read("2"), 6, 7))).toBe("ok");
    expect(register(...before, at(read("2"), 6, 7), at(read("1"), 8, 9))).toBe("illegal");
  });
});

describe("an appendable string", () => {
  test("a string must reflect the order of its appends", () => {
    expect(string(at(append("a"), 1, 2), at(append("b"), 3, 4), at(get("ab"), 5, 6))).toBe("ok");
    expect(string(at(append("a"), 1, 2), at(append("b"), 3, 4), at(get("ba"), 5, 6))).toBe("illegal");
    expect(string(at(append("a"), 1, 4), at(append("b"), 2, 3), at(get("ba"), 5, 6))).toBe("ok");
  });

  test("a lost or duplicated append is illegal", () => {
    expect(string(at(append("a"), 1, 2), at(append("b"), 3, 4), at(get("b"), 5, 6))).toBe("illegal");
    expect(string(at(append("a"), 1, 2), at(get("aa"), 3, 4))).toBe("illegal");
  });

  test("a put replaces all earlier appends", () => {
    expect(string(at(append("a"), 1, 2), at(put("b"), 3, 4), at(get("b"), 5, 6))).toBe("ok");
    expect(string(at(append("a"), 1, 2), at(put("b"), 3, 4), at(get("ab"), 5, 6))).toBe("illegal");
  });

  test("an indeterminate append may appear late or never, but not disappear again", () => {
    const before = [at(append("a"), 1, 2), at(append("b"), 3), at(get("a"), 4, 5)];
    expect(string(...before, at(append("c"), 6, 7), at(get("acb"), 8, 9))).toBe("ok");
    expect(string(...before, at(append("c"), 6, 7), at(get("ac"), 8, 9))).toBe("ok");
    expect(string(...before, at(get("ab"), 6, 7), at(get("a"), 8, 9))).toBe("illegal");
  });

  test("an append may extend an indeterminate put", () => {
    const before = [at(append("a"), 1, 2), at(put("p"), 3), at(append("b"), 4, 5)];
    expect(string(...before, at(get("pb"), 6, 7))).toBe("ok");
    expect(string(...before, at(get("p"), 6, 7), at(get("ab"), 8, 9))).toBe("illegal");
  });
});

/**
 * A register history that needs a long search: many concurrent swaps on few values, and at the end a read of
 * null.
 */
function hardPartition(key: string, swaps: number): Operation<RegisterCall>[] {
  const random = seededRandom(7);
  const operations: Operation<RegisterCall>[] = [at(write("0", key), 1, 2)];
  for (let n = 0; n < swaps; n++) {
    const from = String(random.below(swaps));
    operations.push(at({ f: "write", key, value: from }, 10 + n, 1_000 + n));
    operations.push(
      at({ f: "cas", key, from, to: String(random.below(swaps)), succeeded: undefined }, 100 + n),
    );
  }
  return [...operations, at(read("null", key), 5_000, 5_001)];
}

describe("a check", () => {
  test("finds an illegal partition even if an earlier partition is too hard to decide", () => {
    const easy = [at(write("1", "easy"), 1, 2), at(read("2", "easy"), 3, 4)];
    const verdict = checkLinearizability(registerModel, [...hardPartition("hard", 24), ...easy]);
    expect(verdict).toMatchObject({ kind: "illegal", refutation: { partition: "easy" } });
  });

  test("the verdict is unknown at the step limit, and lists the undecided partitions", () => {
    const easy = [at(write("1", "easy"), 1, 2), at(read("1", "easy"), 3, 4)];
    const verdict = checkLinearizability(registerModel, [...hardPartition("hard", 24), ...easy], {
      partitionStepsMax: 20_000,
    });
    expect(verdict).toEqual({
      kind: "unknown",
      reason: "the step limit was reached",
      undecided: ["hard"],
      partitions: 2,
    });
  });

  test("the verdict is unknown when the check is stopped", () => {
    let asked = 0;
    const verdict = checkLinearizability(registerModel, hardPartition("hard", 24), {
      shouldStop: () => ++asked > 3,
    });
    expect(verdict).toMatchObject({ kind: "unknown", reason: "the time limit was reached" });
  });

  test("the verdict is unknown when the search caches exceed their memory limit", () => {
    const verdict = checkLinearizability(registerModel, hardPartition("hard", 24), { cacheWordsMax: 50_000 });
    expect(verdict).toMatchObject({ kind: "unknown", reason: "the memory limit was reached" });
  });

  test("an illegal verdict reports the longest valid order and the operation that cannot follow it", () => {
    const stale = at(read("1"), 5, 6);
    const verdict = checkLinearizability(registerModel, [at(write("1"), 1, 2), at(write("2"), 3, 4), stale]);
    expect(verdict).toMatchObject({
      kind: "illegal",
      refutation: { partition: "x", definiteOperations: 3, definitePrefix: 2, blocked: stale },
    });
  });
});

describe("large histories", () => {
  const large = { operations: 2_000, clients: 50, keys: 10, indeterminate: 0.02, values: 2_000 };

  test.each([1, 2, 3])("a large register history is ok, and illegal with one stale read: seed %i", (seed) => {
    const operations = generateHistory(registerReference, seededRandom(seed), large);
    expect(checkLinearizability(registerModel, operations).kind).toBe("ok");
    const last = Math.max(...operations.map(({ completedAt }) => completedAt ?? 0));
    const stale = at<RegisterCall>({ f: "read", key: "0", value: "null" }, last + 1, last + 2);
    expect(checkLinearizability(registerModel, [...operations, stale]).kind).toBe("illegal");
  });

  test.each([1, 2, 3])("a large append history is ok, and illegal with one lost append: seed %i", (seed) => {
    const operations = generateHistory(appendReference, seededRandom(seed), large);
    expect(checkLinearizability(appendModel, operations).kind).toBe("ok");
    const last = Math.max(...operations.map(({ completedAt }) => completedAt ?? 0));
    const after = [
      at<AppendCall>({ f: "append", key: "0", value: "lost" }, last + 1, last + 2),
      at<AppendCall>({ f: "get", key: "0", value: "" }, last + 3, last + 4),
    ];
    expect(checkLinearizability(appendModel, [...operations, ...after]).kind).toBe("illegal");
  });
});

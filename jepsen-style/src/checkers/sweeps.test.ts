import { expect, test } from "vitest";
import type { Operation } from "../models/model.ts";
import { type RegisterCall, registerModel } from "../models/register.ts";
import { seededRandom } from "../random/seeded-random.ts";
import { generateHistory } from "../soundness/generated-history.ts";
import { registerReference } from "../soundness/references.ts";
import { checkLinearizability } from "./linearizability.ts";
import { scheduleOf } from "./schedule.ts";
import { Sweep } from "./sweep.ts";
import { Sweeps } from "./sweeps.ts";

const read = (value: string): RegisterCall => ({ f: "read", key: "0", value });
const write = (value: string): RegisterCall => ({ f: "write", key: "0", value });
const cas = (from: string, to: string): RegisterCall => ({
  f: "cas",
  key: "0",
  from,
  to,
  succeeded: undefined,
});

/** Calls that time out, followed by calls that complete one after another. */
function history(unknown: RegisterCall[], known: RegisterCall[], start = 0): Operation<RegisterCall>[] {
  return [...unknown, ...known].map((call, at) => {
    const invokedAt = start + 2 * at;
    return { id: invokedAt, call, invokedAt, completedAt: at < unknown.length ? undefined : invokedAt + 1 };
  });
}

function verdicts(operations: Operation<RegisterCall>[]): string[] {
  const machine = registerModel.compile(operations);
  const narrow = (["drop", "merge"] as const).map((overflow) => {
    const sweep = new Sweep(machine, scheduleOf(operations), { width: 1, overflow });
    while (sweep.status === "open") sweep.step();
    return sweep.status;
  });
  const sweeps = new Sweeps(machine, operations);
  sweeps.advanceTo(Number.POSITIVE_INFINITY);
  return [...narrow, sweeps.status];
}

test("a sweep that dropped the right order does not make the history illegal", () => {
  // The first read must be explained by the swap, since only the write can explain the second.
  const known = [write("0"), read("1"), write("2"), read("1")];
  expect(verdicts(history([write("1"), cas("0", "1")], known))).toEqual(["failed", "passed", "linearizable"]);
});

test("a sweep that used an operation twice does not make the history legal", () => {
  const known = [1, 2, 3].flatMap(() => [write("0"), read("1")]);
  expect(verdicts(history([write("1"), cas("0", "1")], known))).toEqual(["failed", "passed", "illegal"]);
});

test("the longest order uses no operation twice, and ends at the first violation", () => {
  const known = [...[1, 2, 3].flatMap(() => [write("0"), read("1")]), read("never written")];
  const operations = history([write("1"), cas("0", "1")], known);
  const sweeps = new Sweeps(registerModel.compile(operations), operations);
  sweeps.advanceTo(Number.POSITIVE_INFINITY);
  const { order, blocked } = sweeps.longest;
  expect({ order: order.toSorted(), blocked }).toEqual({ order: [0, 1, 2, 3, 4, 5, 6], blocked: 7 });
});

test.each([1, 2, 3])(
  "a history with a hundred timeouts is decided, with and without a lost key: seed %i",
  (seed) => {
    const shape = { operations: 2_000, clients: 5, keys: 1, indeterminate: 0.08, values: 5 };
    const legal = generateHistory(registerReference, seededRandom(seed), shape);
    const lost = history([], [read("null")], 1e6);
    const limit = { partitionStepsMax: 5_000_000 };
    expect(checkLinearizability(registerModel, legal, limit).kind).toBe("ok");
    expect(checkLinearizability(registerModel, [...legal, ...lost], limit)).toMatchObject({
      kind: "illegal",
      refutation: { blocked: lost[0] },
    });
  },
);

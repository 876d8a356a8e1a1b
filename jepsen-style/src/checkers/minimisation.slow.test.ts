import { describe, expect, test } from "vitest";
import type { Operation } from "../models/model.ts";
import { type RegisterCall, registerModel } from "../models/register.ts";
import { type SetCall, setModel } from "../models/set.ts";
import { seededRandom } from "../random/seeded-random.ts";
import { isLinearizableByDefinition } from "../soundness/definition.ts";
import { confuse, generateHistory } from "../soundness/generated-history.ts";
import type { Reference } from "../soundness/reference.ts";
import { appendReference, queueReference, registerReference, setReference } from "../soundness/references.ts";
import { checkLinearizability } from "./linearizability.ts";
import { minimise } from "./minimisation.ts";
import { stuckOrders } from "./stuck-orders.ts";

const HISTORIES = 150;

/** Shrinks illegal histories, and checks that each result is illegal and minimal. */
function shrinksSoundly<Call extends { readonly f: string }>(reference: Reference<Call>): void {
  let shrunk = 0;
  for (let seed = 0; seed < HISTORIES; seed++) {
    const random = seededRandom(seed);
    const shape = { operations: 16, clients: 4, keys: 1, indeterminate: 0.05, values: 16 };
    const operations = confuse(random, generateHistory(reference, random, shape));
    if (checkLinearizability(reference.model, operations).kind !== "illegal") continue;
    shrunk += 1;
    const smallest = minimise(reference.model, operations);
    expect(smallest.length).toBeLessThanOrEqual(operations.length);
    for (const { id, call, invokedAt, completedAt } of smallest) {
      const original = operations.find((one) => one.id === id);
      expect(original).toMatchObject({ call, invokedAt });
      if (completedAt !== undefined) expect(original?.completedAt).toBe(completedAt);
    }
    const definite = smallest.filter(({ completedAt }) => completedAt !== undefined);
    if (smallest.length <= 7) expect(isLinearizableByDefinition(reference, smallest)).toBe(false);
    for (const one of definite) {
      const forgotten = smallest.map((other) => (other === one ? { ...one, completedAt: undefined } : other));
      expect(checkLinearizability(reference.model, forgotten).kind).toBe("ok");
    }
    const orders = stuckOrders(reference.model, smallest);
    expect(orders.length).toBeGreaterThan(0);
    for (const { blocked } of orders) expect(blocked.length).toBeGreaterThan(0);
  }
  expect(shrunk).toBeGreaterThan(HISTORIES / 5);
}

describe("minimisation", () => {
  test("an illegal register history shrinks to a minimal illegal history", () =>
    shrinksSoundly(registerReference));
  test("an illegal string history shrinks to a minimal illegal history", () =>
    shrinksSoundly(appendReference));
  test("an illegal queue history shrinks to a minimal illegal history", () => shrinksSoundly(queueReference));
});

test("a long history shrinks to its stale read and the writes that make it stale", () => {
  const random = seededRandom(4);
  const shape = { operations: 500, clients: 5, keys: 1, indeterminate: 0.01, values: 500 };
  const busy = generateHistory(registerReference, random, shape);
  const at = (call: RegisterCall, invokedAt: number): Operation<RegisterCall> => {
    return { id: 10_000 + invokedAt, call, invokedAt, completedAt: invokedAt + 1 };
  };
  const end = Math.max(...busy.map(({ completedAt }) => completedAt ?? 0)) + 1;
  const anomaly = [
    at({ f: "write", key: "0", value: "a" }, end),
    at({ f: "write", key: "0", value: "b" }, end + 2),
    at({ f: "read", key: "0", value: "a" }, end + 4),
  ];
  const smallest = minimise(registerModel, [...busy, ...anomaly]);
  expect(smallest).toEqual(anomaly);
  expect(stuckOrders(registerModel, smallest)).toEqual([
    { order: anomaly.slice(0, 2), state: "b", blocked: anomaly.slice(2), reasons: ["expected b, got a"] },
  ]);
});

test("a large set's history shrinks to its one lost element", () => {
  const elements = Array.from({ length: 300 }, (_, number) => `${number}`);
  const calls: SetCall[] = [
    ...elements.map((value) => ({ f: "add", key: "s", value }) as const),
    { f: "read", key: "s", elements: elements.filter((element) => element !== "123") },
    { f: "read", key: "s", elements },
  ];
  const operations = calls.map((call, id) => ({
    id,
    call,
    invokedAt: 2 * id,
    completedAt: 2 * id + 1,
  }));
  expect(minimise(setModel, operations).map(({ call }) => call)).toEqual([
    { f: "add", key: "s", value: "123" },
    { f: "read", key: "s", elements: [] },
  ]);
});

test("a lost element among the adds of twenty clients is found and shrunk without a search", () => {
  const shape = { operations: 2_000, clients: 20, keys: 1, indeterminate: 0.05, values: 2_000 };
  const draw: typeof setReference.draw = (random, key, value) =>
    random.chance(0.02) ? { f: "read", key, elements: [] } : { f: "add", key, value };
  const last: SetCall = { f: "read", key: "0", elements: [] };
  const legal = generateHistory({ ...setReference, draw, last }, seededRandom(1), shape);
  const lost = legal.map(({ call, ...one }) => ({
    ...one,
    call:
      call.f === "read" && one.id === shape.operations ? { ...call, elements: call.elements.slice(1) } : call,
  }));
  expect([legal, lost].map((operations) => setModel.decide?.(setModel.prune(operations)))).toEqual([
    true,
    false,
  ]);
  expect(minimise(setModel, lost).length).toBeLessThanOrEqual(4);
});

import { status } from "@grpc/grpc-js";
import { describe, expect, test } from "vitest";
import { seededRandom } from "../random/seeded-random.ts";
import { EtcdError } from "./call-error.ts";
import { Interruptions, interrupted, isInterruption } from "./interruptions.ts";
import type { Limits } from "./limits.ts";
import type { Store } from "./store.ts";

const limits = { timeoutMs: 1_000 };
const unknown = new EtcdError(status.DEADLINE_EXCEEDED, "too late");
const rejected = new EtcdError(status.NOT_FOUND, "no such lease");
const condition = { kind: "text", path: "/a", text: null } as const;
const write = { kind: "put", path: "/a", text: "" } as const;

/** Creates a store in which every call is interrupted. Its transactions return the given results in order. */
function storeWith(...results: (boolean | EtcdError)[]): { store: Store; calls: Limits[] } {
  const calls: Limits[] = [];
  const unused = (): never => {
    throw new Error("not called");
  };
  const txn: Store["txn"] = async (_conditions, _writes, own) => {
    const result = results[calls.push(own) - 1];
    if (typeof result !== "boolean") throw result;
    return result;
  };
  const others = { get: unused, getBelow: unused, put: unused, watch: unused };
  const always = new Interruptions({ ...seededRandom(1), chance: () => true });
  return { store: interrupted({ ...others, grantLease: unused, renewLease: unused, txn }, always), calls };
}

describe("an interrupted transaction", () => {
  test("an interrupted conditional transaction is retried with the full timeout", async () => {
    const { store, calls } = storeWith(unknown, true);
    expect(await store.txn([condition], [write], limits)).toBe(true);
    expect(calls[0]?.timeoutMs).toBeLessThan(limits.timeoutMs);
    expect(calls[1]).toEqual(limits);
  });

  test.each([false, rejected])(
    "an interrupted transaction keeps its unknown outcome when the retry ends with %s",
    async (second) => {
      await expect(storeWith(unknown, second).store.txn([condition], [write], limits)).rejects.toBe(unknown);
    },
  );

  test("an interrupted transaction that was never sent has the outcome of its retry", async () => {
    const unsent = new EtcdError(status.UNAVAILABLE, "no node is connected", false);
    expect(await storeWith(unsent, false).store.txn([condition], [write], limits)).toBe(false);
  });

  test("an interrupted transaction without writes has the outcome of its retry", async () => {
    expect(await storeWith(unknown, false).store.txn([condition], [], limits)).toBe(false);
  });

  test("an interrupted unconditional transaction is not retried, since it could be applied twice", async () => {
    await expect(storeWith(unknown, true).store.txn([], [write], limits)).rejects.toBe(unknown);
  });
});

test("some calls get a short deadline, some are cancelled, and the others are left alone", () => {
  const kindsOf = (interruptions: Interruptions): Set<string> => {
    const drawn = Array.from({ length: 50 }, () => interruptions.draw({ share: 0.5, withinMs: [5] }, limits));
    return new Set(drawn.map((own) => (own === undefined ? "none" : own.signal ? "cancel" : "deadline")));
  };
  expect(kindsOf(new Interruptions(seededRandom(1)))).toEqual(new Set(["none", "cancel", "deadline"]));
  expect(kindsOf(new Interruptions(undefined))).toEqual(new Set(["none"]));
});

test("only an error that an interruption explains counts as one", async () => {
  const isBlamed = (code: status, conditions: (typeof condition)[], ...retry: (boolean | EtcdError)[]) =>
    storeWith(new EtcdError(code, ""), ...retry)
      .store.txn(conditions, [write], limits)
      .catch(isInterruption);
  expect(await isBlamed(status.CANCELLED, [])).toBe(true);
  expect(await isBlamed(status.DEADLINE_EXCEEDED, [condition], false)).toBe(true);
  expect(await isBlamed(status.DEADLINE_EXCEEDED, [condition], rejected)).toBe(false);
  expect(await isBlamed(status.RESOURCE_EXHAUSTED, [])).toBe(false);
});

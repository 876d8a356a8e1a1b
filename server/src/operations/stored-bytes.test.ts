import { beforeAll, expect, it, vi } from "vitest";
import { decodeBatch, encodeBatch } from "../codec/command-codec.ts";
import { withCurrentRules } from "../codec/command-format.ts";
import { sessionless } from "../node/requests/proposals.ts";
import { finish, omitsValues, type Relation, type Result, type Txn } from "../state-machine/index.ts";
import { compareValue, del, put, range, TestMachine, txn } from "../state-machine/machine.test-support.ts";
import { evaluateTxn } from "./reads/txn-read.ts";
import { readUnpagedInSteps } from "./reads/unpaged-read.ts";

const MIB = 2 ** 20;
const keys = Array.from({ length: 65 }, (_, key) => `/k/${key}`);
const t = new TestMachine({}, { inlineValueBytesMax: 1_024, changeLogBytesMax: 0 });

beforeAll(() => {
  const value = new Uint8Array(MIB);
  for (const key of keys) t.run(put(key, value));
  t.flush();
});

const compares = (count: number, relation: Relation) =>
  Array.from({ length: count }, () => compareValue("/k/", relation, "x", "/k0"));

/** Applies a transaction as a new entry, or as one that an old release has logged. */
function replicated(body: Txn, isOld = false): Result | undefined {
  const command = isOld ? sessionless(body) : withCurrentRules(sessionless(body));
  const { commands } = decodeBatch(encodeBatch({ origin: 1n, batchId: 1, commands: [command] }));
  const [result] = commands.map((each) => t.command(each));
  t.flush();
  return result;
}

const ways = [
  ["in the log", (body: Txn) => replicated(body)],
  ["as a read", (body: Txn) => finish(evaluateTxn(() => t.machine, body, true))],
] as const;

it.each(ways)("a compare %s decides equality by length, without loading a value", (_, run) => {
  const load = vi.spyOn(t.disk, "change");
  expect(run(txn(compares(128, "notEqual"), []))).toMatchObject({ succeeded: true });
  expect(run(txn(compares(1, "equal"), []))).toMatchObject({ succeeded: false });
  expect(load.mock.calls.length).toBe(0);
});

it.each(ways)("value compares executed %s read at most 256 MiB", (_, run) => {
  expect(run(txn(compares(3, "less"), []))).toMatchObject({ succeeded: true });
  const load = vi.spyOn(t.disk, "change");
  expect(run(txn([], [txn(compares(100, "less"), [])]))).toMatchObject({ code: "TOO_LARGE" });
  expect(load.mock.calls.length).toBe(256);
});

it("a transaction whose ignoreValue puts reuse more than 64 MiB is rejected, and changes nothing", () => {
  const puts = keys.map((key) => put(key, "", { ignoreValue: true }));
  const { hash } = t.machine;
  expect(replicated(txn([], puts))).toMatchObject({ code: "TOO_LARGE" });
  expect(t.machine.hash).toBe(hash);
  expect(replicated(txn([], puts.slice(1), puts))).toMatchObject({ succeeded: true });
});

it("limits on reading stored values are not enforced until every member supports them", () => {
  expect(replicated(txn(compares(5, "less"), []), true)).toMatchObject({ succeeded: true });
});

it("a node that did not receive the request loads result values only if a session retains them", () => {
  const command = sessionless(txn([], [range("/k/1")]));
  const commands = [command, { ...command, sessionId: t.session(), sequence: 1 }];
  const { results } = t.machine.begin(t.machine.appliedIndex + 1, 1, commands, undefined, false).finish();
  expect(results.map(omitsValues)).toEqual([true, false]);
  expect(t.machine.deltaBytes).toBeGreaterThan(MIB);
});

it.each([
  [put("/k/1"), 0, 0],
  [put("/k/1", "", { ignoreValue: true, returnPrevious: true }), 1, 1],
  [del("/k", { subtree: true, returnPrevious: true }), 0, 65],
  [txn(compares(20, "less"), [range("/k/", { end: "/k0", limit: 3 })]), 20 * 65, 3],
  [txn(compares(20, "equal"), [range("/k/", { end: "/k0", keysOnly: true })]), 0, 0],
])("the cost of request %# includes its stored values", (body, used, returned) => {
  expect(t.machine.storedCostOf(body)).toMatchObject({
    usedBytes: used * MIB,
    returnedBytes: returned * MIB,
  });
});

it("a range that is too large is rejected after loading only its first values", () => {
  const read = (limit: number) =>
    finish(readUnpagedInSteps(() => t.machine, range("/k/", { end: "/k0", limit }), 64 * MIB));
  const load = vi.spyOn(t.disk, "change");
  expect(read(0)).toMatchObject({ code: "TOO_LARGE" });
  expect(load.mock.calls.length).toBeLessThan(8);
  expect(read(63).kind).toBe("range");
});

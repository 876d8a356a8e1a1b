import { afterEach, beforeEach, expect, it } from "vitest";
import { scriptedCluster } from "../../../test-support/scripted-cluster.ts";
import type { ScriptedNode } from "../../../test-support/scripted-node.ts";
import { steadyClock } from "../../../test-support/steady-clock.ts";
import { connect } from "../../client/connect.ts";
import type { Quorate } from "../../client/quorate.ts";

steadyClock();

const { startNode } = scriptedCluster();

let node: ScriptedNode;
let client: Quorate;

beforeEach(async () => {
  node = await startNode();
  client = await connect(node.endpoint, { requestTimeoutMs: 1_000 });
});

afterEach(async () => {
  await client.close();
});

const transactions = (): number => node.operations.filter(({ operation }) => operation.case === "txn").length;

it("allocates unique IDs across clients, with one reservation per block", async () => {
  const allocators = [client.ids("/ids", { block: 10 }), client.ids("/ids", { block: 5 })];
  const given = await Promise.all(Array.from({ length: 40 }, (_, n) => allocators[n % 2]?.next()));
  expect(new Set(given).size).toBe(40);
  expect(Math.min(...given.map(Number))).toBe(1);
  expect(transactions()).toBeLessThan(12);
});

it("skips an ID block whose reservation has an unknown outcome", async () => {
  const ids = client.ids("/ids", { block: 10 });
  node.onOperation = ({ operation }) =>
    operation.case === "txn" ? { kind: "apply-silently" } : { kind: "serve" };
  await expect(ids.next()).rejects.toMatchObject({ code: "DEADLINE_EXCEEDED", outcome: "did-not-happen" });
  node.onOperation = () => ({ kind: "serve" });
  expect(await ids.next()).toBe(11);
});

it("rejects a non-numeric ID key, and fails when the IDs are exhausted", async () => {
  await client.put("/ids", "abc");
  await expect(client.ids("/ids").next()).rejects.toMatchObject({
    code: "INVALID_ARGUMENT",
    message: 'ids /ids: the key holds "abc", which is not a number',
  });
  await client.put("/ids", String(Number.MAX_SAFE_INTEGER));
  await expect(client.ids("/ids").next()).rejects.toMatchObject({ code: "TOO_LARGE" });
});

it("does not go back with its key, but goes on from a higher number there", async () => {
  const nextId = () => client.ids("/ids", { block: 10 }).next();
  await nextId();
  await client.put("/ids", "1");
  expect(await nextId()).toBe(11);
  await client.delete("/ids");
  expect(await nextId()).toBe(21);
  await client.put("/ids", "500");
  expect(await nextId()).toBe(500);
  await client.delete("/ids", { recursive: true });
  expect(await nextId()).toBe(1);
});

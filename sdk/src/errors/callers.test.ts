import { expect, it } from "vitest";
import { ErrorCode } from "#proto";
import { eventually } from "../../../test/eventually.ts";
import { scriptedCluster } from "../../test-support/scripted-cluster.ts";
import { connect } from "../client/connect.ts";

const { startNode, open } = scriptedCluster();

/** The frames of an error's stack that belong to this file. */
async function toldOf(call: () => Promise<unknown>): Promise<string[]> {
  const error = await call().then(
    () => new Error("it did not fail"),
    (thrown: unknown) => thrown,
  );
  const lines = error instanceof Error ? (error.stack?.split("\n") ?? []) : [];
  return lines
    .filter((line) => line.includes("callers.test.ts"))
    .map((line) => /at (?:async )?(\w+)/.exec(line)?.[1] ?? "");
}

it("an error's stack shows the failed call, regardless of when the error was created", async () => {
  const node = await startNode();
  const client = await open(node, { requestTimeoutMs: 100 });
  async function orders(): Promise<void> {
    await client.put("/a", "1", { fence: { key: "/l", token: 3 } });
  }
  async function settings(): Promise<void> {
    await client.get("/a");
  }
  async function locking(): Promise<void> {
    await client.lock("/l", { timeoutMs: 50 });
  }
  async function people(): Promise<void> {
    await client.auth.listUsers();
  }
  node.onOperation = () => ({ kind: "answer", code: ErrorCode.FENCED });
  expect((await toldOf(orders))[0]).toEqual("orders");
  node.onOperation = () => ({ kind: "ignore" });
  async function opening(): Promise<void> {
    await connect("127.0.0.1:1", { connectTimeoutMs: 50 });
  }
  for (const call of [settings, locking, opening]) expect((await toldOf(call))[0]).toBe(call.name);
  expect((await toldOf(people))[0]).toBe("people");
});

it("an error that arises deep inside a call still shows the call", async () => {
  const node = await startNode();
  const [client, sessionless] = [await open(node), await open(node, { session: false })];
  async function leasing() {
    await client.lease(5_000, { signal: AbortSignal.abort() });
  }
  async function locking() {
    await sessionless.runWhileLocked("/l", () => undefined);
  }
  async function leading() {
    await sessionless.runWhileLeading("/e", "me", () => undefined);
  }
  for (const call of [leasing, locking, leading]) expect(await toldOf(call)).toContain(call.name);
});

it("a call that fails inside the work of runWhileLocked keeps its own place", async () => {
  const node = await startNode();
  const client = await open(node);
  async function people() {
    await client.auth.listUsers();
  }
  expect(await toldOf(async () => await client.runWhileLocked("/l", people))).toContain("people");
});

it("an error shared by several calls shows none of them in its stack", async () => {
  const node = await startNode();
  const client = await open(node);
  node.onOperation = () => ({ kind: "ignore" });
  async function first(): Promise<void> {
    await client.get("/a");
  }
  async function second(): Promise<void> {
    await client.get("/b");
  }
  async function third(): Promise<void> {
    await client.get("/c");
  }
  const calls = [first, second, third];
  const all = Promise.all(calls.map(toldOf));
  await eventually(() => node.operations.length >= calls.length);
  await client.close();
  const told = (await all).flat();
  for (const { name } of calls) expect(told).not.toContain(name);
});

import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { ErrorCode } from "#proto";
import { expectWarnings } from "../../../test/warnings.ts";
import { scriptedCluster } from "../../test-support/scripted-cluster.ts";
import type { ScriptedNode } from "../../test-support/scripted-node.ts";
import { standStill } from "../../test-support/standstill.ts";
import { steadyClock } from "../../test-support/steady-clock.ts";
import { connect } from "./connect.ts";
import type { Quorate } from "./quorate.ts";

steadyClock();

const { startNode } = scriptedCluster();

// These tests pause the application's process for longer than its call timeouts.

let node: ScriptedNode;

beforeEach(async () => {
  node = await startNode();
});
afterEach(() => {
  vi.restoreAllMocks();
});

/** Pauses the process after the server has responded, but before the client reads the response. */
function standStillOnceAnswered(kind: string): void {
  node.onOperation = ({ operation }) => {
    if (operation.case === kind) setImmediate(() => standStill(400));
    return { kind: "serve" };
  };
}

it.each([true, false])(
  "delivers a response that arrived during a process pause instead of timing out (session: %s)",
  async (session) => {
    const client = await connect(node.endpoint, { session });
    await client.put("/warm", "1");
    standStillOnceAnswered("put");
    expect((await client.put("/a", "1", { timeoutMs: 100 })).revision).toBeGreaterThan(0);
    await client.close();
  },
);

it("connects even if the process pauses before the first dial", async () => {
  const connecting = connect(node.endpoint, { connectTimeoutMs: 200 });
  standStill(600);
  await (await connecting).close();
});

it("a request without a response still times out after a process pause", async () => {
  const client = await connect(node.endpoint);
  node.onOperation = ({ operation }) => ({ kind: operation.case === "get" ? "ignore" : "serve" });
  const reading = client.get("/a", { timeoutMs: 100 });
  standStill(300);
  await expect(reading).rejects.toMatchObject({
    code: "DEADLINE_EXCEEDED",
    message: "get: gave up after 100 ms",
  });
  await client.close();
});

describe("after a process pause longer than the session's TTL", () => {
  /** Simulates a pause by advancing the process's clock by `ms`. */
  const standStillFor = (ms: number): void => {
    const real = performance.now.bind(performance);
    vi.spyOn(performance, "now").mockImplementation(() => real() + ms);
  };

  it.each<[string, (client: Quorate) => Promise<unknown>]>([
    ["put", (client) => client.put("/a", "1")],
    ["get", (client) => client.get("/a")],
    ["transact", (client) => client.transact((tx) => tx.put("/a", "1"))],
    ["lock", (client) => client.lock("/l")],
    ["tryLock", (client) => client.tryLock("/l")],
    ["runWhileLocked", (client) => client.runWhileLocked("/l", () => 1)],
    ["send", (client) => client.queue("/q").send("a")],
    ["lease", (client) => client.lease(5_000)],
  ])("%s succeeds on a new session as the first call after a long pause", async (_, call) => {
    expectWarnings("QUORATE_SESSION_EXPIRED");
    const client = await connect(node.endpoint);
    const { sessionId } = client;
    await node.store.endLease(sessionId);
    standStillFor(11_000);
    await call(client);
    expect(client.sessionId).not.toBe(sessionId);
    await client.close();
  });

  it("calls continue on the same session after a pause if it has not expired", async () => {
    const client = await connect(node.endpoint);
    const { sessionId } = client;
    standStillFor(11_000);
    await client.put("/a", "1");
    expect(client.sessionId).toBe(sessionId);
    await client.close();
  });

  it("calls time out with the reason while no node can confirm the session", async () => {
    const client = await connect(node.endpoint);
    node.onOperation = ({ operation }) =>
      operation.case === "keepAlive" ? { kind: "answer", code: ErrorCode.NO_QUORUM } : { kind: "serve" };
    node.welcomeAfter = new Promise(() => undefined);
    standStillFor(11_000);
    await expect(client.put("/undone", "1", { timeoutMs: 200 })).rejects.toMatchObject({ code: "NO_QUORUM" });
    expect(node.store.entries.has("/undone")).toBe(false);
    const closes = expect(client.put("/undone", "1")).rejects.toMatchObject({ code: "CLOSED" });
    await client.close();
    await closes;
  });
});

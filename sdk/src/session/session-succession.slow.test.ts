import type { StandardSchemaV1 } from "@standard-schema/spec";
import { describe, expect, it } from "vitest";
import { ErrorCode, type Operation } from "#proto";
import { eventually } from "../../../test/eventually.ts";
import { expectWarnings } from "../../../test/warnings.ts";
import { scriptedCluster } from "../../test-support/scripted-cluster.ts";
import type { ScriptedNode } from "../../test-support/scripted-node.ts";
import { steadyClock } from "../../test-support/steady-clock.ts";
import type { Quorate } from "../client/quorate.ts";
import { OutcomeUnknown } from "../errors/quorate-error.ts";
import type { StateChange } from "../options/options.ts";

steadyClock();

const { startNode, open } = scriptedCluster();
const reopening = (node: ScriptedNode): Promise<Quorate> => open(node);

/** Expires the client's session on the server, and waits until the client notices. */
async function expire(node: ScriptedNode, client: Quorate): Promise<void> {
  const { sessionSignal } = client;
  await node.store.endLease(client.sessionId);
  node.breakSessions();
  await eventually(() => sessionSignal.aborted);
}

/** A schema that accepts any value. */
const anything: StandardSchemaV1 = {
  "~standard": { version: 1, vendor: "test", validate: (value) => ({ value }) },
};

const isPut = ({ operation }: Operation): boolean => operation.case === "put";

it("a session survives a brief period without a valid token", async () => {
  const node = await startNode();
  const client = await open(node);
  const { sessionId } = client;
  const registration = await client.register("/services/a", "a:80");
  node.refuseHello = ErrorCode.UNAUTHENTICATED;
  node.breakSessions();
  // The second attempt to resume shows that the client has received the refusal of the first.
  await eventually(
    () => node.requests.filter(({ hello }) => hello?.sessionId === BigInt(sessionId)).length >= 2,
  );
  expect(client.state).toBe("suspended");
  await expect(client.put("/a", "1", { timeoutMs: 100 })).rejects.toMatchObject({ code: "UNAUTHENTICATED" });
  node.refuseHello = undefined;
  await client.put("/a", "1");
  expect([client.sessionId, registration.signal.aborted]).toEqual([sessionId, false]);
});

describe("a client that opens its session again", () => {
  it("writes that waited for a new session are applied before writes that onStateChange makes on `connected`", async () => {
    const node = await startNode();
    const writes: Promise<unknown>[] = [];
    const client: Quorate = await open(node, {
      onStateChange: (change) => {
        if (change === "expired" || writes.length === 1) writes.push(client.put("/a", change));
      },
    });
    await expire(node, client);
    await eventually(() => writes.length === 2);
    await Promise.all(writes);
    expect((await client.get("/a"))?.text()).toBe("connected");
  });

  it("opens a new session after expiry, and reports the state changes", async () => {
    const node = await startNode();
    const told: [StateChange, number][] = [];
    let client: Quorate | undefined;
    client = await open(node, {
      onStateChange: (change) => told.push([change, client?.sessionId ?? 0]),
    });
    const { sessionId } = client;
    await expire(node, client);
    await client.put("/a", "1", { lease: "session" });
    expect(client.sessionId).not.toBe(sessionId);
    expect(node.store.entries.get("/a")?.lease).toBe(client.sessionId);
    expect(client.sessionSignal.aborted).toBe(false);
    expect(told).toEqual([
      ["connected", 0],
      ["suspended", sessionId],
      ["expired", sessionId],
      ["connected", client.sessionId],
    ]);
  });

  it("calls wait for the new session, up to their own timeouts", async () => {
    const node = await startNode();
    let early: Promise<unknown> | undefined;
    const client = await open(node, {
      connectTimeoutMs: 50,
      onStateChange: (change) => {
        if (change !== "expired") return;
        node.refuseHello = ErrorCode.NO_QUORUM;
        early = client.put("/early", "1");
      },
    });
    await expire(node, client);
    await expect(client.get("/a", { timeoutMs: 100 })).rejects.toMatchObject({ code: "NO_QUORUM" });
    await expect(client.get("/a", { signal: AbortSignal.abort() })).rejects.toMatchObject({
      code: "CANCELLED",
    });
    expect(await client.get("/a", { consistency: "serializable" })).toBeUndefined();
    expect(node.store.applied).toEqual([]);
    node.refuseHello = undefined;
    await early;
    expect(node.store.applied).toEqual(["/early"]);
  });

  it("a mutation in flight at session expiry has an unknown outcome and is not resent", async () => {
    expectWarnings("QUORATE_SESSION_EXPIRED");
    const node = await startNode();
    const client = await reopening(node);
    node.onOperation = (operation) => (isPut(operation) ? { kind: "ignore" } : { kind: "serve" });
    const put = client.put("/a", "1").catch((error: unknown) => error);
    await eventually(() => node.operations.some(isPut));
    await expire(node, client);
    const unknown = await put;
    node.onOperation = () => ({ kind: "serve" });
    if (!(unknown instanceof OutcomeUnknown) || unknown.mutation === undefined) throw unknown;
    await client.put("/b", "1");
    expect(unknown.mutation.sessionId).not.toBe(client.sessionId);
    expect(await client.outcome(unknown.mutation)).toEqual({ kind: "forgotten" });
    expect(node.store.applied).toEqual(["/b"]);
  });

  it("locks do not carry over to a new session, but independent leases survive", async () => {
    expectWarnings("QUORATE_SESSION_EXPIRED");
    const node = await startNode();
    const client = await reopening(node);
    const lock = await client.lock("/l");
    const lease = await client.lease(60_000);
    const waits = client.campaign("/l", "waiting").catch((error: unknown) => error);
    await eventually(() => node.store.entries.size === 2);
    await expire(node, client);
    expect(await waits).toMatchObject({ code: "SESSION_EXPIRED" });
    const again = await client.lock("/l");
    expect(lock.signal.aborted).toBe(true);
    expect(lease.signal.aborted).toBe(false);
    expect(again.token).toBeGreaterThan(lock.token);
    await expect(client.put("/a", "1", { fence: lock })).rejects.toMatchObject({ code: "FENCED" });
    await lock.release();
    expect(again.signal.aborted).toBe(false);
    expect([...node.store.entries.keys()]).toEqual([again.path]);
  });

  it("watches continue without a gap across sessions", async () => {
    expectWarnings("QUORATE_SESSION_EXPIRED");
    const node = await startNode();
    const client = await reopening(node);
    const watch = client.watch("/a");
    const values: (string | undefined)[] = [];
    const watched = (async () => {
      for await (const { entry } of watch) if (values.push(entry?.text()) === 3) return;
    })();
    await eventually(() => node.watches.creates.length === 1);
    await client.put("/a", "1");
    await expire(node, client);
    await client.put("/a", "2");
    await client.put("/a", "3");
    await watched;
    expect(values).toEqual(["1", "2", "3"]);
  });

  it("until() and observe() survive a session expiry during their read", async () => {
    expectWarnings("QUORATE_SESSION_EXPIRED");
    const node = await startNode();
    const client = await reopening(node);
    await client.put("/a", "1");
    node.onOperation = ({ operation }) =>
      operation.case === "get" || operation.case === "list" ? { kind: "ignore" } : { kind: "serve" };
    const asked = (): number =>
      node.operations.filter(({ operation }) => ["get", "list"].includes(operation.case ?? "")).length;
    const waits = client.until("/a", (entry) => entry?.text() === "1");
    const leaders = client.observe("/e");
    const leader = leaders.next();
    await eventually(() => asked() === 2);
    await expire(node, client);
    node.onOperation = () => ({ kind: "serve" });
    expect((await waits)?.text()).toBe("1");
    expect(await leader).toEqual({ done: false, value: undefined });
    await leaders.return();
  });

  it("close() ends a session that is still being opened", async () => {
    expectWarnings("QUORATE_SESSION_EXPIRED");
    const node = await startNode();
    const client = await reopening(node);
    let welcome = (): void => undefined;
    node.welcomeAfter = new Promise((resolve) => {
      welcome = resolve;
    });
    const first = BigInt(client.sessionId);
    await expire(node, client);
    await eventually(() => node.store.sessions.size === 1 && !node.store.sessions.has(first));
    const waits = client.get("/a").catch((error: unknown) => error);
    const closed = client.close();
    welcome();
    await closed;
    expect(await waits).toMatchObject({ code: "CLOSED" });
    await expect(client.get("/a")).rejects.toMatchObject({ code: "CLOSED" });
    await eventually(() => node.store.sessions.size === 0);
    expect(client.state).toBe("closed");
  });

  it("does not open a new session under another history ID", async () => {
    expectWarnings("QUORATE_SESSION_EXPIRED");
    const node = await startNode();
    node.historyId = "0123456789abcdef";
    const client = await reopening(node);
    await client.get("/a");
    await node.store.endLease(client.sessionId);
    node.historyId = "fedcba9876543210";
    node.breakSessions();
    await eventually(() => client.state === "expired");
    await expect(client.get("/a")).rejects.toMatchObject({ code: "HISTORY_CHANGED" });
    expect(node.store.sessions.size).toBe(0);
  });

  it("long-lived objects created earlier keep working on the new session", async () => {
    expectWarnings("QUORATE_SESSION_EXPIRED");
    const node = await startNode();
    const [ids, queue, config] = [await open(node), await open(node), await open(node)];
    const numbers = ids.ids("/ids", { block: 1 });
    expect(await numbers.next()).toBe(1);
    const mail = queue.queue("/mail");
    const shop = await config.config("/shop", { name: anything });
    for (const client of [ids, queue, config]) await expire(node, client);
    expect(await numbers.next()).toBe(2);
    await mail.send("to Ann");
    await shop.publish({ name: "Ann's" });
    expect(shop.documents.name).toBe("Ann's");
  });

  it("the client stays expired with reopenSession: false", async () => {
    const node = await startNode();
    const client = await open(node, { reopenSession: false });
    await expire(node, client);
    await eventually(() => client.state === "expired");
    await expect(client.get("/a")).rejects.toMatchObject({ code: "SESSION_EXPIRED" });
    expect(node.store.sessions.size).toBe(0);
  });
});

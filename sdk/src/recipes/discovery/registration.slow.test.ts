import { describe, expect, it } from "vitest";
import { ErrorCode, type Operation } from "#proto";
import { eventually } from "../../../../test/eventually.ts";
import { expectWarnings } from "../../../../test/warnings.ts";
import { scriptedCluster } from "../../../test-support/scripted-cluster.ts";
import type { ScriptedNode } from "../../../test-support/scripted-node.ts";
import { steadyClock } from "../../../test-support/steady-clock.ts";
import type { Quorate } from "../../client/quorate.ts";
import type { InstanceDetails } from "./instance.ts";
import type { Registration } from "./registration.ts";

steadyClock();

const service = "/services/orders";
const { startNode, open } = scriptedCluster();

function details(node: ScriptedNode, path = `${service}/1`): InstanceDetails | undefined {
  const entry = node.store.entries.get(path);
  return entry === undefined ? undefined : JSON.parse(entry.text);
}

const registered = (node: ScriptedNode): string[] => [...node.store.entries.keys()];
const isPut = ({ operation }: Operation): boolean => operation.case === "put" || operation.case === "txn";

async function expire(node: ScriptedNode, client: Quorate): Promise<void> {
  await node.store.endLease(client.sessionId);
  node.breakSessions();
}

describe("a registration", () => {
  it("an instance exists from register() to leave(), and publishes its updates", async () => {
    const node = await startNode();
    const client = await open(node);
    const registration = await client.register(service, "10.0.0.7:80", { metadata: { zone: "a" } });
    const { path, id } = registration;
    expect(path).toBe(`${service}/${id}`);
    expect(details(node, path)).toEqual({
      address: "10.0.0.7:80",
      metadata: { zone: "a" },
      weight: 1,
      load: 0,
      status: "up",
    });
    await registration.update({ load: 5 });
    expect(details(node, path)).toMatchObject({ metadata: { zone: "a" }, load: 5 });
    await registration.leave();
    await registration.leave();
    expect(registered(node)).toEqual([]);
    expect(registration.signal.aborted).toBe(true);
    await expect(registration.update({ load: 6 })).rejects.toMatchObject({ code: "CLOSED" });
  });

  it("a registration takes over its own key from a previous session that still exists", async () => {
    expectWarnings("QUORATE_SESSION_EXPIRED");
    const node = await startNode();
    const client = await open(node);
    await using registration = await client.register(service, "a:80", { id: "1" });
    const previous = client.sessionId;
    // The session ends for the client, but not on the server.
    node.refuseHello = ErrorCode.SESSION_EXPIRED;
    node.breakSessions();
    await eventually(() => client.state === "expired");
    node.refuseHello = undefined;
    await eventually(() => node.store.entries.get(registration.path)?.lease !== previous);
    expect(node.store.entries.get(registration.path)?.lease).toBe(client.sessionId);
    expect(node.store.sessions).toContain(previous);
    expect(registration.signal.aborted).toBe(false);
  });

  it("a registration recreates its deleted key after a temporary loss of watch permission", async () => {
    const node = await startNode();
    const client = await open(node);
    await using registration = await client.register(service, "a:80", { id: "1" });
    await eventually(() => node.watches.count === 1);
    node.watches.refusal = ErrorCode.PERMISSION_DENIED;
    node.watches.end(ErrorCode.PERMISSION_DENIED);
    await eventually(() => node.watches.creates.length > 2);
    node.watches.refusal = undefined;
    await client.delete(registration.path);
    await eventually(() => registered(node).length === 1);
  });

  it("a registration is restored with its latest details after its session expires", async () => {
    expectWarnings("QUORATE_SESSION_EXPIRED");
    const node = await startNode();
    const client = await open(node);
    await using registration = await client.register(service, "a:80", { id: "1" });
    for (const load of [1, 2]) {
      await registration.update({ load });
      await expire(node, client);
      expect(registered(node)).toEqual([]);
      await eventually(() => registered(node).length === 1);
      expect(details(node)).toMatchObject({ address: "a:80", load });
      expect(node.store.entries.get(registration.path)?.lease).toBe(client.sessionId);
    }
    expect(registration.signal.aborted).toBe(false);
  });

  it("a registration recreates its deleted key even if the delete was compacted", async () => {
    const node = await startNode();
    await using registration = await (await open(node)).register(service, "a:80");
    const { path } = registration;
    for (const forgotten of [false, true]) {
      // The recreated key gets a new watch.
      await eventually(() => node.watches.count === 1 && node.watches.creates.length === (forgotten ? 2 : 1));
      if (forgotten) node.watches.end(ErrorCode.COMPACTED);
      await node.store.delete(path);
      await eventually(() => registered(node).length === 1);
    }
  });

  it("a newer registration by the same client replaces even a pending one, and stops its health checks", async () => {
    const node = await startNode();
    const client = await open(node);
    const checks: [number, number] = [0, 0];
    const register = (n: 0 | 1): Promise<Registration> => {
      const check = (): void => {
        checks[n] += 1;
      };
      return client.register(service, "a:80", { id: "1", check, checkIntervalMs: 5 });
    };
    const first = register(0);
    let answer = (): void => undefined;
    node.answersAfter = new Promise((resolve) => {
      answer = resolve;
    });
    await eventually(() => registered(node).length === 1);
    const next = register(1);
    await eventually(() => checks[1] === 1);
    answer();
    expect((await first).signal.aborted).toBe(true);
    await using _next = await next;
    const [checked] = checks;
    await eventually(() => checks[1] >= 5);
    expect(checks[0]).toBe(checked);
  });

  it("a registration recreates its key if the delete event arrives before the put's response", async () => {
    const node = await startNode();
    const client = await open(node);
    await using registration = await client.register(service, "a:80", { id: "1" });
    let answer = (): void => undefined;
    const answered = new Promise<void>((resolve) => {
      answer = resolve;
    });
    node.answersAfter = answered;
    const updated = registration.update({ load: 1 });
    await eventually(() => details(node)?.load === 1);
    await node.store.delete(registration.path);
    await new Promise((resolve) => setTimeout(resolve, 50));
    node.answersAfter = undefined;
    answer();
    await updated;
    await eventually(() => details(node)?.load === 1);
  });

  it("a registration ends and is notified when another client registers its ID", async () => {
    expectWarnings("QUORATE_SESSION_EXPIRED");
    const node = await startNode();
    const [before, after] = [await open(node), await open(node)];
    const replaced = await before.register(service, "old:80", { id: "1" });
    await using registration = await after.register(service, "new:80", { id: "1" });
    await eventually(() => replaced.signal.aborted);
    expect(replaced.signal.reason).toMatchObject({ code: "FENCED" });
    await replaced.leave();
    await expire(node, before);
    await before.get("/a").catch(() => undefined);
    expect(details(node)?.address).toBe("new:80");
    expect(registration.signal.aborted).toBe(false);
  });

  it("a registration replaced by the same client does not delete its successor's key", async () => {
    const node = await startNode();
    const client = await open(node);
    const replaced = await client.register(service, "old:80", { id: "1" });
    await using registration = await client.register(service, "new:80", { id: "1" });
    expect(replaced.signal.reason).toMatchObject({ code: "FENCED" });
    await expect(replaced.update({ load: 3 })).rejects.toMatchObject({ code: "FENCED" });
    await replaced.leave();
    expect(details(node)?.address).toBe("new:80");
    await registration.update({ load: 4 });
    expect(details(node)).toMatchObject({ address: "new:80", load: 4 });
  });

  it("a replaced registration does not reclaim its ID after its session expires", async () => {
    expectWarnings("QUORATE_SESSION_EXPIRED");
    const node = await startNode();
    const [before, after] = [await open(node), await open(node)];
    const replaced = await before.register(service, "old:80", { id: "1" });
    node.refuseHello = ErrorCode.NO_QUORUM;
    await expire(node, before);
    await node.store.put(`${service}/1`, '{"address":"new:80"}', { lease: after.sessionId });
    node.refuseHello = undefined;
    await eventually(() => replaced.signal.aborted);
    expect(details(node)?.address).toBe("new:80");
  });

  it("a registration cancelled during its put leaves no key behind", async () => {
    const node = await startNode();
    const client = await open(node);
    const held: Operation[] = [];
    node.onOperation = (operation) => {
      if (!isPut(operation)) return { kind: "serve" };
      held.push(operation);
      return { kind: "ignore" };
    };
    await expect(client.register(service, "a:80", { timeoutMs: 50 })).rejects.toMatchObject({
      code: "DEADLINE_EXCEEDED",
    });
    const stop = new AbortController();
    const aborted = client.register(service, "b:80", { signal: stop.signal });
    await eventually(() => held.filter(({ operation }) => operation.case === "put").length === 2);
    stop.abort();
    await expect(aborted).rejects.toMatchObject({ code: "CANCELLED" });
    // Let the node serve the puts when the client resends them.
    node.onOperation = () => ({ kind: "serve" });
    await node.deliverLate(held);
    expect(registered(node)).toHaveLength(2);
    node.breakSessions();
    await eventually(() => registered(node).length === 0);
    await client.put("/after", "1");
    expect(registered(node)).toEqual(["/after"]);
  });

  it("register() with an aborted signal writes nothing, and keeps the previous registration", async () => {
    const node = await startNode();
    const [before, after] = [await open(node), await open(node)];
    const registration = await before.register(service, "a:80", { id: "1" });
    const options = { id: "1", signal: AbortSignal.abort() };
    await expect(after.register(service, "b:80", options)).rejects.toMatchObject({ code: "CANCELLED" });
    await after.put("/after", "1");
    expect([node.store.revision, registration.signal.aborted]).toEqual([2, false]);
  });

  it("closing the client ends a registration, even while a new session is being opened", async () => {
    expectWarnings("QUORATE_SESSION_EXPIRED");
    const node = await startNode();
    const [first, second] = [await open(node), await open(node)];
    const one = await first.register(service, "a:80");
    const two = await second.register(service, "b:80");
    await first.close();
    await eventually(() => one.signal.aborted);
    expect(one.signal.reason).toMatchObject({ code: "CLOSED" });
    await node.store.endLease(second.sessionId);
    node.breakSessions();
    await second.close();
    await eventually(() => two.signal.aborted);
    await eventually(() => node.store.sessions.size === 0);
    expect(registered(node)).toEqual([]);
    await two.leave();
  });

  it("leaves nothing registered when a call and its retry both give up before the first put is answered", async () => {
    const node = await startNode();
    const client = await open(node);
    let puts = 0;
    node.onOperation = (asked) => {
      if (!isPut(asked)) return { kind: "serve" };
      puts += 1;
      return { kind: "apply-silently" };
    };
    const first = new AbortController();
    const failed = client.register(service, "a:1", { id: "1", signal: first.signal });
    await eventually(() => puts > 0);
    first.abort();
    await expect(failed).rejects.toMatchObject({ code: "CANCELLED" });
    const retry = client.register(service, "a:1", { id: "1", timeoutMs: 20 });
    await expect(retry).rejects.toMatchObject({ code: "DEADLINE_EXCEEDED" });
    expect(registered(node)).toEqual([`${service}/1`]);
    node.onOperation = () => ({ kind: "serve" });
    node.breakSessions();
    await eventually(() => registered(node).length === 0);
  });

  it("no instance stays registered when a second register() with the same ID is rejected", async () => {
    const node = await startNode();
    const client = await open(node);
    const replaced = await client.register(service, "a:1", { id: "1" });
    node.onOperation = ({ operation }) =>
      operation.case === "put" ? { kind: "answer", code: ErrorCode.TOO_LARGE } : { kind: "serve" };
    await expect(client.register(service, "a:2", { id: "1" })).rejects.toMatchObject({ code: "TOO_LARGE" });
    expect(replaced.signal.aborted).toBe(true);
    await eventually(() => registered(node).length === 0);
  });

  it("marks an instance unhealthy when its check returns false, throws or hangs", async () => {
    const node = await startNode();
    const client = await open(node);
    const answers: Record<string, () => unknown> = {
      yes: () => true,
      nothing: async () => undefined,
      no: () => false,
      fails: () => {
        throw new Error("no connection to postgres://shop:hunter2@db");
      },
      hangs: () => new Promise(() => undefined),
    };
    let answer = answers.no;
    await using registration = await client.register(service, "a:80", {
      id: "1",
      check: () => answer?.(),
      checkIntervalMs: 1,
      checkTimeoutMs: 20,
    });
    expect(registration.status).toBe("unhealthy");
    expect(details(node)).toMatchObject({ status: "unhealthy", reason: "the check returned false" });
    for (const [kind, well] of [
      ["fails", "yes"],
      ["hangs", "nothing"],
    ] as const) {
      answer = answers[well];
      await eventually(() => details(node)?.status === "up");
      expect(details(node)?.reason).toBeUndefined();
      answer = answers[kind];
      await eventually(() => details(node)?.status === "unhealthy");
      expect(details(node)?.reason).not.toContain("hunter2");
    }
  });

  it("a rejected update leaves the registration unchanged, and leave() still works", async () => {
    const node = await startNode();
    const client = await open(node);
    const registration = await client.register(service, "a:80", { id: "1", load: 1 });
    node.onOperation = (operation) =>
      isPut(operation) ? { kind: "answer", code: ErrorCode.TOO_LARGE } : { kind: "serve" };
    const metadata = { much: "x" };
    const refused = registration.update({ metadata });
    await expect(refused).rejects.toMatchObject({ code: "TOO_LARGE" });
    node.onOperation = () => ({ kind: "serve" });
    expect(registration.signal.aborted).toBe(false);
    await registration.update({ load: 2 });
    expect(details(node)).toMatchObject({ metadata: {}, load: 2 });
    await registration.leave();
    expect(registered(node)).toEqual([]);
  });

  it("later updates do not include the fields of a rejected update", async () => {
    const node = await startNode();
    await using registration = await (await open(node)).register(service, "a:80", { id: "1" });
    const { revision } = node.store;
    let code = ErrorCode.QUOTA_EXCEEDED;
    node.onOperation = (operation) => (isPut(operation) ? { kind: "answer", code } : { kind: "serve" });
    const refused = expect(registration.update({ metadata: { much: "x" } })).rejects;
    await refused.toMatchObject({ code: "QUOTA_EXCEEDED" });
    node.onOperation = () => ({ kind: "serve" });
    await eventually(() => node.store.revision > revision);
    expect(details(node)?.metadata).toEqual({});
    code = ErrorCode.TOO_LARGE;
    node.onOperation = (operation) => (isPut(operation) ? { kind: "answer", code } : { kind: "serve" });
    const both = [registration.update({ metadata: { more: "x" } }), registration.update({ load: 1 })];
    const ends = await Promise.allSettled(both);
    expect(ends.map(({ status }) => status)).toEqual(["rejected", "rejected"]);
    node.onOperation = () => ({ kind: "serve" });
    await registration.update({ weight: 2 });
    expect(details(node)).toMatchObject({ metadata: {}, load: 0, weight: 2 });
  });

  it("register() times out even if its first health check hangs", async () => {
    const node = await startNode();
    const client = await open(node);
    const check = (): Promise<never> => new Promise(() => undefined);
    const registering = client.register(service, "a:80", { check, checkTimeoutMs: 60_000, timeoutMs: 30 });
    await expect(registering).rejects.toMatchObject({ code: "DEADLINE_EXCEEDED" });
    expect(registered(node)).toEqual([]);
  });

  it("leave() aborts a health check in progress", async () => {
    const client = await open(await startNode());
    const told: AbortSignal[] = [];
    const check = (signal: AbortSignal): unknown => told.push(signal) === 1 || new Promise(() => undefined);
    const options = { check, checkIntervalMs: 1, checkTimeoutMs: 60_000 };
    const registration = await client.register(service, "a:80", options);
    await eventually(() => told.length > 1);
    await registration.leave();
    expect(told.at(-1)?.aborted).toBe(true);
  });

  it("a draining instance is not picked, but stays registered for the drain time", async () => {
    const node = await startNode();
    const client = await open(node);
    const registration = await client.register(service, "a:80", {
      id: "1",
      check: () => true,
      drainMs: 60_000,
    });
    const leaves = registration.leave({ drainMs: 50 });
    await eventually(() => details(node)?.status === "draining");
    await leaves;
    expect(registered(node)).toEqual([]);
    // A closed client does not wait for the drain time.
    const other = await client.register(service, "b:80", { drainMs: 60_000 });
    const over = other.leave();
    await client.close();
    await over;
  });
});

it("recreates a key whose recreation and second delete were compacted before its watch saw them", async () => {
  const node = await startNode();
  const { path, signal } = await (await open(node)).register("/s", "a:80");
  await eventually(() => node.watches.count === 1);
  node.onOperation = () => {
    node.watches.refusal = ErrorCode.UNAVAILABLE;
    node.watches.end(ErrorCode.UNAVAILABLE);
    return { kind: "serve" };
  };
  await node.store.delete(path);
  await eventually(() => node.store.entries.has(path));
  node.onOperation = () => ({ kind: "serve" });
  await node.store.delete(path);
  await node.store.put("/other");
  await node.store.compact();
  node.watches.refusal = undefined;
  await eventually(() => node.store.entries.has(path));
  expect(signal.aborted).toBe(false);
});

it("an update that is no longer awaited does not undo another", async () => {
  const node = await startNode();
  const registration = await (await open(node)).register(service, "a:80");
  const stop = new AbortController();
  const first = registration.update({ weight: 0 });
  const second = registration.update({ load: 5 }, { signal: stop.signal });
  stop.abort();
  await expect(second).rejects.toMatchObject({ code: "CANCELLED" });
  await first;
  const [{ text }] = node.store.entries.values();
  expect(JSON.parse(text)).toMatchObject({ weight: 0, load: 5 });
});

describe("the fence of a registration", () => {
  const primary = { id: "primary" };

  it("also covers its later writes, and ends it when one is rejected", async () => {
    const node = await startNode();
    const client = await open(node);
    const fence = await client.campaign("/e", "a");
    const registration = await client.register(service, "a:80", { ...primary, fence });
    await registration.update({ load: 1 });
    await fence.resign();
    await expect(registration.update({ load: 2 })).rejects.toMatchObject({ code: "FENCED" });
    expect([registration.signal.reason.code, registered(node)]).toEqual(["FENCED", []]);
  });

  it("keeps a former leader from registering again on its next session", async () => {
    expectWarnings("QUORATE_SESSION_EXPIRED");
    const node = await startNode();
    const client = await open(node);
    const fence = await client.campaign("/e", "a");
    const { signal } = await client.register(service, "a:80", { ...primary, fence });
    await expire(node, client);
    await eventually(() => signal.aborted);
    expect([signal.reason.code, registered(node)]).toEqual(["FENCED", []]);
  });

  it("covers only the first write if it is implicit", async () => {
    const node = await startNode();
    const client = await open(node);
    const registration = await client.withLock("/l", () => client.register(service, "a:80"));
    await registration.update({ load: 1 });
    expect(registered(node)).toEqual([registration.path]);
  });

  it("protects a later registration of the same client", async () => {
    const node = await startNode();
    const client = await open(node);
    const stale = await client.campaign("/e", "a");
    await stale.resign();
    const current = await client.register(service, "new:80", {
      ...primary,
      fence: await client.campaign("/e", "a"),
    });
    await expect(client.register(service, "old:80", { ...primary, fence: stale })).rejects.toMatchObject({
      code: "FENCED",
    });
    expect([current.signal.aborted, registered(node).includes(current.path)]).toEqual([false, true]);
  });
});

import { beforeEach, describe, expect, it, vi } from "vitest";
import { ErrorCode } from "#proto";
import { eventually } from "../../../test/eventually.ts";
import { FakeLink } from "../../test-support/fake-link.ts";
import { scriptedCluster } from "../../test-support/scripted-cluster.ts";
import type { ScriptedNode } from "../../test-support/scripted-node.ts";
import { steadyClock } from "../../test-support/steady-clock.ts";
import type { Quorate } from "../client/quorate.ts";
import type { ConnectOptions } from "../options/options.ts";
import { pause } from "../process/retry.ts";
import type { Watch, WatchOptions } from "../watch/watch-event.ts";

steadyClock();
const { startStore, startNode, open } = scriptedCluster();

/** The recovery time that docs/guarantees.md promises. */
const PROMISED_MS = 2_000;
const historyId = "a".repeat(16);

// Clients then start with the first endpoint.
beforeEach(() => void vi.spyOn(Math, "random").mockReturnValue(0));

interface Site {
  readonly node: ScriptedNode;
  readonly link: FakeLink;
}

/** Starts two nodes of one cluster, and a client with a long TTL that uses the first. */
async function twoSites(options: ConnectOptions = {}, delaysMs = [0, 0]) {
  const store = await startStore(historyId);
  const site = async (delayMs = 0): Promise<Site> => {
    const node = await startNode(store);
    return { node, link: await FakeLink.to(node, delayMs) };
  };
  const [first, second] = [await site(delaysMs[0]), await site(delaysMs[1])];
  const client = await open([first.link.endpoint, second.link.endpoint], {
    sessionTtlMs: 600_000,
    ...options,
  });
  await client.get("/a");
  return { first, second, client, store };
}

/** Opens a watch, and waits until it has delivered its only event. */
async function servedWatch(client: Quorate, options: WatchOptions): Promise<Watch> {
  await client.put("/a", "1");
  const watch = client.watch("/a", { initial: true, ...options });
  await watch.next();
  return watch;
}

/** Like `twoSites`, with the client waiting for a permit that a client of the second node holds. */
async function waitingForPermit() {
  const { first, second, client, store } = await twoSites();
  const holder = await open(second.node);
  await holder.semaphore("/permits", 1);
  const waiting = client.semaphore("/permits", 1);
  await eventually(() => store.entries.size >= 2);
  await pause(1_000);
  return { first, second, client, holder, waiting };
}

async function elapsedMs(work: Promise<unknown>): Promise<number> {
  const startedAtMs = performance.now();
  await work;
  return performance.now() - startedAtMs;
}

function cutFromMajority({ node }: Site): void {
  node.onPing = "ignore";
  node.onOperation = () => ({ kind: "ignore" });
  node.welcomeAfter = new Promise(() => undefined);
}

const faults: [string, (site: Site) => void][] = [
  ["goes dark", ({ link }) => link.darken()],
  ["loses its connections in a NAT", ({ link }) => link.forget()],
  ["is cut off from the majority", cutFromMajority],
];

describe.each(faults)("when a client's node %s", (_, fail) => {
  it("its session completes a write in time, although the node is still the leader", async () => {
    const { first, second, client } = await twoSites();
    second.node.leaderEndpoint = first.link.endpoint;
    first.node.announceLeader(first.link.endpoint);
    fail(first);
    expect(await elapsedMs(client.put("/a", "1"))).toBeLessThan(PROMISED_MS);
    await pause(1_500);
    expect(second.node.sessionStreams).toBe(1);
  });

  it("a client without a session completes a read in time", async () => {
    const { first, client } = await twoSites({ session: false, requestTimeoutMs: 60_000 });
    fail(first);
    expect(await elapsedMs(client.get("/a"))).toBeLessThan(PROMISED_MS);
  });

  it("an idle watch receives the next event in time", async () => {
    const { first, second, client, store } = await twoSites({ session: false });
    const next = client.watch("/a").next();
    await eventually(() => first.node.watches.count + second.node.watches.count === 1);
    await pause(50);
    const site = first.node.watches.count === 1 ? first : second;
    fail(site);
    site.node.watches.stop();
    await store.put("/a", "1");
    expect(await elapsedMs(next)).toBeLessThan(PROMISED_MS);
  });

  it("close() still ends the session", async () => {
    const { first, client, store } = await twoSites();
    fail(first);
    first.node.pauseSessions();
    await client.close();
    expect(store.sessions.size).toBe(0);
  });
});

it("a watch that a silent node has not served fails after its timeout, unless the node recovers", async () => {
  const link = await FakeLink.to(await startNode());
  const client = await open(link.endpoint, { session: false, followLeader: false });
  const watch = await servedWatch(client, { unservedTimeoutMs: 3_000 });
  const next = watch.next().catch((error: unknown) => error);
  link.darken();
  await pause(2_000);
  link.heal();
  expect(await Promise.race([next, pause(5_000).then(() => "open")])).toBe("open");
  link.darken();
  expect(await elapsedMs(next)).toBeLessThan(3_000 + PROMISED_MS);
  expect(await next).toMatchObject({ code: "UNAVAILABLE" });
});

it("a node that ends a watch for lack of a quorum does not restart its timeout", async () => {
  const node = await startNode();
  const client = await open(node, { session: false, followLeader: false });
  const watch = await servedWatch(client, { unservedTimeoutMs: 6_000 });
  const waitedMs = elapsedMs(expect(watch.next()).rejects.toMatchObject({ code: "NO_QUORUM" }));
  node.onPing = ErrorCode.NO_QUORUM;
  node.watches.refusal = ErrorCode.NO_QUORUM;
  await pause(4_000);
  node.watches.end(ErrorCode.NO_QUORUM);
  expect(await waitedMs).toBeLessThan(6_000 + PROMISED_MS);
});

it("a session is suspended once it may have expired, and resumes at its next renewal", async () => {
  const link = await FakeLink.to(await startNode());
  const changes: string[] = [];
  const onStateChange = (change: string): void => void changes.push(change);
  const client = await open(link.endpoint, { followLeader: false, sessionTtlMs: 2_000, onStateChange });
  link.darken();
  await eventually(() => client.sessionSignal.aborted);
  expect([client.state, changes]).toEqual(["suspended", ["connected", "suspended"]]);
  link.heal();
  await eventually(() => client.state === "connected");
  expect(changes).toEqual(["connected", "suspended", "resumed"]);
});

describe("a session stays on its node", () => {
  it("through a short pause, without dialling another", async () => {
    const { first, second, client } = await twoSites();
    first.link.darken();
    const put = client.put("/a", "1");
    await pause(800);
    first.link.heal();
    await put;
    expect(second.link.connections).toBe(0);
  });

  it("through a longer pause if the node has many sessions and its own stagger has not passed", async () => {
    vi.spyOn(Math, "random").mockReturnValue(0.49);
    const { first, second, client } = await twoSites();
    first.node.announceSessions(2_000n);
    await pause(50);
    first.link.darken();
    const put = client.put("/a", "1");
    await pause(2_500);
    first.link.heal();
    await put;
    expect(second.link.connections).toBe(0);
  });

  it("if that is the leader and is merely slow", async () => {
    const { first, second, client } = await twoSites();
    first.node.announceLeader(first.link.endpoint);
    first.node.isLeader = true;
    first.node.answersAfter = pause(2_500);
    await client.put("/a", "1");
    expect(second.node.requests).toEqual([]);
  });
});

it("a session leaves a follower that loses its writes", async () => {
  const { first, client } = await twoSites();
  first.node.onOperation = () => ({ kind: "ignore" });
  expect(await elapsedMs(client.put("/a", "1"))).toBeLessThan(PROMISED_MS);
});

it("a session leaves a node without pings that rejects its writes for lack of a quorum", async () => {
  const { first, client } = await twoSites({}, [0, 0], false);
  first.node.onPing = "unsupported";
  first.node.onOperation = () => ({ kind: "answer", code: ErrorCode.NO_QUORUM });
  expect(await elapsedMs(client.put("/a", "1"))).toBeLessThan(PROMISED_MS);
});

it("a session leaves a node that holds its writes and then rejects them, although it announces leaders", async () => {
  const { first, client } = await twoSites({ followLeader: false });
  first.node.isLeader = true;
  first.node.onOperation = () => {
    first.node.announceLeader(first.link.endpoint);
    return { kind: "answer", code: ErrorCode.NO_QUORUM, after: pause(1_300) };
  };
  expect(await elapsedMs(client.put("/a", "1"))).toBeLessThan(PROMISED_MS);
});

it("a waiter's session leaves a node whose heartbeats arrive while its own requests do not", async () => {
  const { first, client, holder, waiting } = await waitingForPermit();
  first.node.pauseSessions();
  await expect(elapsedMs(client.put("/a", "1"))).resolves.toBeLessThan(PROMISED_MS);
  await holder.close();
  await waiting;
});

it("a watch and a lock outlast another cluster that briefly responds at the only address", async () => {
  const node = await startNode(undefined, { historyId });
  const client = await open(node, { followLeader: false });
  const lock = await client.lock("/lock");
  const next = client.watch("/a").next();
  await eventually(() => node.watches.count === 2);
  node.refuseHello = ErrorCode.HISTORY_CHANGED;
  node.watches.rejection = ErrorCode.UNAUTHENTICATED;
  node.breakSessions();
  node.watches.breakStreams();
  await pause(1_500);
  node.refuseHello = undefined;
  node.watches.rejection = undefined;
  await client.put("/a", "1");
  expect([(await next).value?.path, lock.signal.aborted]).toEqual(["/a", false]);
});

describe("when a watch's node is silent, and the endpoints lead to another cluster", () => {
  it("the watch ends with HISTORY_CHANGED before its connection times out", async () => {
    const { first, second, client } = await twoSites({ session: false });
    const watch = await servedWatch(client, { unservedTimeoutMs: 15_000 });
    for (const { node, link } of [first, second]) {
      link.forget();
      node.historyId = "b".repeat(16);
    }
    await expect(watch.next()).rejects.toMatchObject({ code: "HISTORY_CHANGED" });
  });

  it("the watch keeps its stream through a pause of the node", async () => {
    const { first, second, client, store } = await twoSites({ session: false });
    const next = client.watch("/a").next();
    await eventually(() => first.node.watches.count + second.node.watches.count === 1);
    await pause(50);
    const { link } = first.node.watches.count === 1 ? first : second;
    link.darken();
    for (const { node } of [first, second]) {
      node.onPing = ErrorCode.HISTORY_CHANGED;
      node.watches.refusal = ErrorCode.HISTORY_CHANGED;
    }
    await pause(4_000);
    link.heal();
    await store.put("/a", "1");
    expect((await next).value?.path).toBe("/a");
  });
});

it("an idle session, a held lock and a watch send no pings", async () => {
  const { first, second, client } = await twoSites({ sessionTtlMs: 1_500 });
  await client.lock("/lock");
  await using _watch = client.watch("/a");
  await pause(2_000);
  expect([...first.node.pings, ...second.node.pings].filter(({ confirm }) => confirm)).toEqual([]);
});

it.each<[string, boolean, (client: Quorate) => Promise<unknown>]>([
  ["session", true, (client) => client.put("/a", "1")],
  ["call", false, (client) => client.put("/a", "1")],
  ["watch", false, (client) => client.watch("/a", { initial: true, progress: true }).next()],
])("a dark endpoint delays the first %s by about 200 ms", async (_, session, use) => {
  const node = await startNode();
  const dark = await FakeLink.to(node);
  dark.darken();
  expect(await elapsedMs(open([dark.endpoint, node.endpoint], { session }).then(use))).toBeLessThan(400);
  expect([dark.connections, node.store.sessions.size]).toEqual([1, Number(session)]);
});

describe("among nodes at different distances", () => {
  it.each([true, false])("a client moves to the near one (session: %s)", async (session) => {
    const far = await startNode();
    const { endpoint } = await FakeLink.to(far, 100);
    far.memberEndpoints = [endpoint, (await startNode(far.store)).endpoint];
    const client = await open(endpoint, { session });
    await client.members();
    for (const untilMs = performance.now() + 4_000; performance.now() < untilMs; await pause(100))
      await client.get("/a");
    expect(await elapsedMs(client.get("/a"))).toBeLessThan(100);
  });

  it("a watch moves to the near one", async () => {
    const far = await startNode();
    const near = await startNode(far.store);
    const { endpoint } = await FakeLink.to(far, 100);
    far.memberEndpoints = [endpoint, near.endpoint];
    const client = await open(endpoint, { session: false });
    await using _watch = client.watch("/a");
    await eventually(() => far.watches.count === 1);
    await eventually(() => near.watches.count === 1);
  });

  it.each([
    ["does not follow a far leader", [0, 100], 0],
    ["follows a leader that is as far as its own node", [30, 30], 1],
  ])("a session %s", async (_, delaysMs, hellos) => {
    const { first, second } = await twoSites({}, delaysMs);
    first.node.announceLeader(second.link.endpoint);
    await pause(3_000);
    expect([second.link.connections - second.link.closed, second.node.requests.length]).toEqual([1, hellos]);
  });
});

it("an endpoint of another secured cluster fails no call and takes no lock away", async () => {
  const { first, second, client } = await twoSites();
  const foreign = first.node.sessionStreams === 1 ? second.node : first.node;
  foreign.onOperation = () => ({ kind: "answer", code: ErrorCode.UNAUTHENTICATED });
  foreign.watches.rejection = ErrorCode.UNAUTHENTICATED;
  const endpoints = [foreign.endpoint, first.node.endpoint];
  const reader = await open(endpoints, { session: false, history: historyId });
  expect(await reader.get("/a").catch((error: unknown) => error)).toBeUndefined();
  const lock = await client.lock("/lock");
  await eventually(() => foreign.watches.opened > 0 && first.node.watches.count === 1);
  expect(lock.signal.aborted).toBe(false);
});

it("a session that waits for an election keeps its connection to the next node", async () => {
  const { first, second, client } = await twoSites();
  const before = second.link.connections;
  second.node.refuseHello = ErrorCode.NO_QUORUM;
  first.link.darken();
  const put = client.put("/a", "1", { timeoutMs: 60_000 });
  await eventually(() => second.node.requests.filter(({ hello }) => hello !== undefined).length >= 3);
  second.node.refuseHello = undefined;
  await put;
  expect(second.link.connections - before).toBe(1);
});

it("a waiter for a permit moves its idle session before it needs it", async () => {
  const { first, second, holder, waiting } = await waitingForPermit();
  cutFromMajority(first);
  expect(await elapsedMs(eventually(() => second.node.sessionStreams === 2))).toBeLessThan(PROMISED_MS);
  await holder.close();
  await waiting;
});

it("a request that was sent to a failed node just before the session moved is resent at once", async () => {
  const { first, second, client } = await twoSites();
  let welcome = (): void => undefined;
  second.node.welcomeAfter = new Promise((resolve) => {
    welcome = resolve;
  });
  first.link.darken();
  await expect(client.get("/a", { timeoutMs: 1_200 })).rejects.toThrow();
  await eventually(() => second.node.requests.some(({ hello }) => hello !== undefined));
  const read = client.get("/a");
  await pause(20);
  welcome();
  expect(await elapsedMs(read)).toBeLessThan(PROMISED_MS / 4);
});

it("a read that a node has rejected does not wait out its backoff at the next node", async () => {
  const { first, client } = await twoSites({ backoff: { baseMs: 20_000, maxMs: 20_000 } });
  vi.spyOn(Math, "random").mockReturnValue(0.99);
  first.node.onOperation = () => ({ kind: "answer", code: ErrorCode.NO_QUORUM });
  expect(await elapsedMs(client.get("/a", { timeoutMs: 60_000 }))).toBeLessThan(PROMISED_MS);
});

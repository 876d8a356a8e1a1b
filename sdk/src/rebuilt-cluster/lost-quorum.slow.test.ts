import { describe, expect, it } from "vitest";
import { ErrorCode } from "#proto";
import { eventually } from "../../../test/eventually.ts";
import { expectWarnings } from "../../../test/warnings.ts";
import { FakeLink } from "../../test-support/fake-link.ts";
import { scriptedCluster } from "../../test-support/scripted-cluster.ts";
import type { ScriptedNode } from "../../test-support/scripted-node.ts";
import { steadyClock } from "../../test-support/steady-clock.ts";
import { elapsedMs } from "../process/elapsed.ts";
import { pause } from "../process/retry.ts";

steadyClock();
const { startStore, startNode, open } = scriptedCluster();

const TTL_MS = 3_000;
/** A client probes its endpoints three times before it moves. A dead connection lasts much longer. */
const MOVE_MS = 15_000;

interface Site {
  readonly node: ScriptedNode;
  readonly link: FakeLink;
}

/** Starts three nodes, and a client with a registration. `own` has the client's session. */
async function registeredClient() {
  const store = await startStore("a".repeat(16));
  const sites: Site[] = [];
  while (sites.length < 3) {
    const node = await startNode(store);
    sites.push({ node, link: await FakeLink.to(node) });
  }
  const endpoints = sites.map(({ link }) => link.endpoint);
  const client = await open(endpoints, { sessionTtlMs: TTL_MS, followLeader: false });
  await client.register("/services/web", "10.0.0.9:80");
  const [own, ...others] = sites.sort((a, b) => b.node.sessionStreams - a.node.sessionStreams);
  return { client, own, others };
}

function loseQuorum({ node }: Site): void {
  node.onOperation = () => ({ kind: "answer", code: ErrorCode.NO_QUORUM });
  node.onPing = ErrorCode.NO_QUORUM;
  node.refuseHello = ErrorCode.NO_QUORUM;
}

/** Replaces the nodes with those of a recovered cluster, and returns its store. */
async function rebuild(sites: readonly Site[]) {
  const store = await startStore("b".repeat(16));
  for (const { node } of sites) {
    node.stop();
    await startNode(store, { port: node.port, continues: ["a".repeat(16)] });
  }
  return store;
}

const losses: [string, (site: Site) => void][] = [
  ["refuse connections", ({ node }) => node.stop()],
  ["are silent", ({ link }) => link.darken()],
];

describe.each(losses)("after a recovery from one survivor, when the lost machines %s", (_, lose) => {
  it.each(["the survivor", "a lost machine"])("a registration moves if its session was on %s", async (at) => {
    expectWarnings("QUORATE_HISTORY_MOVED", "QUORATE_SESSION_EXPIRED");
    const { own, others } = await registeredClient();
    const [survivor, ...lost] = at === "the survivor" ? [own, ...others] : [...others, own];
    for (const site of [own, ...others]) loseQuorum(site);
    await pause(TTL_MS / 2);
    for (const site of lost) lose(site);
    await pause(TTL_MS);
    const store = await rebuild([survivor]);
    const rebuiltAtMs = performance.now();
    await eventually(() => store.entries.size > 0);
    expect(elapsedMs(rebuiltAtMs)).toBeLessThan(MOVE_MS);
  });
});

it("calls fail with HistoryChanged if all endpoints lead to a new cluster and the old stream is silent", async () => {
  expectWarnings("QUORATE_SESSION_EXPIRED");
  const { client, own, others } = await registeredClient();
  own.link.forget();
  await rebuild([own, ...others]);
  const rebuiltAtMs = performance.now();
  await eventually(() => client.state === "expired");
  expect(elapsedMs(rebuiltAtMs)).toBeLessThan(2 * TTL_MS);
  await expect(client.put("/a", "1")).rejects.toMatchObject({ code: "HISTORY_CHANGED" });
});

it("calls on a lapsed session report a lost quorum, although the session's own node is silent", async () => {
  const { client, own, others } = await registeredClient();
  own.link.darken();
  loseQuorum(others[0]);
  others[1].node.stop();
  await pause(2 * TTL_MS);
  await expect(client.get("/a", { timeoutMs: 1_000 })).rejects.toMatchObject({ code: "NO_QUORUM" });
});

it("a keepalive of a lease that is pending when the session expires does not report a closed client", async () => {
  expectWarnings("QUORATE_SESSION_EXPIRED");
  const { client, own, others } = await registeredClient();
  const { id } = await client.grantLease(10 * TTL_MS);
  for (const { node } of others) node.refuseHello = ErrorCode.SESSION_EXPIRED;
  own.node.stop();
  await expect(client.keepLeaseAlive(id)).rejects.toMatchObject({ code: "SESSION_EXPIRED" });
  for (const { node } of others) node.refuseHello = undefined;
});

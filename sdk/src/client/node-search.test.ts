import { beforeEach, expect, it } from "vitest";
import { scriptedCluster } from "../../test-support/scripted-cluster.ts";
import type { ScriptedNode } from "../../test-support/scripted-node.ts";
import type { Quorate } from "./quorate.ts";

const { startStore, startNode, open } = scriptedCluster();

const [own, other] = ["aaaaaaaaaaaaaaaa", "bbbbbbbbbbbbbbbb"];
/** A node of another cluster, a stopped node, and a working node. */
let nodes: ScriptedNode[];
let leaseId: number;

beforeEach(async () => {
  const store = await startStore(own);
  leaseId = await store.createSession(60_000);
  nodes = [await startNode(undefined, { historyId: other }), await startNode(store), await startNode(store)];
  nodes[1]?.stop();
});

const uses: readonly [string, boolean, (client: Quorate) => Promise<unknown>][] = [
  ["a session", true, (client) => client.put("/a", "1")],
  ["a call without a session", false, (client) => client.get("/a")],
  ["a watch", false, (client) => client.watch("/a", { initial: true, progress: true }).next()],
  ["a keepalive", false, (client) => client.keepLeaseAlive(leaseId)],
];

it.each(uses)(
  "%s finds the only working node, whichever endpoint is tried first",
  async (_, session, use) => {
    const endpoints = nodes.map(({ endpoint }) => endpoint);
    for (let i = 0; i < 6; i += 1) {
      await use(await open(endpoints, { session, history: own, followLeader: false }));
    }
    expect(nodes[0]?.store.applied).toEqual([]);
  },
);

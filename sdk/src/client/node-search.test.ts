import { afterEach, beforeEach, expect, it } from "vitest";
import { FakeNode } from "../../test-support/fake-node.js";
import { FakeStore } from "../../test-support/fake-store.js";
import { connect } from "./connect.js";
import type { Quorate } from "./quorate.js";

const [own, other] = ["aaaaaaaaaaaaaaaa", "bbbbbbbbbbbbbbbb"];
/** A node of another cluster, a stopped node, and a working node. */
let nodes: FakeNode[];
let clients: Quorate[];
let leaseId: number;

beforeEach(async () => {
  const store = new FakeStore();
  leaseId = Number(store.createSession(60_000n));
  clients = [];
  nodes = await Promise.all(
    [other, own, own].map(async (historyId) => {
      const node = await new FakeNode(historyId === own ? store : new FakeStore()).start();
      node.historyId = historyId;
      return node;
    }),
  );
  nodes[1]?.stop();
});

afterEach(async () => {
  await Promise.all(clients.map((client) => client.close()));
  for (const node of nodes) node.stop();
});

const uses: readonly [string, boolean, (client: Quorate) => Promise<unknown>][] = [
  ["a session", true, (client) => client.put("/a", "1")],
  ["a call without a session", false, (client) => client.get("/a")],
  ["a watch", false, (client) => client.watch("/", { initial: true, progress: true }).next()],
  ["a keepalive", false, (client) => client.keepLeaseAlive(leaseId)],
];

it.each(uses)(
  "%s finds the only working node, whichever endpoint is tried first",
  async (_, session, use) => {
    const endpoints = nodes.map(({ endpoint }) => endpoint);
    for (let i = 0; i < 6; i += 1) {
      const client = await connect(endpoints, { session, history: own, followLeader: false });
      clients.push(client);
      await use(client);
    }
    expect(nodes[0]?.store.applied).toEqual([]);
  },
);

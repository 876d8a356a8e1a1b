import { afterEach } from "vitest";
import { connect } from "../src/client/connect.js";
import type { Quorate } from "../src/client/quorate.js";
import type { ConnectOptions } from "../src/options/options.js";
import { FakeNode } from "./fake-node.js";
import type { FakeStore } from "./fake-store.js";

/** Starts nodes and opens clients for the tests of one file. */
interface FakeCluster {
  /** Starts a node on the given store, or on a new one. `about` can set its history ID and port. */
  startNode(
    store?: FakeStore,
    about?: Partial<Pick<FakeNode, "historyId" | "port" | "identity">>,
  ): Promise<FakeNode>;
  /** Opens a client connected to the given node or endpoints. */
  open(at: FakeNode | string | readonly string[], options?: ConnectOptions): Promise<Quorate>;
}

/** Call once in a file, outside its tests: after each test, the clients are closed and the nodes stopped. */
export function fakeCluster(): FakeCluster {
  const nodes: FakeNode[] = [];
  const clients: Quorate[] = [];
  afterEach(async () => {
    await Promise.all(clients.splice(0).map((client) => client.close()));
    for (const node of nodes.splice(0)) node.stop();
  });
  return {
    startNode: async (store, about) => {
      const node = await Object.assign(new FakeNode(store), about).start();
      nodes.push(node);
      return node;
    },
    open: async (at, options) => {
      const client = await connect(at instanceof FakeNode ? at.endpoint : at, options);
      clients.push(client);
      return client;
    },
  };
}

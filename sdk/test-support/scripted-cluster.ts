import { afterAll, afterEach } from "vitest";
import { connect } from "../src/client/connect.ts";
import type { Quorate } from "../src/client/quorate.ts";
import type { ConnectOptions } from "../src/options/options.ts";
import { RealStore } from "./real-store.ts";
import { ScriptedNode } from "./scripted-node.ts";

/** Starts servers and nodes, and opens clients, for the tests of one file. */
interface ScriptedCluster {
  startStore(historyId?: string): Promise<RealStore>;
  /** Starts a node in front of the given store, or of a new one. */
  startNode(
    store?: RealStore,
    about?: Partial<Pick<ScriptedNode, "historyId" | "port" | "continues">>,
  ): Promise<ScriptedNode>;
  /** Opens a client connected to the given node or endpoints. */
  open(at: ScriptedNode | string | readonly string[], options?: ConnectOptions): Promise<Quorate>;
}

/**
 * Call once in a file, outside its tests.
 *
 * @param lifetime Whether the clients, nodes and stores are closed after each test, or after the file.
 */
export function scriptedCluster(lifetime: "test" | "file" = "test"): ScriptedCluster {
  const stores: RealStore[] = [];
  const nodes: ScriptedNode[] = [];
  const clients: Quorate[] = [];
  (lifetime === "test" ? afterEach : afterAll)(async () => {
    await Promise.all(clients.splice(0).map((client) => client.close()));
    for (const node of nodes.splice(0)) node.stop();
    await Promise.all(stores.splice(0).map((store) => store.stop()));
  });
  const startStore = async (historyId?: string): Promise<RealStore> => {
    const store = await RealStore.start(historyId);
    stores.push(store);
    return store;
  };
  return {
    startStore,
    startNode: async (store, about) => {
      const node = new ScriptedNode(store ?? (await startStore(about?.historyId)));
      nodes.push(await Object.assign(node, about).start());
      return node;
    },
    open: async (at, options) => {
      const client = await connect(at instanceof ScriptedNode ? at.endpoint : at, options);
      clients.push(client);
      return client;
    },
  };
}

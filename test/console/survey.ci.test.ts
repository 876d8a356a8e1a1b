import { expect, it } from "vitest";
import { LocalCluster } from "../cluster/local-cluster.ts";
import { eventually } from "../eventually.ts";

interface Survey {
  readonly nodes: readonly {
    readonly name: string;
    readonly status?: { readonly name: string };
    readonly problem?: string;
  }[];
}

it("the console queries members at their peer addresses, not their advertised client addresses", async () => {
  // Peers cannot reach the node at its advertised address, as happens in containers with mapped ports.
  await using cluster = await LocalCluster.start({ nodes: 3, defaultTimeouts: true });
  const own = cluster.endpoints[0] ?? "";
  await cluster.kill(1);
  cluster.launch(1, ["--client-advertise", own]);
  const survey = async (): Promise<Survey["nodes"]> => {
    const address = `http://127.0.0.1:${cluster.node(0).httpPort}/console/api/survey`;
    const response = await fetch(address, { method: "POST", headers: { "x-quorate-console": "1" } });
    return ((await response.json()) as Survey).nodes;
  };
  await eventually(async () => {
    const nodes = await survey();
    return (
      Object(nodes[1]).clientEndpoint === own && nodes.every(({ name, status }) => status?.name === name)
    );
  }, "each member to report its own status");
  await cluster.kill(1);
  const [, stopped] = await survey();
  expect(stopped?.status).toBeUndefined();
  expect(stopped?.problem).toMatch(/^(?:the connection|connection refused|the request timed out)/);
});

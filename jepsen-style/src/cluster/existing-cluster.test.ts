import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import { ExistingCluster } from "./existing-cluster.js";

test.each(["native", "etcd"])("the probe names an unusable %s endpoint", async (api) => {
  const server = createServer((socket) => socket.destroy()).listen(0, "127.0.0.1");
  onTestFinished(() => void server.close());
  await once(server, "listening");
  const endpoint = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  const cluster = await ExistingCluster.open(
    { native: [], etcd: [], [api]: [endpoint] },
    { tls: undefined, token: undefined },
  );
  onTestFinished(() => cluster.close());
  const lines: string[] = [];
  await cluster.probe((line) => lines.push(line));
  expect(lines).toEqual([expect.stringContaining(endpoint)]);
});

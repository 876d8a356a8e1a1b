import { expect, it } from "vitest";
import { LocalCluster } from "../cluster/local-cluster.ts";
import { eventuallyPasses } from "../eventually.ts";

it("does not advertise a wildcard address or a disabled etcd port", async () => {
  await using cluster = await LocalCluster.start({ etcd: true });
  const advertised = async (): Promise<string[]> => {
    const url = `http://${cluster.etcdEndpoint(0)}/v3/cluster/member/list`;
    const response = await fetch(url, { method: "POST", body: "{}" });
    const { members = [] } = (await response.json()) as { members?: { clientURLs?: string[] }[] };
    return members.flatMap(({ clientURLs = [] }) => clientURLs).sort();
  };
  const urls = cluster.etcdEndpoints.map((endpoint) => `http://${endpoint}`);
  await eventuallyPasses(async () => expect(await advertised()).toEqual(urls.toSorted()));

  await cluster.shutDown(2);
  cluster.launch(2, ["--etcd-listen="]);
  await eventuallyPasses(async () => expect(await advertised()).toEqual(urls.slice(0, 2).sort()));

  await cluster.shutDown(2);
  cluster.launch(2, ["--etcd-advertise", cluster.etcdEndpoint(2).replace("127.0.0.1", "0.0.0.0")]);
  await eventuallyPasses(async () => expect(await advertised()).toEqual(urls.toSorted()));
});

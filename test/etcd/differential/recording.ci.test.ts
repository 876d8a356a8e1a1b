import { expect, it } from "vitest";
import { LocalCluster } from "../../cluster/local-cluster.ts";
import { EtcdClient } from "../etcd-client.ts";
import { compareWithRecording } from "./recording.ts";

it("a follower's responses to generated operations match etcd's recorded responses", async () => {
  await using cluster = await LocalCluster.start({ etcd: true });
  const client = new EtcdClient(cluster.etcdEndpoint(((await cluster.waitForLeader()) + 1) % 3));
  const sequences = await compareWithRecording(client).finally(() => client.close());
  expect(sequences.flatMap(({ difference }) => difference ?? [])).toEqual([]);
  expect(sequences.reduce((sum, { steps }) => sum + steps, 0)).toBeGreaterThan(400);
});

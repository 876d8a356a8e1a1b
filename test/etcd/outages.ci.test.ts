import { expect, it, onTestFinished } from "vitest";
import { LocalCluster } from "../cluster/local-cluster.ts";
import { eventuallyPasses } from "../eventually.ts";
import { EtcdClient } from "./etcd-client.ts";

const key = Buffer.from("/k");
const name = Buffer.from("/lock");

it("losing the leader ends only streams that require a leader; other watches and lock requests continue", async () => {
  await using cluster = await LocalCluster.start({ etcd: true, defaultTimeouts: true });
  await cluster.waitForLeader();
  const etcd = new EtcdClient(cluster.etcdEndpoint(0));
  onTestFinished(() => etcd.close());
  const watching = async (client: EtcdClient, startRevision = 0n) => {
    const watch = client.watch();
    watch.send({ case: "createRequest", value: { key, startRevision } as never });
    await watch.until(([first]) => first?.created === true && !first.canceled);
    return watch;
  };
  const [plain, requiring] = [await watching(etcd), await watching(etcd.requiringLeader())];
  for (const ID of [1n, 2n]) await etcd.call("leaseGrant", { ID, TTL: 600n });
  const held = await etcd.call("lock", { name, lease: 1n });
  const waiter = etcd.call("lock", { name, lease: 2n }, 120_000);
  const queue = { key: Buffer.from("/lock/"), rangeEnd: Buffer.from("/lock0") };
  await eventuallyPasses(async () => expect((await etcd.call("range", queue)).count).toBe(2n));

  for (const other of [1, 2]) await cluster.kill(other);
  await expect(requiring.until(() => false)).rejects.toThrow("etcdserver: no leader");
  const late = await watching(etcd, 1n);
  // This watch starts at the current revision, so its creation waits for a leader.
  const waiting = watching(etcd);
  for (const other of [1, 2]) cluster.launch(other);
  await cluster.waitForAgreement();

  const watches = [plain, late, await waiting];
  await etcd.call("put", { key });
  for (const watch of watches) {
    await watch.until((answers) => answers.some(({ events }) => events.length > 0));
    watch.end();
  }
  await etcd.call("unlock", { key: held.key });
  expect(Buffer.from((await waiter).key).toString()).toBe("/lock/2");
});

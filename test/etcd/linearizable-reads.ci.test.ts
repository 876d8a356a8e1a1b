import { expect, it } from "vitest";
import { LocalCluster } from "../cluster/local-cluster.ts";
import { EtcdClient } from "./etcd-client.ts";

it("a linearizable etcd read on a lagging follower returns the latest acknowledged write", async () => {
  await using cluster = await LocalCluster.start({ etcd: true });
  const leader = await cluster.waitForLeader();
  const follower = (leader + 1) % cluster.size;
  await using writer = await cluster.connectTo(leader, { session: false, requestTimeoutMs: 30_000 });
  const etcd = new EtcdClient(cluster.etcdEndpoint(follower));
  const missed = async <Result>(change: () => Promise<Result>): Promise<Result> => {
    cluster.signal(follower, "SIGSTOP");
    await writer.put("/padding", Buffer.alloc(500_000));
    return await change().finally(() => cluster.signal(follower, "SIGCONT"));
  };
  try {
    await etcd.call("authStatus", {});
    const { id } = await missed(() => writer.grantLease(600_000));
    const timeToLive = () => etcd.call("leaseTimeToLive", { ID: BigInt(id), keys: true });
    expect((await timeToLive()).TTL).toBeGreaterThan(0n);
    await missed(() => writer.put("/leased", "", { lease: id }));
    expect((await timeToLive()).keys).toHaveLength(1);
    await missed(() => writer.revokeLease(id));
    expect((await timeToLive()).TTL).toBe(-1n);
    const { token } = await missed(() => writer.auth.enable());
    expect((await etcd.withToken(token).call("authStatus", {})).enabled).toBe(true);
  } finally {
    etcd.close();
  }
});

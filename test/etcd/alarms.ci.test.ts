import { afterAll, beforeAll, expect, it } from "vitest";
import { AlarmRequest_AlarmAction as Action, AlarmType } from "#proto/etcd";
import { LocalCluster } from "../cluster/local-cluster.ts";
import { EtcdClient } from "./etcd-client.ts";

const key = Buffer.from("/k");
const alarm = { memberID: 7n, alarm: AlarmType.NOSPACE };
const noSpace = "etcdserver: mvcc: database space exceeded";

let cluster: LocalCluster;
let etcd: EtcdClient;

beforeAll(async () => {
  cluster = await LocalCluster.start({ nodes: 1, etcd: true, flags: ["--space-bytes-max", "2MiB"] });
  etcd = new EtcdClient(cluster.etcdEndpoint(0));
});

afterAll(async () => {
  etcd?.close();
  await cluster?.[Symbol.asyncDispose]();
});

async function health(): Promise<unknown> {
  return await (await fetch(`http://${cluster.etcdEndpoint(0)}/health`)).json();
}

it("a full store has the NOSPACE alarm until keys are deleted", async () => {
  const value = new Uint8Array(100_000);
  const fill = async (): Promise<void> => {
    for (let at = 0; at < 100; at += 1) await etcd.call("put", { key: Buffer.from(`/full/${at}`), value });
  };
  await expect(fill()).rejects.toThrow(noSpace);
  const { header, errors, dbSizeQuota } = await etcd.call("status", {});
  expect({ errors, dbSizeQuota }).toEqual({
    errors: [`memberID:${header?.memberId} alarm:NOSPACE `],
    dbSizeQuota: 2_097_152n,
  });
  expect((await etcd.call("alarm", {})).alarms).toMatchObject([{ ...alarm, memberID: header?.memberId }]);
  expect(await health()).toEqual({ health: "false", reason: "ALARM NOSPACE" });
  await etcd.call("deleteRange", { key: Buffer.from("/full/"), rangeEnd: Buffer.from("/full0") });
  expect((await etcd.call("alarm", {})).alarms).toEqual([]);
  expect(await health()).toMatchObject({ health: "true" });
});

it("a raised alarm stops puts through both APIs, survives a restart, and ends when it is disarmed", async () => {
  await etcd.call("alarm", { ...alarm, action: Action.ACTIVATE });
  await cluster.shutDown(0);
  cluster.launch(0);
  await cluster.waitForLeader();
  await using quorate = await cluster.connect();
  etcd.close();
  etcd = new EtcdClient(cluster.etcdEndpoint(0));
  expect((await etcd.call("alarm", {})).alarms).toMatchObject([alarm]);
  await expect(etcd.call("put", { key })).rejects.toThrow(noSpace);
  await expect(etcd.call("leaseGrant", { TTL: 60n })).rejects.toThrow(noSpace);
  await expect(quorate.put("/k", "")).rejects.toMatchObject({ code: "SPACE_EXCEEDED" });
  await quorate.delete("/k");
  expect((await etcd.call("alarm", { ...alarm, action: Action.DEACTIVATE })).alarms).toMatchObject([alarm]);
  await etcd.call("put", { key });
});

it("only an administrator can raise or disarm an alarm, and can log in while one is active", async () => {
  const password = "correct horse";
  for (const name of ["root", "ann"]) await etcd.call("userAdd", { name, password });
  await etcd.call("roleAdd", { name: "root" });
  await etcd.call("userGrantRole", { user: "root", role: "root" });
  await etcd.call("authEnable", {});
  const login = async (name: string) =>
    etcd.withToken((await etcd.call("authenticate", { name, password })).token);
  const ann = await login("ann");
  await expect(ann.call("alarm", { ...alarm, action: Action.ACTIVATE })).rejects.toThrow("permission denied");
  await (await login("root")).call("alarm", { ...alarm, action: Action.ACTIVATE });
  await expect(ann.call("alarm", { ...alarm, action: Action.DEACTIVATE })).rejects.toThrow(
    "permission denied",
  );
  await (await login("root")).call("alarm", { ...alarm, action: Action.DEACTIVATE });
  expect((await ann.call("alarm", {})).alarms).toEqual([]);
});

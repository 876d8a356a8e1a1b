import { expect, it } from "vitest";
import { LocalCluster } from "../cluster/local-cluster.ts";
import { EtcdClient } from "./etcd-client.ts";

it("a permission on the prefix /app/ lets the SDK use that subtree, but does not expose the key /app", async () => {
  await using cluster = await LocalCluster.start({ nodes: 1, etcd: true });
  await using setup = await cluster.connect({ session: false });
  await setup.auth.setRole("app", { rules: [{ rights: ["read"], path: "/old", recursive: true }] });
  const etcd = new EtcdClient(cluster.etcdEndpoint(0));
  for (const path of ["/app", "/old"]) {
    const perm = { permType: 2, key: Buffer.from(`${path}/`), rangeEnd: Buffer.from(`${path}0`) };
    await etcd.call("roleGrantPermission", { name: "app", perm });
  }
  etcd.close();
  await setup.auth.setUser("shop", ["app"]);
  const { secret } = await setup.auth.createToken("shop");
  await using admin = await cluster.connect({ token: (await setup.auth.enable()).token });
  await using shop = await cluster.connect({ token: secret });
  await admin.quota.set("/app", { keysMax: 10 });
  for (const path of ["/app", "/app/x", "/old"]) await admin.put(path, "1");

  const walked = [];
  for await (const { path } of shop.walk("/app")) walked.push(path);
  expect(walked).toEqual(["/app/x"]);
  expect(await shop.stat("/app")).toMatchObject({ keys: 1, quota: undefined });
  const watch = shop.watch("/app", { recursive: true, initial: true });
  expect((await watch.next()).value).toMatchObject({ path: "/app/x" });
  await admin.put("/app", "2");
  expect(await shop.delete("/app", { recursive: true })).toMatchObject({ deleted: 1 });
  expect((await watch.next()).value).toMatchObject({ kind: "delete", path: "/app/x" });
  expect((await admin.get("/app"))?.text()).toBe("2");
  await expect(shop.get("/app")).rejects.toMatchObject({ code: "PERMISSION_DENIED" });
  expect((await admin.auth.check("shop", "watch", "/app", { recursive: true })).allowed).toBe(true);
  // The grant did not narrow the rule for the subtree.
  expect((await shop.get("/old"))?.text()).toBe("1");
});

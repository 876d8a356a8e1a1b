import { expect, it } from "vitest";
import { Compacted, op, QuotaExceeded, SpaceExceeded, type Version } from "#sdk";
import { eventually } from "../eventually.ts";
import { LocalCluster } from "./local-cluster.ts";

it("a quota is enforced on every node and after a full restart, and deletes free it up", async () => {
  await using cluster = await LocalCluster.start();
  await using client = await cluster.connect({ requestTimeoutMs: 15_000 });
  await client.quota.set("/tenant", { keysMax: 3, bytesMax: 1_000 });
  for (const name of ["a", "b", "c"]) await client.put(`/tenant/${name}`, "value");
  const refused = await client.put("/tenant/d", "value").catch((thrown: unknown) => thrown);
  expect(refused).toBeInstanceOf(QuotaExceeded);
  expect(refused).toMatchObject({
    outcome: "did-not-happen",
    message: expect.stringContaining("/tenant is 3 keys"),
  });
  await expect(client.txn({ then: [op.put("/x", ""), op.put("/tenant/d", "")] })).rejects.toThrow(
    QuotaExceeded,
  );
  expect(await client.get("/x")).toBeUndefined();
  await expect(client.put("/tenant/a", "x".repeat(1_000))).rejects.toThrow("1000 bytes");
  const quota = { path: "/tenant", keysMax: 3, bytesMax: 1_000, keys: 3, bytes: 3 * 14 };
  expect(await client.quota.list()).toEqual([quota]);
  expect(await client.stat("/")).toMatchObject({ keys: 3, bytes: 3 * 14, quota: undefined });

  for (let index = 0; index < cluster.size; index++) await cluster.kill(index);
  for (let index = 0; index < cluster.size; index++) cluster.launch(index);
  await cluster.waitForLeader();
  for (let index = 0; index < cluster.size; index++) {
    await using other = await cluster.connectTo(index, { session: false, requestTimeoutMs: 15_000 });
    expect(await other.quota.get("/tenant")).toEqual(quota);
  }
  await using again = await cluster.connect({ requestTimeoutMs: 15_000 });
  await expect(again.put("/tenant/d", "value")).rejects.toThrow(QuotaExceeded);
  await again.delete("/tenant/a");
  await again.put("/tenant/d", "value");
  await again.quota.delete("/tenant");
  await again.put("/tenant/e", "value");
  expect(await again.quota.get("/tenant")).toBeUndefined();
  await cluster.waitForAgreement();
});

it("a queue that has used up its quota can be emptied, by several receivers and with a retry", async () => {
  await using cluster = await LocalCluster.start({ nodes: 1 });
  await using client = await cluster.connect({ requestTimeoutMs: 15_000 });
  await client.quota.set("/jobs", { keysMax: 5 });
  const queue = client.queue("/jobs");
  const sent = ["a", "b", "c", "d", "e"];
  for (const text of sent) await queue.send(text);
  await expect(queue.send("f")).rejects.toThrow(QuotaExceeded);
  const done: string[] = [];
  await queue.consume(
    (_, message) => {
      if (message.text() === "a" && message.attempt === 1) throw new Error("not now");
      done.push(message.text());
    },
    { concurrency: 3, countMax: sent.length, retryDelayMs: 1 },
  );
  expect(done.sort()).toEqual(sent);
  expect(await client.stat("/jobs")).toMatchObject({ keys: 0 });
});

it("a full store rejects puts on every node, and accepts them again after enough deletes", async () => {
  await using cluster = await LocalCluster.start({ flags: ["--space-bytes-max", "1048576"] });
  await using client = await cluster.connect({ requestTimeoutMs: 15_000 });
  await eventually(
    async () => (await client.stat("/")).spaceBytesMax === 1_048_576,
    "the limit to be agreed",
  );
  const value = "x".repeat(100_000);
  const filled = async (): Promise<unknown> => {
    for (let i = 0; i < 20; i++) {
      const failure = await client.put(`/fill/${i}`, value).catch((thrown: unknown) => thrown);
      if (failure instanceof Error) return failure;
    }
    return undefined;
  };
  expect(await filled()).toBeInstanceOf(SpaceExceeded);
  for (let index = 0; index < cluster.size; index++) {
    await using other = await cluster.connectTo(index, { requestTimeoutMs: 15_000 });
    await expect(other.put("/other", value)).rejects.toThrow(SpaceExceeded);
    expect((await other.get("/fill/0"))?.value.length).toBe(100_000);
  }
  await client.delete("/fill", { recursive: true });
  await eventually(
    async () =>
      await client.put("/fill/again", value).then(
        () => true,
        () => false,
      ),
    "room by compaction",
  );
  await cluster.waitForAgreement();
});

it("overwriting one key repeatedly compacts its history instead of filling the store", async () => {
  await using cluster = await LocalCluster.start({ nodes: 1, flags: ["--space-bytes-max", "1048576"] });
  await using client = await cluster.connect({ requestTimeoutMs: 15_000 });
  await eventually(
    async () => (await client.stat("/")).spaceBytesMax === 1_048_576,
    "the limit to be agreed",
  );
  for (let i = 0; i < 60; i++) {
    await eventually(
      async () =>
        await client.put("/config", "x".repeat(50_000)).then(
          () => true,
          () => false,
        ),
      "room for the next version",
    );
  }
  const { spaceBytes, keys } = await client.stat("/");
  expect([keys, spaceBytes <= 1_048_576]).toEqual([1, true]);
});

it("any node returns a key's history, page by page", async () => {
  await using cluster = await LocalCluster.start();
  await using client = await cluster.connect({ requestTimeoutMs: 15_000 });
  const { revision } = await client.put("/key", "0");
  await Promise.all(Array.from({ length: 1_099 }, (_, i) => client.put("/key", String(i + 1))));
  await client.delete("/key");
  const last = await client.put("/key", "anew");
  await using other = await cluster.connectTo(1, { session: false });
  const versions: Version[] = [];
  for await (const version of other.history("/key", { toRevision: last.revision })) versions.push(version);
  const revisions = versions.map((version) => version.revision);
  expect(revisions.at(-1)).toBe(last.revision);
  expect(revisions).toEqual(revisions.map((_, at) => revision + at));
  expect(versions.at(-2)).toEqual({
    kind: "delete",
    revision: last.revision - 1,
    user: "",
    timeMs: expect.any(Number),
  });
  expect(versions.at(-3)).toMatchObject({ kind: "put", entry: { version: 1_100 } });
});

it("history that has become too old is compacted", async () => {
  await using cluster = await LocalCluster.start({ nodes: 1, flags: ["--history-kept-ms", "2000"] });
  await using client = await cluster.connect({ requestTimeoutMs: 15_000 });
  const { revision } = await client.put("/key", "old");
  for (const value of ["newer", "newest"]) await client.put("/key", value);
  await eventually(
    async () => ((await client.status()).compactedRevision ?? 0) > revision,
    "history to become too old",
  );
  const old = client.history("/key", { fromRevision: revision }).next();
  await expect(old).rejects.toThrow(Compacted);
});

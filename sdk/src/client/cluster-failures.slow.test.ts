import * as v from "valibot";
import { expect, it, vi } from "vitest";
import { eventually } from "../../../test/eventually.ts";
import { collectWarnings } from "../../../test/warnings.ts";
import { scriptedCluster } from "../../test-support/scripted-cluster.ts";
import { steadyClock } from "../../test-support/steady-clock.ts";
import { HistoryChanged, Unavailable } from "../errors/quorate-error.ts";

steadyClock();
const { startNode, open } = scriptedCluster();
const [old, later] = ["aaaaaaaaaaaaaaaa", "bbbbbbbbbbbbbbbb"];
const schemas = {
  a: v.optional(v.pipe(v.string(), v.transform(Number)), "0"),
  b: v.optional(v.string(), "default"),
};
const published = { a: 1, b: "published" };

async function running() {
  const node = await startNode(undefined, { historyId: old });
  const client = await open(node, { onStateChange: () => undefined });
  const config = await client.config("/c", schemas);
  await config.publish({ a: "1", b: "published" });
  await client.put("/s/one", "one:1");
  return { node, client, config, service: await client.discover("/s") };
}

it("readers keep their state until a new history has its own, and registrations return", async () => {
  const warnings = collectWarnings();
  const { node, client, config, service } = await running();
  const registration = await client.register("/r", "r:1");
  const backup = (await client.cache("/c")).entries().sort((x, y) => (x.path < y.path ? -1 : 1));
  node.stop();
  const operator = await open(
    await startNode(undefined, { historyId: later, continues: [old], port: node.port }),
  );
  await eventually(() => config.stale && service.stale);
  expect(service.pick()?.id).toBe("one");
  await expect(client.config("/c", schemas)).rejects.toBeInstanceOf(HistoryChanged);
  const restarted = await operator.config("/c", schemas, { fallback: config.snapshot });
  const progress = await client.cache("/c");
  for (const { path, value } of backup) {
    for (const each of [config, restarted]) expect([each.stale, each.documents]).toEqual([true, published]);
    await progress.reach((await operator.put(path, value)).revision);
  }
  await eventually(() => [config, restarted].every(({ history, stale }) => history === later && !stale));
  expect((await client.config("/c", schemas)).documents).toEqual(published);

  await registration.update({ load: 1 });
  expect(await operator.get(registration.path)).toBeDefined();
  await client.register("/s", "two:1", { id: "two" });
  await eventually(() => service.instances.map(({ id }) => id).join() === "two");
  expect(new Set(warnings.codes())).toEqual(new Set(["QUORATE_HISTORY_MOVED", "QUORATE_DOCUMENT_MISSING"]));
});

it("a registration returns to a cluster that was recovered at one of its three endpoints", async () => {
  const warnings = collectWarnings();
  const survivor = await startNode(undefined, { historyId: old });
  const nodes = [
    survivor,
    ...(await Promise.all([1, 2].map(() => startNode(survivor.store, { historyId: old })))),
  ];
  const client = await open(
    nodes.map(({ endpoint }) => endpoint),
    { sessionTtlMs: 1_000, onStateChange: () => undefined },
  );
  const registration = await client.register("/r", "r:1");
  for (const node of nodes) node.stop();
  const operator = await open(
    await startNode(undefined, { historyId: later, continues: [old], port: survivor.port }),
  );
  await registration.update({ load: 1 });
  expect(await operator.get(registration.path)).toBeDefined();
  expect(warnings.codes()).toEqual(["QUORATE_HISTORY_MOVED"]);
});

it("an application starts from snapshots during an outage, and catches up afterwards", async () => {
  const { node, client, ...saved } = await running();
  const [documents, instances] = [saved.config.snapshot, saved.service.snapshot];
  await saved.config.publish({ b: "newer" });
  await client.delete("/s/one");
  await client.close();
  node.stop();
  const app = await open(node, { session: false });
  const registering = app.register("/r", "r:1", { timeoutMs: Number.POSITIVE_INFINITY });
  const config = await app.config("/c", schemas, { fallback: documents, unservedTimeoutMs: 10 });
  const service = await app.discover("/s", { fallback: instances, unservedTimeoutMs: 10 });
  expect([config.documents, config.stale, service.pick()?.id, service.stale]).toEqual([
    published,
    true,
    "one",
    true,
  ]);
  await expect(config.publish({ b: "x" })).rejects.toBeInstanceOf(Unavailable);
  const operator = await open(await startNode(node.store, { historyId: old, port: node.port }));
  await eventually(() => config.documents.b === "newer" && !service.stale);
  expect([config.stale, service.instances]).toEqual([false, []]);
  const { path } = await registering;
  expect(await operator.get(path)).toBeDefined();
  await app.close();
  expect(await operator.get(path)).toBeUndefined();
});

it("a fallback that is damaged, of another path or invalid is ignored with a warning", async () => {
  const { client, config, service } = await running();
  using warn = vi.spyOn(process, "emitWarning").mockReturnValue();
  for (const fallback of [
    config.snapshot.slice(0, 30),
    service.snapshot,
    config.snapshot.replace('"1"', "1"),
  ])
    expect((await client.config("/c", schemas, { fallback })).documents).toEqual(published);
  expect(warn).toHaveBeenCalledTimes(3);
});

it("a default replaces a deleted document with a warning, unless the removal was published", async () => {
  const { client, config } = await running();
  using warn = vi.spyOn(process, "emitWarning").mockReturnValue();
  await config.publish({ b: undefined });
  expect([config.documents.b, warn.mock.calls]).toEqual(["default", []]);
  await config.publish({ b: published.b });
  await client.delete("/c/b");
  await eventually(() => config.documents.b === "default");
  expect((await client.config("/c", schemas)).documents).toEqual(config.documents);
  expect(warn).toHaveBeenCalledExactlyOnceWith(
    expect.stringContaining("key of b was deleted"),
    expect.anything(),
  );
});

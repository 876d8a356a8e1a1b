import { expect, it } from "vitest";
import type { WatchEvent } from "#sdk";
import { LocalCluster } from "./local-cluster.ts";

it("watches that receive the same event get separate copies of the value", async () => {
  await using cluster = await LocalCluster.start({ nodes: 1 });
  await using quorate = await cluster.connect();
  const { revision } = await quorate.put("/shared", "before");
  const options = { fromRevision: revision + 1, previous: true };
  const watches = Array.from({ length: 3 }, () => quorate.watch("/shared", options));
  const events = Promise.all(watches.map((watch) => watch.next()));
  await quorate.put("/shared", "after");
  const values = (await events).map(({ value }: IteratorResult<WatchEvent, undefined>) => [
    value?.entry?.value,
    value?.previous?.value,
  ]);
  const texts = (): string[] =>
    values.map((pair) => pair.map((each) => Buffer.from(each ?? []).toString()).join());
  expect(texts()).toEqual(["before", "before", "before"].map((before) => `after,${before}`));
  for (const each of values[0] ?? []) each?.fill(0x78);
  expect(texts()).toEqual(["xxxxx,xxxxxx", "after,before", "after,before"]);
});

import { afterAll, beforeAll, expect, it } from "vitest";
import type { Quorate } from "#sdk";
import { eventually } from "../eventually.ts";
import { LocalCluster } from "./local-cluster.ts";

// What only real processes can show. The timing and the variants of a failover are in test/scenarios.

let cluster: LocalCluster;
beforeAll(async () => {
  cluster = await LocalCluster.start();
});
afterAll(() => cluster?.[Symbol.asyncDispose]());

it("the cluster accepts writes after its leader is killed, and the killed node rejoins", async () => {
  await using quorate = await cluster.connect();
  const lock = await quorate.lock("/lock");
  const killed = await cluster.killLeader();
  await quorate.put("/failover", "after", { fence: lock });
  expect(await cluster.waitForLeader()).not.toBe(killed);
  cluster.launch(killed);
  await cluster.waitForAgreement();
});

it("no acknowledged write is lost from the real files when all nodes are killed at once under load", async () => {
  const acknowledged: string[] = [];
  let stopped = false;
  const write = async (quorate: Quorate, lane: number): Promise<void> => {
    for (let i = 0; !stopped; i++) acknowledged.push((await quorate.put(`/load/${lane}/${i}`, "")).path);
  };
  await using quorate = await cluster.connect();
  const load = Promise.all(Array.from({ length: 32 }, (_, lane) => write(quorate, lane)));
  await eventually(() => acknowledged.length >= 1_000, "a thousand writes");

  await Promise.all(Array.from({ length: cluster.size }, (_, i) => cluster.kill(i)));
  const before = acknowledged.length;
  for (let i = 0; i < cluster.size; i++) cluster.launch(i);
  await eventually(() => acknowledged.length >= before + 200, "writes after the restart");
  stopped = true;
  await load;

  const found: string[] = [];
  for await (const { path } of quorate.walk("/load")) found.push(path);
  expect(found.sort()).toEqual(acknowledged.sort());
  await cluster.waitForAgreement();
});

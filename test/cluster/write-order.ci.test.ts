import type { Quorate } from "@quorate/sdk";
import { expect, it } from "vitest";
import { eventuallyPasses } from "../eventually.js";
import { LocalCluster } from "./local-cluster.js";

const longTimeout = { requestTimeoutMs: 120_000 };

/** Issues puts without awaiting them, some of them invalid, and checks the revisions of the valid ones. */
async function expectOrdered(
  client: Quorate,
  count: number,
  meanwhile?: () => Promise<unknown>,
): Promise<void> {
  // The cluster has agreed on its feature level once it has a history ID.
  await eventuallyPasses(async () => expect((await client.status()).historyId).toBeTruthy());
  const invalid: Promise<void>[] = [];
  const puts = Array.from({ length: count }, (_, n) => {
    if (n % 100 === 0) invalid.push(expect(client.put("/a//b", "")).rejects.toThrow("/a//b"));
    return client.put("/progress", String(n));
  });
  await puts[0];
  await meanwhile?.();
  const revisions = (await Promise.all(puts)).map(({ revision }) => revision);
  await Promise.all(invalid);
  expect(revisions).toEqual([...revisions].sort((a, b) => a - b));
  expect((await client.get("/progress"))?.version).toBe(count);
}

it("pipelined writes keep their order under a rate limit", async () => {
  await using cluster = await LocalCluster.start({
    nodes: 1,
    flags: ["--user-requests-per-second-max", "300"],
  });
  await using client = await cluster.connect(longTimeout);
  await expectOrdered(client, 800);
});

it("pipelined writes keep their order when the leader is killed", async () => {
  await using cluster = await LocalCluster.start({ defaultTimeouts: true });
  await using client = await cluster.connect(longTimeout);
  const leader = await cluster.leader();
  await expectOrdered(client, 20_000, () => cluster.kill(leader));
});

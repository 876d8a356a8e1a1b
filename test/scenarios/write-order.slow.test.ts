import { expect, it } from "vitest";
import { scenario } from "../simulator/scripts/scenario.ts";

/** Issues puts without awaiting them, some of them invalid, and checks the revisions of the valid ones. */
async function expectOrdered({ connect }, count: number, meanwhile = () => undefined): Promise<void> {
  const client = await connect({ requestTimeoutMs: 120_000 });
  const invalid = [];
  const puts = Array.from({ length: count }, (_, n) => {
    if (n % 100 === 0) invalid.push(expect(client.put("/a//b", "")).rejects.toThrow("/a//b"));
    return client.put("/progress", String(n));
  });
  await puts[0];
  meanwhile();
  const revisions = (await Promise.all(puts)).map(({ revision }) => revision);
  await Promise.all(invalid);
  expect(revisions).toEqual(revisions.toSorted((a, b) => a - b));
  expect((await client.get("/progress")).version).toBe(count);
}

it("pipelined writes keep their order under a rate limit", () =>
  scenario((scene) => expectOrdered(scene, 800), {
    nodes: 1,
    flags: { "user-requests-per-second-max": "300" },
  }));

it("pipelined writes keep their order when the leader is killed", () =>
  scenario((scene) => expectOrdered(scene, 10_000, () => scene.cluster.kill(scene.cluster.leader))));

it("a stream of writes keeps its order while a follower's connections to the leader are reset", () =>
  scenario(
    async ({ cluster, connect, advance }) => {
      const [follower] = cluster.followers;
      const client = await connect({ at: follower });
      const revisions = client.run(async (quorate, sleep) => {
        const puts = [];
        for (let n = 0; n < 500; n++, await sleep(4)) puts.push(quorate.put("/a", String(n)));
        return (await Promise.all(puts)).map(({ revision }) => revision);
      });
      for (let round = 0; round < 4; round++) {
        await advance(400);
        cluster.reset(follower, cluster.leader);
      }
      expect(await revisions).toEqual((await revisions).toSorted((a, b) => a - b));
    },
    { latencyMs: 5 },
  ));

import { describe, expect, it } from "vitest";
import { FakeLink } from "../../test-support/fake-link.ts";
import { scriptedCluster } from "../../test-support/scripted-cluster.ts";
import { steadyClock } from "../../test-support/steady-clock.ts";

steadyClock();

const { startNode, open } = scriptedCluster();

describe.each([true, false])("a page that takes longer than the timeout, session %s", (session) => {
  /** The page has 1.6 MB, and takes 1.6 s. */
  async function onSlowLink() {
    const node = await startNode();
    const writer = await open(node);
    await Promise.all(Array.from({ length: 16 }, (_, i) => writer.put(`/d/${i}`, Buffer.alloc(100_000))));
    const link = await FakeLink.to(node);
    link.downloadBytesPerMs = 1_000;
    return {
      link,
      client: await open(link.endpoint, { session, followLeader: false, requestTimeoutMs: 700 }),
    };
  }

  it("arrives over a slow link", async () => {
    const { client } = await onSlowLink();
    expect((await client.list("/d")).nodes).toHaveLength(16);
  });

  it("fails at an explicit timeout", async () => {
    const { client } = await onSlowLink();
    await expect(client.list("/d", { timeoutMs: 300 })).rejects.toMatchObject({ code: "DEADLINE_EXCEEDED" });
  });

  it("fails when the link stops", async () => {
    const { client, link } = await onSlowLink();
    await client.get("/missing", { timeoutMs: 10_000 });
    const page = client.list("/d");
    setTimeout(() => link.darken(), 300);
    await expect(page).rejects.toMatchObject({
      code: expect.stringMatching(/DEADLINE_EXCEEDED|UNAVAILABLE/),
    });
    link.heal();
  });
});

import { expect, it } from "vitest";
import { scenario } from "../simulator/scripts/scenario.ts";

const KEPT = 100;

it("a watch that missed compacted history converges on the current state without a relist by the application", () =>
  scenario(
    async ({ cluster, connect, until }) => {
      const [away] = cluster.followers;
      const client = await connect({ at: cluster.leader });
      for (let i = 0; i < 20; i++) await client.put(`/w/${i}`, "0");
      const options = { recursive: true, initial: true, onCompacted: "relist", unservedTimeoutMs: Infinity };
      const watch = (await connect({ at: away, session: false })).observe("/w", options);
      await until(() => watch.events.length === 20);

      const { appliedIndex } = await cluster.status(away);
      cluster.kill(away);
      for (let i = 0; i < 10; i++) await client.delete(`/w/${i}`);
      for (let i = 0; i < 50; i++) await client.put(`/w/${10 + (i % 5)}`, String(i));
      const { revision: missed } = await client.put("/w/end", "1");
      // A node that caught up from entries, rather than from a snapshot, could deliver every event.
      const isGone = ({ compactedRevision, logFirstIndex }) =>
        compactedRevision >= missed && logFirstIndex > appliedIndex + 1;
      for (const name of [cluster.leader, ...cluster.followers]) {
        await until(async () => (await client.put("/elsewhere", "")) && isGone(await cluster.status(name)));
      }

      cluster.start(away);
      await until(() => watch.events.some(({ path }) => path === "/w/end"));
      const { revision } = await client.put("/w/end", "2");
      await until(() => watch.revision === revision);
      const state = new Map(watch.events.map(({ path, entry }) => [path, entry?.text()]));
      const { nodes } = await client.list("/w");
      expect([...state].filter(([, text]) => text !== undefined).sort()).toEqual(
        nodes.map(({ path, entry }) => [path, entry.text()]).sort(),
      );
      expect(watch.events.filter(({ synthesized }) => synthesized)).toHaveLength(10 + 5 + 1);
    },
    { historyRevisionsKept: KEPT, logEntriesKept: [KEPT] },
  ));

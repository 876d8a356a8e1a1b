import { expect, it } from "vitest";
import { scenario } from "../simulator/scripts/scenario.ts";

it.each([
  [19_000, 0],
  [21_000, 1],
])("after %i ms without use, a mutation without a session is preceded by %i pings", (unusedMs, pings) =>
  scenario(async ({ cluster, connect, advance, countTraffic }) => {
    const client = await connect({ at: cluster.leader, session: false });
    await client.put("/a", "1");
    await advance(unusedMs);
    const traffic = countTraffic();
    await client.put("/a", "2");
    expect(traffic().pings).toBe(pings);
  }),
);

it("a mutation without a session succeeds after a NAT has forgotten its unused connection", () =>
  scenario(async ({ cluster, connect, advance, now }) => {
    const client = await connect({ session: false });
    await client.put("/a", "1");
    await advance(21_000);
    cluster.forget("clients", cluster.names);
    const calledMs = now();
    await client.put("/a", "2");
    expect(now() - calledMs).toBeLessThan(2_000);
  }));

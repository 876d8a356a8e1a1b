import { expect, it } from "vitest";
import { scenario } from "../simulator/scripts/scenario.ts";
import { Footprint } from "../simulator/world/footprint.ts";

// A session's stream reports the members. A client without one lists them when a node has served it.

it("a client without a session discovers the other members through its calls, and lists them only once", () =>
  scenario(async ({ cluster, connect, advance, countTraffic }) => {
    const [given] = cluster.followers;
    const client = await connect({ at: given, session: false, followLeader: true });
    await client.put("/a", "1");
    await advance(100);

    const traffic = countTraffic();
    await client.get("/a");
    await advance(100);
    expect(traffic().requests).toBe(1);

    cluster.kill(given);
    expect((await client.get("/a"))?.text()).toBe("1");
  }));

it("a client without a session discovers the other members through its watches, which fail over to them", () =>
  scenario(async ({ cluster, connect, advance, until }) => {
    const [given] = cluster.followers;
    const watch = (await connect({ at: given, session: false, followLeader: true })).observe("/a");
    await advance(100);

    cluster.kill(given);
    const { revision } = await (await connect({ at: cluster.leader })).put("/a", "2");
    await until(() => watch.revision === revision);
    expect(watch.events).toMatchObject([{ kind: "put", path: "/a" }]);
  }));

it("a list of the members that times out leaves no ping that would keep the process alive", () =>
  scenario(async ({ cluster, connect, advance }) => {
    const client = await connect({ path: "balancer", session: false });
    client.process.footprint = new Footprint();
    await client.get("/a");
    await advance(6_000);
    await client.get("/a");
    cluster.freeze(cluster.names);
    await advance(1_250);
    expect(client.process.footprint.describe(({ keepsAlive }) => keepsAlive)).toEqual([]);
  }));

it.each([1, 2, 3])(
  "a put avoids the connection on which a list of the members has timed out (seed %i)",
  (seed) =>
    scenario(
      async ({ cluster, connect, advance }) => {
        const client = await connect({ path: "balancer", session: false });
        await client.get("/a");
        await advance(6_000);
        await client.get("/a");
        cluster.forget("clients", cluster.names);
        await advance(3_000);
        await client.put("/a", "1");
        expect((await client.get("/a"))?.text()).toBe("1");
      },
      { seed },
    ),
);

import { expect, it } from "vitest";
import { scenario } from "../simulator/scripts/scenario.ts";

it.each([
  ["stays open", () => undefined],
  ["breaks", (cluster) => cluster.reset("clients", cluster.names)],
])("while a session whose stream %s finds no quorum, watches say so and other calls go on", (_, disturb) =>
  scenario(async ({ cluster, connect, advance, until }) => {
    const client = await connect();
    await client.put("/a", "1");
    const earlier = client.observe("/a", { unservedTimeoutMs: 4_000 });
    await advance(1_000);
    for (const name of cluster.names) cluster.cut(name);
    disturb(cluster);
    await until(() => earlier.error, 8_000);
    const later = client.observe("/a", { unservedTimeoutMs: 1_000 });
    await until(() => later.error, 1_100);
    expect([earlier.error.code, later.error.code]).toEqual(["NO_QUORUM", "NO_QUORUM"]);
    await client.status(undefined, { timeoutMs: 1_000 });
    expect((await client.get("/a", { consistency: "serializable", timeoutMs: 1_000 })).text()).toBe("1");
  }),
);

it("a session sends each node one hello during an outage, and the first with a quorum welcomes it", () =>
  scenario(async ({ cluster, connect, advance, until, countTraffic }) => {
    const client = await connect({ at: cluster.names, sessionTtlMs: 30_000 });
    const heals = cluster.names.map((name) => cluster.cut(name));
    await advance(2_000);
    const traffic = countTraffic();
    cluster.reset("clients", cluster.names);
    await advance(12_000);
    for (const heal of heals) heal();
    await until(() => cluster.leader);
    await until(() => client.state === "connected", 500);
    expect(traffic().hellos).toBe(3);
  }));

it("a watch does not time out after the outage because its session's handshake has spanned it", () =>
  scenario(async ({ cluster, connect, advance, until }) => {
    const client = await connect({ path: "balancer", followLeader: false, sessionTtlMs: 60_000 });
    const watch = client.observe("/a");
    await advance(1_000);
    const thaw = cluster.freeze(cluster.names);
    cluster.reset("clients", cluster.names);
    await advance(18_000);
    thaw();
    await client.put("/a", "1");
    await until(() => watch.revision || watch.error, 20_000);
    expect(watch.error).toBeUndefined();
  }));

it("a session that expired in an outage is replaced promptly, although an unused connection is still dead", () =>
  scenario(async ({ cluster, connect, advance, until }) => {
    const states = [];
    const client = await connect({ sessionTtlMs: 1_500, onStateChange: (state) => void states.push(state) });
    await advance(10_000);
    await client.put("/a", "");
    await advance(1_000);
    cluster.cut([cluster.names[0]], "clients");
    const heal = cluster.cut(cluster.names, "clients");
    await advance(2_000);
    heal();
    await until(() => states.includes("expired"));
    await advance(2_000);
    expect(states).toEqual(["connected", "suspended", "expired", "connected"]);
  }));

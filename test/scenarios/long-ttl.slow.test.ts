import { expect, it } from "vitest";
import { scenario } from "../simulator/scripts/scenario.ts";

const MINUTE_MS = 60_000;
const YEAR_MS = 365 * 86_400_000;
const TTL_MS = 5 * MINUTE_MS;
const OUTAGE_MS = 20_000;

// Random runs are too short for a TTL that is longer than the minute by which an outage may prolong it.
it.each([
  ["ahead", YEAR_MS],
  ["behind", -YEAR_MS],
])("an idle key keeps its time and its deadline through a restart with clocks a year %s", (_how, byMs) =>
  scenario(async ({ cluster, connect, advance, now }) => {
    const client = await connect({ session: false });
    const sentMs = now();
    await client.put("/key", "", { ttlMs: TTL_MS });
    const { timeMs } = await client.get("/key");
    await advance(4 * MINUTE_MS - 1_000);
    cluster.kill(cluster.names);
    await advance(OUTAGE_MS);
    cluster.start(cluster.names);
    await advance(1);
    const correct = cluster.skewClock(cluster.names, byMs);
    await cluster.settled();
    await advance(sentMs + TTL_MS - 1_000 - now());
    expect(await client.get("/key")).toMatchObject({ timeMs });

    await client.put("/skewed", "");
    correct();
    await client.put("/later", "");
    const distanceMs = async (path) => Math.abs((await client.get(path)).timeMs - timeMs);
    expect(await distanceMs("/skewed")).toBeGreaterThan(YEAR_MS / 2);
    expect(await distanceMs("/later")).toBeLessThan(2 * TTL_MS);

    await advance(sentMs + TTL_MS + OUTAGE_MS + MINUTE_MS - now());
    expect(await client.get("/key")).toBeUndefined();
  }),
);

import { setTimeout as sleep } from "node:timers/promises";
import { median } from "../../../bench/statistics.ts";
import { type Checks, must } from "../checks.ts";
import type { Needed } from "../programs.ts";
import type { Store } from "../store.ts";
import { TTL_SECONDS } from "./configuration.ts";
import { Ensemble } from "./ensemble.ts";
import { Writers } from "./writers.ts";

/** Time by which a primary that cannot renew its lease has lost it and been replaced. */
const FAILOVER_MS = (TTL_SECONDS + 10) * 1_000;

const seconds = (ms: number): string => `${(ms / 1_000).toFixed(1)} s`;

const postgresql = "apt-get install postgresql";
export const needed: readonly Needed[] = [
  { program: "patroni", from: "apt-get install patroni" },
  { program: "postgres", from: postgresql },
  { program: "psql", from: postgresql },
];

/**
 * Checks that Patroni keeps a three-member PostgreSQL cluster available while its members and the store's
 * nodes are killed.
 */
export async function tryPatroni(store: Store, checks: Checks, failovers: number): Promise<void> {
  await using ensemble = await Ensemble.start(store.endpoints);
  await checks.that("three members make a cluster", async () => {
    const { primary } = await ensemble.whole();
    await ensemble.sql(primary, "CREATE TABLE rows (n bigint PRIMARY KEY)");
    return undefined;
  });
  const writers = new Writers(ensemble.members);
  await writers.next();

  await checks.that("patronictl switches over to a replica", async () => {
    const { primary, standby } = await ensemble.whole();
    const [, tookMs] = await Promise.all([
      ensemble.control("switchover", "--candidate", standby.name, "--force"),
      writers.next(primary.name),
    ]);
    must((await ensemble.whole()).primary === standby, "another one became the primary");
    return `no writes for ${seconds(tookMs)}`;
  });

  await checks.that("a killed leader of the store causes no failover", async () => {
    const before = writers.latest;
    const fromMs = performance.now();
    const killed = await store.killLeader();
    await sleep(FAILOVER_MS);
    store.system.launch(killed);
    await store.system.whole();
    must(writers.latest?.timeline === before?.timeline, "there was a failover");
    return `no writes for ${seconds(writers.longestGapMs(fromMs))}`;
  });

  await checks.that("while paused, a killed primary is not replaced", async () => {
    await ensemble.control("pause", "--wait");
    const { primary } = await ensemble.whole();
    const before = writers.latest;
    await primary.kill();
    await sleep(FAILOVER_MS);
    const after = writers.latest;
    primary.start();
    // While paused, Patroni does not manage PostgreSQL.
    await ensemble.control("resume", "--wait");
    await writers.next();
    must(after?.timeline === before?.timeline, "it was replaced");
    return undefined;
  });

  const times: number[] = [];
  await checks.that(`${failovers} killed primaries are replaced, one after the other`, async () => {
    while (times.length < failovers) {
      const { primary, standby } = await ensemble.whole();
      const replaced = writers.next(primary.name);
      await primary.kill();
      times.push(await replaced);
      must(writers.latest?.member === standby.name, "not by the synchronous replica");
      console.log(`       ${primary.name} by ${standby.name}: ${seconds(times.at(-1) ?? 0)}`);
      primary.start();
    }
    return `median ${seconds(median(times))}, longest ${seconds(Math.max(...times))}`;
  });

  await checks.that("no two members took rows at the same time", () => {
    must(writers.faults.length === 0, writers.faults.slice(0, 5).join("; "));
    return `${writers.rows.size} rows`;
  });
  await checks.that("every acknowledged row is there", async () => {
    const { primary } = await ensemble.whole();
    await writers.end();
    const there = new Set((await ensemble.sql(primary, "SELECT n FROM rows")).split("\n").map(Number));
    const lost = [...writers.rows.keys()].filter((row) => !there.has(row));
    must(
      lost.length === 0,
      `${lost.length} of ${writers.rows.size} are lost, ${lost.slice(0, 5)} among them`,
    );
    return `${writers.rows.size} rows`;
  });
}

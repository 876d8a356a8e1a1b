import { mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { eventually, sleep } from "../../eventually.ts";
import { type Figures, type Outcome, outcomeOf } from "../comparison/outcome.ts";
import { compileZooKeeperLoad } from "../drivers/zookeeper.ts";
import { QuorateSystem } from "../systems/quorate.ts";
import type { Installed, System } from "../systems/system.ts";
import { type Fault, faults, partition } from "./faults.ts";
import { GapMeter, lengthMs } from "./gap-meter.ts";
import { succession } from "./leaderships.ts";
import type { Trial } from "./trial.ts";
import { writers } from "./writers.ts";

/**
 * Number of failovers for Quorate and for the other systems. The others elect so slowly that a few samples
 * suffice.
 */
const TRIES = { usual: 20, quick: 3 };
const PEER_TRIES = { usual: 5, quick: 1 };
/** Number of network partitions for Quorate. Their effect is similar to that of a frozen leader. */
const PARTITIONS = { usual: 10, quick: 2 };
/**
 * Estimated duration of one Quorate failover, including the pause and restart, and of starting all systems.
 */
const TRY_SECONDS = 4;
const START_SECONDS = 12;
/** Time allowed for a new client to find the leader and reach full throughput. */
const REST_MS = 1_100;
/** How long to write before the fault, and after writes succeed again. */
const BEFORE_MS = 300;
const AFTER_MS = 700;
/** A system that has not recovered within this time is considered unable to recover. */
const BACK_MS_MAX = 60_000;

const figures = {
  gapMs: "longest gap ms",
  usualMs: "longest before the fault ms",
  missedMs: "failure detected after ms",
  electedMs: "new leader after ms",
};

/** Measures the longest gap between acknowledged writes when the leader exits or hangs. */
export function failover(name: keyof typeof faults): Trial {
  const fault: Fault = faults[name];
  return {
    title: `failover: ${fault.title}`,
    figures,
    seconds: (quick) =>
      START_SECONDS +
      TRY_SECONDS * (quick ? TRIES.quick : TRIES.usual) +
      2 * fault.peerSeconds * (quick ? PEER_TRIES.quick : PEER_TRIES.usual),
    run: (installed, quick) =>
      runAlternately(
        installed.map((each) => {
          const tries = each.name === "quorate" ? TRIES : PEER_TRIES;
          return runFailovers(each, fault.inject, quick ? tries.quick : tries.usual);
        }),
      ),
  };
}

/** The longest time without an acknowledged write when the leader is partitioned. */
export const partitioned: Trial = {
  title: `failover: ${partition.title}`,
  figures,
  seconds: (quick) => TRY_SECONDS * (quick ? PARTITIONS.quick : PARTITIONS.usual),
  run: async ([own, ...peers], quick) => [
    ...(await runAlternately([
      runFailovers(
        { name: "quorate", title: own?.title ?? "", start: () => QuorateSystem.start({ proxied: true }) },
        partition.inject,
        quick ? PARTITIONS.quick : PARTITIONS.usual,
      ),
    ])),
    ...peers.map(() => ({
      unmeasured: "its nodes name one address for all, so one link cannot be cut alone",
    })),
  ],
};

/** The failovers of one system. It yields after each. */
type Series = AsyncGenerator<void, Outcome<Figures>>;

/** Runs one failover of each system per round, so that a slow machine affects all alike. */
async function runAlternately(series: readonly Series[]): Promise<Outcome<Figures>[]> {
  const outcomes: Outcome<Figures>[] = [];
  const unfinished = new Map(series.entries());
  while (unfinished.size > 0) {
    for (const [index, each] of unfinished) {
      const step = await each.next();
      if (!step.done) continue;
      outcomes[index] = step.value;
      unfinished.delete(index);
    }
  }
  return outcomes;
}

async function* runFailovers<Of extends System>(
  { name, title, start }: Pick<Installed, "name" | "title"> & { readonly start: () => Promise<Of> },
  inject: (system: Of, leader: number) => () => Promise<void>,
  tries: number,
): Series {
  const runs: Figures[] = [];
  const { client } = writers[name];
  try {
    const dir = mkdtempSync(join(tmpdir(), "failover-"));
    if (name === "zookeeper") await compileZooKeeperLoad(dir);
    await using system = await start();
    for (let i = 0; i < tries; i++) {
      runs.push(await failOver(system, inject, dir));
      yield;
    }
  } catch (error) {
    process.stderr.write(`${title}: ${error}\n`);
    return outcomeOf(client, runs, String(error));
  }
  return outcomeOf(client, runs);
}

/** Triggers one failover and waits until the system has fully recovered. */
async function failOver<Of extends System>(
  system: Of,
  inject: (system: Of, leader: number) => () => Promise<void>,
  dir: string,
): Promise<Figures> {
  const { leader } = await system.status();
  const { mend, atMs, ...gaps } = await written(system, () => inject(system, leader), dir);
  await mend();
  await system.whole();
  return { ...gaps, ...(system instanceof QuorateSystem ? succession(system.cluster, leader, atMs) : {}) };
}

/** Writes before, during and after a fault. */
async function written(system: System, inject: () => () => Promise<void>, dir: string) {
  const meter = new GapMeter();
  await using _writer = await writers[system.name].begin(system.endpoints, meter, dir, system.sdk);
  const beganMs = Date.now();
  await eventually(() => meter.last > beganMs, "the first write", BACK_MS_MAX);
  await sleep(REST_MS);
  meter.takeLongest();
  await sleep(BEFORE_MS);
  const usualMs = lengthMs(meter.takeLongest());
  const atMs = Date.now();
  const mend = inject();
  await eventually(() => meter.last > atMs + AFTER_MS, "writes after the fault", BACK_MS_MAX);
  return { gapMs: lengthMs(meter.takeLongest()), usualMs, mend, atMs };
}

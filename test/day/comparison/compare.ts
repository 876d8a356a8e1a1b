import { table } from "../../bench/table.ts";
import { sleep } from "../../eventually.ts";
import type { Scope } from "../../proxies/proxied-cluster.ts";
import { faults } from "../faults.ts";
import { Deployment } from "./deployment.ts";
import { type Figures, figureNames, judgeRuns, rounded } from "./verdict.ts";

/** Runs of each release. While the machine is slow, clients of any release dial several times as often. */
const ROUNDS = 3;
/** Time for clients to choose a node, after a fault. */
const SETTLE_MS = 5_000;
/** Time for new clients to measure their distance to the nodes. */
const WARM_UP_MS = 25_000;
const IDLE_MS = 15_000;
/** How long the watcher is paused: less than the default session TTL. */
const PAUSE_MS = 5_000;
/** Long enough for an election, and short enough for every session to survive. */
const FAULT_MS = 3_000;
/** The number of distinct errors printed for a release in a phase. */
const ERRORS_MAX = 3;

interface Phase {
  readonly name: string;
  readonly hasFaults: boolean;
  readonly run: (deployment: Deployment) => Promise<void>;
}

// The burst is measured separately, because its cost would hide a rise in the idle cost.
const phases: readonly Phase[] = [
  { name: "no faults, idle", hasFaults: false, run: () => sleep(IDLE_MS) },
  {
    name: "no faults, burst",
    hasFaults: false,
    async run(deployment) {
      deployment.signal("paused", "SIGSTOP");
      deployment.signal("workers", "SIGUSR2");
      await sleep(PAUSE_MS);
      deployment.signal("paused", "SIGCONT");
      await sleep(SETTLE_MS);
    },
  },
  { name: "faults", hasFaults: true, run: injectFaults },
  // The clients now have the connections and the dial budgets that the first faults have left.
  { name: "faults, again", hasFaults: true, run: injectFaults },
];

async function injectFaults({ cluster }: Deployment): Promise<void> {
  for (const fault of ["leader frozen", "leader killed", "upgrade"] as const) {
    await faults[fault](cluster, FAULT_MS);
    await sleep(SETTLE_MS);
  }
}

type Say = (line: string) => void;

/**
 * Runs two built checkouts, prints their figures, and returns the reasons why the newer one fails. They run
 * in turn: a release that overloads the machine would otherwise make the other one fail too.
 */
export async function compare(
  oldCheckout: string,
  newCheckout: string,
  ttlMs: number,
  say: Say,
): Promise<string[]> {
  const olds: Figures[][] = [];
  const news: Figures[][] = [];
  const releases = [
    { label: "new", checkout: newCheckout, runs: news },
    { label: "old", checkout: oldCheckout, runs: olds },
  ];
  for (let round = 1; round <= ROUNDS; round++) {
    for (const { label, checkout, runs } of releases)
      runs.push(await runPhases(checkout, ttlMs, (line) => say(`${label} ${round}/${ROUNDS}: ${line}`)));
    releases.reverse();
  }
  return phases.flatMap(({ name, hasFaults }, index) => {
    const older = olds.flatMap((run) => run[index] ?? []);
    const newer = news.flatMap((run) => run[index] ?? []);
    const rows = figureNames.map((row) => [
      row,
      ...[older, newer].map((runs) => runs.map((run) => rounded(run[row])).join(", ")),
    ]);
    console.log(`${table([[name, "old", "new"], ...rows])}\n`);
    return judgeRuns(older, newer, hasFaults).map((finding) => `${name}: ${finding}`);
  });
}

async function runPhases(checkout: string, ttlMs: number, say: Say): Promise<Figures[]> {
  const cleanups: (() => void | Promise<void>)[] = [];
  const scope: Scope = {
    onTestFinished: (cleanup) => cleanups.unshift(cleanup),
    skip(reason) {
      throw new Error(reason);
    },
  };
  try {
    const deployment = await Deployment.start(checkout, ttlMs, scope);
    await sleep(WARM_UP_MS);
    const figures: Figures[] = [];
    for (const { name, run } of phases) {
      say(name);
      figures.push(await deployment.measure(() => run(deployment)));
      for (const error of deployment.errors.slice(0, ERRORS_MAX)) say(error);
    }
    return figures;
  } finally {
    for (const cleanup of cleanups) await cleanup();
  }
}

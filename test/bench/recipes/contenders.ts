import { LocalCluster } from "../../cluster/local-cluster.js";
import { sleep } from "../../eventually.js";
import { inDigits, latenciesOf } from "../statistics.js";
import { Child } from "./child.js";
import { machineMs } from "./clock.js";
import type { Grant } from "./program.js";

const PROGRAMS = 20;
const CONTENDERS_EACH = 10;
const ACCIDENT_INTERVAL_MS = 10_000;
/**
 * Maximum milliseconds for a lock to pass from one owner to the next, unless a fault is injected in between.
 */
const UNDISTURBED_MS_MAX = 1_000;

/**
 * Runs 200 contenders for one lock while killing leaders and clients. Fencing tokens must strictly increase.
 */
export async function contenders(seconds: number): Promise<string> {
  await using cluster = await LocalCluster.start({ defaultTimeouts: true });
  const grants: Grant[] = [];
  const failures = new Map<string, number>();
  const start = (): Child =>
    new Child(
      cluster.endpoints,
      { kind: "contend", contenders: CONTENDERS_EACH, key: "/bench/lock" },
      (what) => {
        if ("token" in what) grants.push(what as Grant);
        else if ("failed" in what)
          failures.set(String(what.failed), (failures.get(String(what.failed)) ?? 0) + 1);
      },
    );
  const programs = Array.from({ length: PROGRAMS }, start);
  await Promise.all(programs.map(({ ready }) => ready));
  const untilMs = machineMs() + seconds * 1_000;
  let kills = 0;
  while (machineMs() < untilMs) {
    await sleep(Math.min(ACCIDENT_INTERVAL_MS, untilMs - machineMs()));
    if (machineMs() >= untilMs) break;
    kills += 1;
    if (kills % 2 === 0) {
      const killed = await cluster.killLeader();
      await sleep(1_000);
      cluster.launch(killed);
    } else {
      const index = kills % programs.length;
      await programs[index]?.kill();
      programs[index] = start();
    }
  }
  // A program exits only after each of its waiting clients has held the lock.
  await Promise.all(programs.map((program) => program.finish()));
  return report(grants, failures, kills);
}

function report(grants: readonly Grant[], failures: ReadonlyMap<string, number>, kills: number): string {
  const inOrder = grants.toSorted((a, b) => a.grantedMs - b.grantedMs);
  const handOvers: number[] = [];
  for (const [index, { token, grantedMs }] of inOrder.entries()) {
    const before = inOrder[index - 1];
    if (before === undefined) continue;
    if (token <= before.token) throw new Error(`token ${token} was granted after ${before.token}`);
    if (grantedMs < before.releasingMs)
      throw new Error(`token ${token} was granted before ${before.token} ended`);
    handOvers.push(grantedMs - before.releasingMs);
  }
  const usual = handOvers.filter((ms) => ms < UNDISTURBED_MS_MAX);
  const { p50Ms, p99Ms } = latenciesOf(usual.map((ms) => ms * 1_000));
  const failed = [...failures].map(([code, count]) => `${code} ${count}`).join(", ");
  return [
    `${PROGRAMS * CONTENDERS_EACH} contenders, ${kills} kills: ${grants.length} grants, each token once and in order`,
    `hand-over p50 ${inDigits(p50Ms)} ms, p99 ${inDigits(p99Ms)} ms; ${handOvers.length - usual.length} longer, by accidents, at most ${inDigits(Math.max(...handOvers))} ms`,
    `waits that failed: ${failed === "" ? "none" : failed}`,
  ].join("\n");
}

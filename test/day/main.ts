// Usage: npm run day -- [options]. See --help.
import yargs from "yargs";
import { hideBin } from "yargs/helpers";
import { leaveNothing } from "../bench/leave-nothing.ts";
import { table } from "../bench/table.ts";
import { root } from "../cli/cli-run.ts";
import { checkoutOf } from "../promises/checkout.ts";
import { previousRelease } from "../promises/released.ts";
import { EXIT_CODES, fail, wholeNumbers } from "../simulator/commands/arguments.ts";
import { Random } from "../simulator/world/random.ts";
import { compare } from "./comparison/compare.ts";
import { Day } from "./day.ts";
import { type FaultName, faults } from "./faults.ts";
import { runTraffic } from "./traffic/traffic.ts";

/** Fault duration as a multiple of the session TTL, chosen so that only some sessions survive. */
const FAULT_TTLS = { min: 0.2, max: 1.8 };
/** Every recipe must recover within this many session TTLs after a fault. */
const RECOVERY_TTLS = 2;
/** How many TTLs to keep waiting for a late recipe, in order to report its delay. */
const TIMEOUT_TTLS = 6;

const given = await yargs(hideBin(process.argv))
  .scriptName("npm run day --")
  .usage(
    "$0\n\nSends requests between applications while their cluster fails and is repaired. Then runs the recipes of the documentation on a cluster of three nodes to which everything happens, and says how soon each worked again.",
  )
  .option("minutes", { type: "number", default: 10, describe: "how long to go on with further faults" })
  .option("seed", { type: "number", default: 1, describe: "what the faults are drawn from" })
  .option("ttl", {
    type: "number",
    default: 10_000,
    describe: "TTL of the programs' sessions, in milliseconds",
  })
  .option("compare", {
    type: "string",
    array: true,
    describe:
      "[OLD [NEW]]: instead, run two commits or built checkouts and compare their costs; by default the previous release and this checkout. Needs Linux and nginx",
  })
  .check(({ compare = [] }) => compare.length <= 2 || "--compare takes at most two versions")
  .example("$0 --minutes 60 --seed 7", "an hour")
  .epilogue(
    "Exit code: 0 all is well, 1 a request failed, or a recipe did not work again within two TTLs, or did something wrong, or the comparison failed, 3 unusable arguments.",
  )
  .strict()
  .check(wholeNumbers({ minutes: 1, seed: 0, ttl: 1_000 }))
  .fail(fail)
  .version(false)
  .parse();

leaveNothing();
process.exitCode = await run().catch((error: Error) => fail(undefined, error));

async function run(): Promise<number> {
  const { minutes, seed, ttl: ttlMs } = given;
  const random = new Random(seed);
  const startedMs = performance.now();
  const say = (line: string): void => {
    process.stderr.write(`${((performance.now() - startedMs) / 1_000).toFixed(1).padStart(7)} s  ${line}\n`);
  };
  if (given.compare !== undefined) {
    const [older = previousRelease().version, newer = root] = given.compare;
    say(`old: ${older}, new: ${newer}`);
    const findings = await compare(checkoutOf(older), checkoutOf(newer), ttlMs, say);
    for (const finding of findings) console.log(finding);
    return findings.length === 0 ? EXIT_CODES.ok : EXIT_CODES.violated;
  }
  const failures = await runTraffic({ ttlMs, timeoutMs: TIMEOUT_TTLS * ttlMs, say });
  for (const failure of failures) console.log(failure);
  if (failures.length > 0) return EXIT_CODES.violated;
  const untilMs = performance.now() + minutes * 60_000;
  await using day = await Day.begin({ ttlMs, timeoutMs: TIMEOUT_TTLS * ttlMs, say });
  // The restore runs once: after every other fault has occurred, or when time is up.
  let isRestored = false;
  while (day.isHealthy && (performance.now() < untilMs || !isRestored)) {
    for (const fault of random.shuffled(Object.keys(faults) as FaultName[])) {
      if (!day.isHealthy || performance.now() >= untilMs) break;
      await day.injectFault(fault, random.between(FAULT_TTLS.min, FAULT_TTLS.max) * ttlMs);
    }
    if (day.isHealthy && !isRestored) await day.restore();
    isRestored = true;
  }
  if (day.isHealthy) await day.end();
  return report(day, RECOVERY_TTLS * ttlMs);
}

/** Prints the worst recovery time for each recipe and fault. Returns the exit code. */
function report({ recoveries, findings }: Day, withinMs: number): number {
  const names = [...new Set(recoveries.map(({ fault }) => fault))];
  const recipes = [...(recoveries[0]?.times.keys() ?? [])];
  const worstMs = (recipe: string, fault?: string): number => {
    const those = recoveries.filter((each) => fault === undefined || each.fault === fault);
    return Math.max(...those.map(({ times }) => times.get(recipe) ?? Number.POSITIVE_INFINITY));
  };
  const seconds = (ms: number): string => (Number.isFinite(ms) ? (ms / 1_000).toFixed(1) : "never");
  console.log(
    table([
      ["seconds until it worked again", ...names, "worst"],
      ...recipes.map((recipe) => [
        recipe,
        ...names.map((fault) => seconds(worstMs(recipe, fault))),
        seconds(worstMs(recipe)),
      ]),
    ]),
  );
  // The recovery limit does not apply to program startup.
  const ended = names.filter((fault) => fault !== "start");
  const late = recipes.filter(
    (recipe) => ended.some((fault) => worstMs(recipe, fault) > withinMs) || worstMs(recipe) === Infinity,
  );
  for (const recipe of late) console.log(`${recipe}: did not work again within ${seconds(withinMs)} s`);
  for (const finding of findings) console.log(finding);
  return late.length + findings.length === 0 ? EXIT_CODES.ok : EXIT_CODES.violated;
}

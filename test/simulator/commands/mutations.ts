import yargs from "yargs";
import { hideBin } from "yargs/helpers";
import { bundleSimulation, withBundleFolder } from "../build/bundle.ts";
import { type Caught, huntInSimulation } from "../mutations/hunt.ts";
import type { Mutation } from "../mutations/mutation.ts";
import { mutations } from "../mutations/registry.ts";
import { affectsServers, huntOnServers } from "../mutations/server-hunt.ts";
import { defaultWorkers, Pool } from "../run/pool.ts";
import { EXIT_CODES, fail, wholeNumbers } from "./arguments.ts";

/** Maximum number of seeds to try before a mutation counts as not caught. */
const SEEDS_MAX = 5_000;

const given = await yargs(hideBin(process.argv))
  .scriptName("npm run mutations --")
  .usage(
    "$0 [names..]\n\nPlants each known bug in the real code, and prints the invariant or assertion that detected it. A crash does not count.",
  )
  .option("seeds", {
    type: "number",
    default: SEEDS_MAX,
    describe: "seeds to try at most",
  })
  .option("first", {
    type: "number",
    default: 1,
    describe: "the first seed",
  })
  .option("workers", {
    type: "number",
    default: defaultWorkers,
    describe: "threads",
  })
  .option("servers", {
    type: "number",
    describe: "have real servers with the bug judged by quorate-jepsen, for so many seconds each",
  })
  .option("api", {
    choices: ["native", "etcd", "mixed"] as const,
    implies: "servers",
    describe: "with --servers: the API that clients use; by default the mutation's own, or native",
  })
  .option("list", { type: "boolean", default: false, describe: "only list the mutations" })
  .example("$0 vote-counted-twice", "one mutation")
  .example("$0 stale-token-accepted --servers 60", "the same bug in real servers")
  .epilogue("Exit code: 0 all caught, 1 some not, 3 unusable arguments.")
  .strictOptions()
  .check(wholeNumbers({ seeds: 1, first: 0, workers: 1, servers: 5 }))
  .fail(fail)
  .version(false)
  .parse();

const names = given._.map(String);
const unknown = names.filter((name) => !mutations.some((mutation) => mutation.name === name));
if (unknown.length > 0) fail(`no such mutation: ${unknown.join(", ")}; --list shows them all`);
const chosen = mutations.filter(
  (mutation) =>
    (names.length === 0 || names.includes(mutation.name)) &&
    (given.servers === undefined || affectsServers(mutation)),
);
/**
 * Number of mutations tested concurrently. Most are caught by their first seeds, so one thread per mutation
 * is the most efficient split. A test on real servers already uses every CPU.
 */
const lanes = given.servers === undefined ? Math.min(given.workers, chosen.length) : 1;
if (given.list) {
  for (const { name, wrong, violates } of chosen)
    console.log(`${name.padEnd(44)} ${violates.join(" ").padEnd(14)} ${wrong}`);
} else process.exitCode = await withBundleFolder(hunt).catch((error: Error) => fail(undefined, error));

/**
 * Notes when the violated invariant is not the expected one, which suggests a mistake in the mutation or a
 * checker.
 */
function surprise({ violates }: Mutation, { by }: Caught): string {
  if (given.servers !== undefined || violates.some((trip) => trip === by)) return "";
  return `, expected ${violates.join(" or ")}`;
}

async function huntOne(mutation: Mutation, folder: string): Promise<Caught | undefined> {
  if (given.servers !== undefined) {
    return huntOnServers(given.api === undefined ? mutation : { ...mutation, api: given.api }, given.servers);
  }
  const pool = new Pool(await bundleSimulation(folder, mutation), Math.floor(given.workers / lanes));
  return huntInSimulation(pool, given.first, given.seeds, mutation);
}

async function hunt(folder: string): Promise<number> {
  const seeds: number[] = [];
  const escaped: string[] = [];
  const test = async (mutation: Mutation): Promise<void> => {
    // If the simulation itself fails on one mutation, the others are still tested.
    const caught = await huntOne(mutation, folder).catch((error: Error) => {
      console.log(`${mutation.name}: ${error.message.split("\n", 1)[0]}`);
      return undefined;
    });
    if (caught === undefined) escaped.push(mutation.name);
    else if (caught.seeds !== undefined) seeds.push(caught.seeds);
    const verdict =
      caught === undefined ? "NOT CAUGHT" : `caught by ${caught.by}${surprise(mutation, caught)}`;
    const needed = caught?.seeds === undefined ? "" : `${caught.seeds} seed${caught.seeds === 1 ? "" : "s"}`;
    console.log(`${mutation.name.padEnd(44)} ${verdict.padEnd(28)} ${needed}`);
  };
  const remaining = chosen.values();
  await Promise.all(
    Array.from({ length: lanes }, async () => {
      for (const mutation of remaining) await test(mutation);
    }),
  );
  seeds.sort((a, b) => a - b);
  const median = seeds[Math.floor(seeds.length / 2)] ?? 0;
  console.log(
    `${chosen.length} mutations, ${chosen.length - escaped.length} caught; seeds needed: median ${median}, most ${seeds.at(-1) ?? 0}`,
  );
  if (escaped.length > 0) console.log(`not caught: ${escaped.join(", ")}`);
  return escaped.length > 0 ? EXIT_CODES.violated : EXIT_CODES.ok;
}

import { parseArgs } from "node:util";
import { commandOf } from "../../built-checkout.ts";
import { CLI } from "../../cli/cli-run.ts";
import { markdownTable } from "../../docs/markdown-table.ts";
import { oneOf, positive } from "../comparison/options.ts";
import { installedEtcd } from "../systems/etcd.ts";
import { findSystem } from "../systems/installed.ts";
import { baseline } from "../systems/quorate.ts";
import type { Installed } from "../systems/system.ts";
import { CommandRunner } from "./command-runner.ts";
import { RecipeRunner } from "./recipe-runner.ts";
import { featureTable, type Result } from "./report.ts";
import {
  type CommandName,
  commands,
  type FeatureName,
  features,
  loadOf,
  type RecipeName,
  type Row,
  recipes,
  rowsOf,
} from "./rows.ts";
import { inTurns, NO_EQUIVALENT, type Runner, type Timing } from "./turns.ts";

const recipeNames = Object.keys(recipes) as RecipeName[];
const commandNames = Object.keys(commands) as CommandName[];
const names = [...recipeNames, ...commandNames];

/** Before the first recipe, each cluster and load generator runs this row for that many slices. */
const FIRST_WARM_UP = { rows: rowsOf("mutex", "small", []), times: 20 };

const USAGE = `npm run bench -- features [options]
  --peers etcd        compare Quorate with etcd; by default it is measured alone
  --baseline FOLDER   also compare with another built checkout of Quorate; may be repeated
  --cases a,b         only these of the cases below; by default all, in under 3 minutes for each system
  --sizes large       only the small or the large size of each case
  --scale 1,10        multiply the amount of data; with several factors, also show how the cost grows
  --rounds 5          alternating slices of each system; by default 5, and 3 runs of a command
  --seconds 0.3       length of a slice
  --warm-up 0.5       length of the slices before a row of a recipe, which repeat until the rate is steady

Cases:
${names.map((name) => `  ${name.padEnd(20)}${features[name].title}`).join("\n")}

Examples:
  npm run bench -- features --peers etcd --baseline ../previous
  npm run bench -- features --cases discover,import --sizes small --scale 1,10

etcd, etcdctl and go are taken from PATH. test/bench/README.md says what each system does in each case.`;

/** Benchmarks each recipe and bulk command, and prints a Markdown table. A failure ends only its row. */
export async function benchFeatures(args: string[]): Promise<void> {
  const { values } = parseArgs({
    args,
    options: {
      peers: { type: "string", default: "" },
      baseline: { type: "string", multiple: true, default: [] },
      cases: { type: "string", default: names.join() },
      sizes: { type: "string", default: "small,large" },
      scale: { type: "string", default: "1" },
      rounds: { type: "string" },
      seconds: { type: "string", default: "0.3" },
      "warm-up": { type: "string", default: "0.5" },
      help: { type: "boolean", default: false },
    },
  });
  if (values.help) {
    process.stdout.write(`${USAGE}\n`);
    return;
  }
  const chosen = oneOf(names, values.cases);
  const sizes = oneOf(["small", "large"], values.sizes);
  const scales = values.scale.split(",").map((text) => positive("scale", text));
  scales.sort((a, b) => a - b);
  const rowsAmong = <Name extends FeatureName>(all: readonly Name[]): Row<Name>[] =>
    all
      .filter((name) => chosen.includes(name))
      .flatMap((name) => sizes.flatMap((size) => rowsOf(name, size, scales)));
  const recipeTiming = {
    warmUpMs: positive("warm-up", values["warm-up"]) * 1_000,
    rounds: positive("rounds", values.rounds ?? "5"),
    sliceMs: positive("seconds", values.seconds) * 1_000,
  };
  const commandTiming = { warmUpMs: 0, rounds: positive("rounds", values.rounds ?? "3"), sliceMs: 0 };

  const contenders: { installed: Installed; cli?: string }[] = [
    { installed: await findSystem.quorate(), cli: CLI },
    ...values.baseline.map((folder) => ({
      installed: baseline(folder),
      cli: commandOf(folder, "quorate"),
    })),
  ];
  if (oneOf(["etcd"], values.peers).length > 0) contenders.push({ installed: await installedEtcd() });
  const systems = contenders.map(({ installed }) => installed);

  const results = await measureRecipes(systems, rowsAmong(recipeNames), recipeTiming);
  await using stack = new AsyncDisposableStack();
  const runners = contenders.map(({ installed, cli }) => stack.use(new CommandRunner(installed, cli)));
  // In the order of their data, so that each cluster is filled once.
  const commandRows = rowsAmong(commandNames).sort((a, b) => a.data - b.data);
  results.push(...(await measureRows(systems, runners, commandRows, commandTiming)));
  results.sort((a, b) => names.indexOf(a.name) - names.indexOf(b.name));
  process.stdout.write(`${markdownTable(featureTable(systems, results))}\n`);
}

async function measureRecipes(
  systems: readonly Installed[],
  rows: readonly Row<RecipeName>[],
  timing: Timing,
): Promise<Result[]> {
  if (rows.length === 0) return [];
  await using stack = new AsyncDisposableStack();
  const runners: RecipeRunner[] = [];
  for (const system of systems) runners.push(stack.use(new RecipeRunner(await system.start())));
  // In slices, because a process that was idle for long is slow again.
  const warmUp = { warmUpMs: 0, rounds: FIRST_WARM_UP.times, sliceMs: timing.warmUpMs };
  process.stderr.write("warming up\n");
  for (const row of FIRST_WARM_UP.rows) await inTurns(runners, row, warmUp);
  return await measureRows(systems, runners, rows, timing);
}

async function measureRows<Name extends FeatureName>(
  systems: readonly Installed[],
  runners: readonly Runner<Name>[],
  rows: readonly Row<Name>[],
  timing: Timing,
): Promise<Result[]> {
  const results: Result[] = [];
  for (const [at, row] of rows.entries()) {
    process.stderr.write(`${at + 1}/${rows.length} ${row.name}, ${loadOf(row)}\n`);
    const outcomes = await inTurns(runners, row, timing);
    for (const [i, outcome] of outcomes.entries()) {
      if (outcome === NO_EQUIVALENT || !("unmeasured" in outcome)) continue;
      process.stderr.write(`${systems[i]?.title} failed: ${outcome.unmeasured}\n`);
      process.exitCode = 1;
    }
    results.push({ ...row, outcomes });
  }
  return results;
}

import { join } from "node:path";
import type { CommandModule } from "yargs";
import { NEMESES } from "../nemeses/nemeses.ts";
import type { Nemesis } from "../nemeses/nemesis.ts";
import type { RunResults } from "../runs/results.ts";
import type { Workload } from "../workloads/workload.ts";
import { WORKLOADS } from "../workloads/workloads.ts";
import { directoryOf, drawSeed, execute } from "./execution.ts";
import {
  clientsOf,
  type FaultTarget,
  importWorkloads,
  type LoadArguments,
  namesOf,
  ownClusterOf,
  parseNemeses,
  parseWorkloads,
  withLoadOptions,
} from "./run-arguments.ts";

interface MatrixArguments extends LoadArguments {
  readonly workload: string;
  readonly nemesis: string;
  readonly once: boolean;
}

/** `quorate-jepsen matrix`: runs each combination of workload and nemesis separately. */
export const matrixCommand: CommandModule<object, MatrixArguments> = {
  command: "matrix",
  describe: "Run every workload under every nemesis, one after the other",
  builder: (yargs) =>
    withLoadOptions(yargs)
      .option("workload", {
        type: "string",
        default: "all",
        describe: `Comma-separated workloads: ${namesOf(WORKLOADS)}`,
      })
      .option("nemesis", {
        type: "string",
        default: "all",
        describe: `Comma-separated faults: ${namesOf(NEMESES)}; or none`,
      })
      .option("once", {
        type: "boolean",
        default: false,
        describe: "Use the fewest runs that cover each workload and each nemesis, instead of every pair",
      })
      .check((args) => {
        parseNemeses(args.nemesis, faultTargetOf(args));
        ownClusterOf(args);
        directoryOf(args.out);
        return true;
      })
      .example("$0 matrix --once", "Run each workload with each nemesis for a minute")
      .example(
        "$0 matrix --workload lock,counter --time-limit 30",
        "Run two workloads for 30 seconds per fault",
      )
      .epilogue(
        "Exit codes: the worst result of all runs: 0 ok, 1 illegal, 2 unknown, 3 input error, 4 an experiment failed.",
      ),
  handler: async (args) => {
    const directory = directoryOf(args.out);
    const seed = args.seed ?? drawSeed();
    const workloads = parseWorkloads(
      args.workload,
      args.secure,
      "native",
      await importWorkloads(args.workload),
    );
    const nemeses = parseNemeses(args.nemesis, faultTargetOf(args));
    const cluster = ownClusterOf(args);
    const pairs = args.once ? coveringPairs(workloads, nemeses, seed) : allPairs(workloads, nemeses);
    const experiments = pairs.map(([workload, nemesis]) => ({
      workloads: [workload] as const,
      nemeses: nemesis === undefined ? [] : [nemesis],
      cluster,
      timeLimitS: args["time-limit"],
      rate: args.rate,
      concurrency: clientsOf(args, 1),
      keys: args.keys,
      seed,
      directory: join(directory, `${workload.name}-${nemesis?.name ?? "none"}`),
    }));
    process.exit(await execute(experiments, (results) => console.log(row(results))));
  },
};

function faultTargetOf({ secure, with: kind }: MatrixArguments): FaultTarget {
  return { startsServers: true, secure, inContainers: kind === "containers" };
}

/** A workload and the nemesis to run it under, if any. */
type Pair = readonly [workload: Workload, nemesis: Nemesis | undefined];

function allPairs(workloads: readonly Workload[], nemeses: readonly Nemesis[]): Pair[] {
  if (nemeses.length === 0) return workloads.map((workload) => [workload, undefined]);
  return workloads.flatMap((workload) => nemeses.map((nemesis): Pair => [workload, nemesis]));
}

/**
 * Returns a minimal set of pairs that covers every workload and every nemesis. Different seeds give different
 * pairings.
 */
export function coveringPairs(
  workloads: readonly Workload[],
  nemeses: readonly Nemesis[],
  seed: number,
): Pair[] {
  return Array.from({ length: Math.max(workloads.length, nemeses.length) }, (_, at) => {
    const workload = workloads[at % workloads.length];
    if (workload === undefined) throw new RangeError("no workload to pair");
    return [workload, nemeses[(at + seed) % nemeses.length]];
  });
}

function row({ workloads, nemeses, verdict, operations, directory, reasons }: RunResults): string {
  const ok = Object.values(operations)
    .flatMap((functions) => Object.values(functions))
    .reduce((sum, count) => sum + count.ok, 0);
  const names = `${workloads.join(",").padEnd(12)} ${(nemeses.join(",") || "none").padEnd(18)}`;
  const why = verdict === "ok" ? "" : `  ${reasons[0]?.split("\n")[0] ?? ""}; see ${directory}`;
  return `${names} ${verdict.padEnd(8)} ${String(ok).padStart(7)} ok${why}`;
}

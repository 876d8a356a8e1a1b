import { parseArgs } from "node:util";
import type { SystemName } from "../systems/system.ts";
import type { StormOptions } from "../trials/trial.ts";
import { type TrialName, trials } from "../trials/trials.ts";
import { type CaseName, cases } from "./cases.ts";

const caseNames = Object.keys(cases) as CaseName[];
const trialNames = Object.keys(trials) as TrialName[];

/** Time limits of 30 minutes, and 8 for a quick run, minus a margin for steps that overrun. */
const SECONDS_MAX = { usual: 1_700, quick: 420 };

const USAGE = `npm run bench -- [options]
  --peers etcd,zookeeper  compare Quorate with these on this machine; by default it is measured alone
  --baseline FOLDER       also compare with another built checkout of Quorate; may be repeated
  --secure                also run the cases with the TLS and authentication that \`quorate init\` sets up
  --cases put,get         only these cases or trials; by default every case, in about 20 minutes
  --trials                every trial instead, in about 25 minutes
  --sizes 1,1000          run each case at these sizes of load instead of its own
  --rounds 9              alternating slices of each system; the medians count
  --seconds 0.5           length of a slice
  --quick                 three slices, and fewer failovers
  --output FILE           also write every run as JSON, after each case

For storm-restart and storm-kill:
  --clients 100           the size of the fleet
  --node-cores 0.2        limit each node's CPU time with a cgroup, which needs root; by default no limit
  --one-address           the clients know only the address of a TCP balancer
  --passwords             the clients also log in with a password

Cases, with their sizes of load:
${Object.entries(cases)
  .map(([name, { title, sizes, unit }]) => `  ${name.padEnd(20)}${title}; ${sizes.join(", ")} ${unit}`)
  .join("\n")}

Trials:
${trialNames.map((name) => `  ${name.padEnd(20)}${trials[name].title}`).join("\n")}

Examples:
  npm run bench -- --cases put --sizes 1000
  npm run bench -- --peers etcd,zookeeper --quick
  npm run bench -- --peers etcd,zookeeper --output results.json

etcd, go and h2load are taken from PATH; a peer that is missing says how to install it.
ZooKeeper's jars are taken from the directory in ZOOKEEPER_JARS, or else from /usr/share/java.
The report ends with the project's targets, and whether this run met them.
What --output wrote goes into docs/performance.md: npm run bench -- document FILE

Others, each with --help: checker, count, features, leak, start, storage, turns`;

/** The options of a comparison. */
export interface Options {
  readonly peers: readonly SystemName[];
  readonly baselines: readonly string[];
  /** Whether each case also runs on secured clusters. */
  readonly secure: boolean;
  readonly cases: readonly CaseName[];
  readonly trials: readonly TrialName[];
  /** The load sizes to run, or undefined for the sizes of each case. */
  readonly sizes: readonly number[] | undefined;
  readonly rounds: number;
  readonly measuredMs: number;
  readonly quick: boolean;
  /** Overall time limit in seconds. Cases run fewer rounds if necessary to meet it. */
  readonly secondsMax: number;
  readonly storm: StormOptions;
  readonly output: string | undefined;
}

/** Parses the command line. For `--help`, prints the usage and returns undefined. */
export function readOptions(args: string[]): Options | undefined {
  const { values } = parseArgs({
    args,
    options: {
      peers: { type: "string", default: "" },
      cases: { type: "string" },
      trials: { type: "boolean", default: false },
      baseline: { type: "string", multiple: true, default: [] },
      secure: { type: "boolean", default: false },
      sizes: { type: "string" },
      rounds: { type: "string" },
      seconds: { type: "string" },
      quick: { type: "boolean", default: false },
      output: { type: "string" },
      clients: { type: "string" },
      "node-cores": { type: "string" },
      "one-address": { type: "boolean", default: false },
      passwords: { type: "boolean", default: false },
      help: { type: "boolean", default: false },
    },
  });
  if (values.help) {
    process.stdout.write(`${USAGE}\n`);
    return undefined;
  }
  const { quick, output, clients, "node-cores": nodeCores } = values;
  const chosen = oneOf(
    [...caseNames, ...trialNames],
    values.cases ?? (values.trials ? trialNames : caseNames).join(","),
  );
  return {
    peers: oneOf(["etcd", "zookeeper"], values.peers),
    baselines: values.baseline,
    secure: values.secure,
    cases: caseNames.filter((name) => chosen.includes(name)),
    trials: trialNames.filter((name) => chosen.includes(name)),
    sizes: values.sizes?.split(",").map((text) => positive("sizes", text)),
    rounds: positive("rounds", values.rounds ?? (quick ? "3" : "9")),
    measuredMs: positive("seconds", values.seconds ?? "0.5") * 1_000,
    quick,
    // An explicit number of rounds is never reduced.
    secondsMax: values.rounds ? Number.POSITIVE_INFINITY : quick ? SECONDS_MAX.quick : SECONDS_MAX.usual,
    storm: {
      clients: clients === undefined ? undefined : Math.ceil(positive("clients", clients)),
      nodeCores: nodeCores === undefined ? undefined : positive("node-cores", nodeCores),
      hasOneAddress: values["one-address"],
      hasPasswords: values.passwords,
    },
    output,
  };
}

/** Parses a comma-separated list of names. Throws if a name is unknown. */
export function oneOf<Name extends string>(known: readonly Name[], list: string): Name[] {
  return list
    .split(",")
    .filter((text) => text !== "")
    .map((text) => {
      const name = known.find((each) => each === text);
      if (name === undefined) throw new Error(`unknown "${text}"; known: ${known.join(", ")}`);
      return name;
    });
}

/** Parses an option value that must be a positive number. */
export function positive(option: string, text: string): number {
  const number = Number(text);
  if (!(number > 0)) throw new Error(`--${option} takes numbers above 0, not "${text}"`);
  return number;
}

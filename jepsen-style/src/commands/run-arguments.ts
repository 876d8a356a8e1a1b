import type { Argv } from "yargs";
import type { ApiChoice } from "../apis/api.ts";
import { InputError } from "../checks/input-error.ts";
import { isModulePath } from "../checks/user-module.ts";
import { ContainerEngine, wordsOf } from "../cluster/container-engine.ts";
import { CONTAINER_NEMESES, NEMESES } from "../nemeses/nemeses.ts";
import type { Nemesis } from "../nemeses/nemesis.ts";
import { RUN_BOUNDS } from "../runs/bounds.ts";
import type { OwnCluster } from "../runs/run.ts";
import { importWorkload } from "../workloads/custom.ts";
import type { Workload } from "../workloads/workload.ts";
import { WORKLOADS } from "../workloads/workloads.ts";

/** The flags for the load on a cluster, shared by `run` and `matrix`. */
export interface LoadArguments {
  readonly nodes: number;
  readonly "zone-round-trip": number;
  readonly "time-limit": number;
  readonly rate: number;
  readonly concurrency: number;
  readonly keys: number;
  readonly seed: number | undefined;
  readonly out: string | undefined;
  readonly secure: boolean;
  readonly with: "processes" | "containers";
  readonly image: string | undefined;
  readonly engine: string | undefined;
  readonly "create-options": string | undefined;
}

/** The default number of servers that a run starts. */
export const NODES_STANDARD = 3;

/** Minimum clients per workload: one pinned to a node, and one that may use any node. */
const CLIENTS_PER_WORKLOAD = 2;

/** The image's name in README.md and compose.yaml. */
const IMAGE_STANDARD = "quorate";

/** Adds the flags of {@link LoadArguments}. */
export function withLoadOptions(yargs: Argv): Argv<LoadArguments> {
  return yargs
    .option("nodes", { choices: [3, 5], type: "number", default: NODES_STANDARD, describe: "Servers" })
    .option("zone-round-trip", {
      type: "number",
      default: RUN_BOUNDS.zoneRoundTripMs.standard,
      describe:
        "Spread the servers and clients over three zones, with this round trip in milliseconds between them",
    })
    .option("secure", {
      type: "boolean",
      default: false,
      describe: "Use mTLS everywhere, and clients whose tokens allow only their own keys",
    })
    .option("with", {
      choices: ["processes", "containers"] as const,
      default: "processes" as const,
      describe: `How to run the servers. Containers support the faults ${namesOf(CONTAINER_NEMESES)}`,
    })
    .option("image", {
      type: "string",
      describe: `With containers: the image, default ${IMAGE_STANDARD}`,
    })
    .option("engine", {
      type: "string",
      describe:
        "Container engine command and options, for --with containers (default: docker or podman, whichever has the image)",
    })
    .option("create-options", {
      type: "string",
      describe:
        "With containers: options of `docker create` for each, as in --create-options='--cpus 1 --memory 512m'",
    })
    .option("time-limit", {
      type: "number",
      default: RUN_BOUNDS.timeLimitS.standard,
      describe:
        "Duration of the load and faults in seconds; the run is extended, up to a limit, if too few operations or faults have occurred",
    })
    .option("rate", { type: "number", default: RUN_BOUNDS.rate.standard, describe: "Operations per second" })
    .option("concurrency", {
      type: "number",
      default: RUN_BOUNDS.concurrency.standard,
      describe: "Number of clients, at least two per workload",
    })
    .option("keys", {
      type: "number",
      default: RUN_BOUNDS.keys.standard,
      describe: "Number of objects in each workload",
    })
    .option("seed", {
      type: "number",
      describe: "Seed for the fault schedule and the operations (default: random)",
    })
    .option("out", {
      type: "string",
      describe: "Output directory, which must be new or empty (default: jepsen-runs/<timestamp>)",
    })
    .check((args) => {
      requireWithin("time-limit", args["time-limit"], RUN_BOUNDS.timeLimitS);
      requireWithin("zone-round-trip", args["zone-round-trip"], RUN_BOUNDS.zoneRoundTripMs);
      requireWithin("rate", args.rate, RUN_BOUNDS.rate);
      requireWithin("concurrency", args.concurrency, RUN_BOUNDS.concurrency);
      requireWithin("keys", args.keys, RUN_BOUNDS.keys);
      if (args.seed !== undefined) requireWithin("seed", args.seed, { min: 0, max: 2 ** 32 - 1 });
      return true;
    });
}

function requireWithin(
  flag: string,
  value: number,
  bounds: { readonly min: number; readonly max: number },
): void {
  if (!Number.isInteger(value) || value < bounds.min || value > bounds.max) {
    throw new InputError(
      `--${flag}: expected a whole number from ${bounds.min} to ${bounds.max}, found ${value}`,
    );
  }
}

/**
 * Builds the settings of the cluster to start. Throws {@link InputError} if containers are requested but
 * unavailable, or if flags conflict.
 */
export function ownClusterOf(args: LoadArguments): OwnCluster {
  const { nodes, secure, image = IMAGE_STANDARD, engine, "create-options": createOptions = "" } = args;
  if (args.with === "processes") {
    for (const flag of ["image", "engine", "create-options"] as const) {
      if (args[flag] !== undefined) throw new InputError(`--${flag}: only for --with containers`);
    }
    return { nodes, secure, zoneRoundTripMs: args["zone-round-trip"] };
  }
  if (args["zone-round-trip"] > 0) throw new InputError("--zone-round-trip: only for --with processes");
  if (secure) throw new InputError("--secure: only for --with processes");
  const containers = {
    engine: ContainerEngine.find(engine, image),
    image,
    createOptions: wordsOf(createOptions),
  };
  return { nodes, secure, containers };
}

/** The number of clients to run for the given number of workloads. */
export function clientsOf({ concurrency }: LoadArguments, workloads: number): number {
  return Math.max(concurrency, workloads * CLIENTS_PER_WORKLOAD);
}

/** Splits a comma-separated list such as `kill,pause`. */
function partsOf(value: string): string[] {
  return value.split(",").flatMap((part) => part.trim() || []);
}

/**
 * Parses a list of workloads. `all` selects every workload that the cluster supports. Throws {@link
 * InputError} for an unknown or unsupported workload.
 */
export function parseWorkloads(
  value: string,
  secure: boolean,
  api: ApiChoice = "native",
  custom: readonly Workload[] = [],
): [Workload, ...Workload[]] {
  const missingOf = ({ secureOnly, etcdClient }: Workload): string | undefined => {
    if (api !== "native" && etcdClient === undefined) return "it needs --api native";
    return secureOnly === true && !secure ? "it needs --secure" : undefined;
  };
  const possible = WORKLOADS.filter((workload) => missingOf(workload) === undefined);
  const names = partsOf(value)
    .filter((part) => !isModulePath(part))
    .join(",");
  const chosen = [...(names === "all" ? possible : select("workload", names, WORKLOADS)), ...custom];
  const taken = ["nemesis", ...chosen.map(({ name }) => name)].find(
    (name, at, all) => all.indexOf(name) < at,
  );
  if (taken !== undefined)
    throw new InputError(`--workload: the name ${taken} is already in use; rename the file`);
  const lacking = chosen.find((workload) => missingOf(workload) !== undefined);
  if (lacking !== undefined)
    throw new InputError(`--workload: cannot use ${lacking.name}: ${missingOf(lacking)}`);
  const [first, ...others] = chosen;
  if (first === undefined)
    throw new InputError(`--workload: expected one or more of ${namesOf(WORKLOADS)}, or all`);
  return [first, ...others];
}

/** Imports the entries of a workload list that are module paths, for use by `parseWorkloads`. */
export function importWorkloads(value: string): Promise<Workload[]> {
  return Promise.all(partsOf(value).filter(isModulePath).map(importWorkload));
}

/** The target of the nemeses. */
export interface FaultTarget {
  /** Whether the run starts the servers. Otherwise only its own clients can be attacked. */
  readonly startsServers: boolean;
  /** Whether the cluster uses mutual TLS. */
  readonly secure: boolean;
  /** Whether its servers run in containers; default no. */
  readonly inContainers?: boolean;
}

/**
 * Parses a list of nemeses, or `none`. `all` selects every nemesis that the cluster and this machine support.
 * Throws {@link InputError} for an unknown or unsupported nemesis.
 */
export function parseNemeses(
  value: string,
  { startsServers, secure, inContainers = false }: FaultTarget,
): Nemesis[] {
  if (value.trim() === "none") return [];
  const chosen = select("nemesis", value, NEMESES);
  // The list may be empty because of an unset shell variable.
  if (chosen.length === 0)
    throw new InputError(`--nemesis: expected one or more of ${namesOf(NEMESES)}; all or none`);
  const missingOf = ({ name, targetsClients, secureOnly, missing }: Nemesis): string | undefined => {
    if (!startsServers && targetsClients !== true)
      return "faults can be injected only into servers that the run starts";
    if (inContainers && !CONTAINER_NEMESES.some((other) => other.name === name)) {
      return `containers support only ${namesOf(CONTAINER_NEMESES)}`;
    }
    return secureOnly === true && !secure ? "it needs --secure" : missing?.();
  };
  if (value.trim() === "all") return chosen.filter((nemesis) => missingOf(nemesis) === undefined);
  for (const nemesis of chosen) {
    const missing = missingOf(nemesis);
    if (missing !== undefined) throw new InputError(`--nemesis: cannot use ${nemesis.name}: ${missing}`);
  }
  return chosen;
}

function select<Named extends { readonly name: string }>(
  flag: string,
  value: string,
  all: readonly Named[],
): Named[] {
  if (value.trim() === "all") return [...all];
  return [...new Set(partsOf(value))].map((name) => {
    const known = all.find((candidate) => candidate.name === name);
    if (known === undefined) {
      throw new InputError(`--${flag}: expected one or more of ${namesOf(all)}, or all; found ${name}`);
    }
    return known;
  });
}

/** Formats the names as a list. */
export function namesOf(all: readonly { readonly name: string }[]): string {
  return all.map(({ name }) => name).join(", ");
}

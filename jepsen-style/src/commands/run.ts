import { existsSync } from "node:fs";
import { resolve } from "node:path";
import type { CommandModule } from "yargs";
import { API_CHOICES, type ApiChoice } from "../apis/api.ts";
import { InputError } from "../checks/input-error.ts";
import type { Endpoints } from "../cluster/admission.ts";
import { drawRunId } from "../cluster/run-keys.ts";
import { NEMESES } from "../nemeses/nemeses.ts";
import { describeTested } from "../runs/coverage.ts";
import { hadFaults, type RunResults } from "../runs/results.ts";
import type { RunOptions } from "../runs/run.ts";
import type { RunningCluster } from "../runs/running-cluster.ts";
import { describeWaits } from "../runs/wait-meter.ts";
import { OWN_PATH } from "../workloads/forbidden.ts";
import type { Workload } from "../workloads/workload.ts";
import { WORKLOADS } from "../workloads/workloads.ts";
import { cleanAdviceOf } from "./clean.ts";
import {
  type CredentialArguments,
  credentialsOf,
  TLS_FLAGS,
  withCredentialOptions,
} from "./credential-arguments.ts";
import { endpointsOf } from "./endpoint-arguments.ts";
import { directoryOf, drawSeed, execute } from "./execution.ts";
import {
  clientsOf,
  importWorkloads,
  type LoadArguments,
  NODES_STANDARD,
  namesOf,
  ownClusterOf,
  parseNemeses,
  parseWorkloads,
  withLoadOptions,
} from "./run-arguments.ts";

interface RunArguments extends LoadArguments, CredentialArguments {
  readonly workload: string | undefined;
  readonly api: ApiChoice;
  readonly interruptions: boolean;
  readonly "etcd-endpoints": string | undefined;
  readonly nemesis: string | undefined;
  readonly endpoints: string | undefined;
  readonly "nemesis-command": string | undefined;
  readonly "unsafe-test": "skip-read-index" | undefined;
  readonly server: string | undefined;
  readonly output: "human" | "json";
}

/** The default workloads. The etcd API has no exactly-once writes. */
const WORKLOADS_STANDARD = { native: "register,counter,lock,lease,watch", etcd: "register,lock,lease,watch" };

/** The default nemeses for a cluster that the run starts. */
const NEMESIS_STANDARD = "kill,pause,partition";

/** `quorate-jepsen run`: runs one test against real servers. */
export const runCommand: CommandModule<object, RunArguments> = {
  command: "run",
  describe: "Run real servers under faults and check the clients' history",
  builder: (yargs) =>
    withCredentialOptions(withLoadOptions(yargs))
      .option("workload", {
        type: "string",
        describe: `Workloads to run concurrently: ${namesOf(WORKLOADS)}; all; or the path of your own module (default: ${WORKLOADS_STANDARD.native}, without counter for the etcd API)`,
      })
      .option("api", {
        choices: API_CHOICES,
        default: "native" as const,
        describe: `The API that clients use; mixed runs native and etcd clients on the same keys. The etcd API supports the workloads ${namesOf(WORKLOADS.filter(({ etcdClient }) => etcdClient !== undefined))}`,
      })
      .option("interruptions", {
        type: "boolean",
        default: true,
        describe:
          "Make some calls time out early or cancel them, then retry them, in counter and the workloads that the etcd API supports; disable with --no-interruptions",
      })
      .option("nemesis", {
        type: "string",
        describe: `Faults to inject: ${namesOf(NEMESES)}; all or none. Only client faults work with --endpoints (default: ${NEMESIS_STANDARD}, or none with --endpoints)`,
      })
      .option("endpoints", {
        type: "string",
        describe:
          "Test an existing cluster at these client endpoints; with --api etcd, any store that serves the etcd v3 API. QUORATE_ENDPOINTS and contexts are not used",
      })
      .option("etcd-endpoints", {
        type: "string",
        describe: "etcd endpoints of the nodes in --endpoints; required for --api mixed",
      })
      .option("nemesis-command", {
        type: "string",
        describe:
          "Command that injects a fault into the cluster at --endpoints when called with `strike`, and removes it when called with `heal`",
      })
      .option("unsafe-test", {
        choices: ["skip-read-index"] as const,
        describe: "Enable a deliberate bug in the servers, which the checker must find",
      })
      .option("server", {
        type: "string",
        describe: "Server program to run, such as dist/server/main.js of another version",
      })
      .option("output", {
        choices: ["human", "json"] as const,
        default: "human" as const,
        describe: "Format",
      })
      .example("$0 run --workload ./mine.mjs --nemesis client-pause", "Run your own code on the SDK")
      .example("$0 run --nemesis kill,partition --nodes 5 --time-limit 120", "two minutes, five nodes")
      .example(
        "$0 run --nodes 5 --zone-round-trip 100",
        "Run five nodes in three zones that are 100 ms apart",
      )
      .example("$0 run --workload all --nemesis all", "Run all workloads under all faults")
      .example(
        "$0 run --api mixed --workload lock,election --keys 2",
        "Make clients of both APIs contend for the same locks",
      )
      .example("$0 run --api etcd --endpoints 10.0.0.1:2379,10.0.0.2:2379", "Test an existing etcd cluster")
      .example("$0 run --workload bank --endpoints 10.0.0.1:7400,10.0.0.2:7400", "Test an existing cluster")
      .example(
        "$0 run --secure --nemesis kill,certificates,corruption",
        "Run with certificates, tokens and permissions",
      )
      .example(
        "$0 run --with containers --nemesis kill,partition",
        "Run the servers in containers, from the quorate image",
      )
      .example("$0 run --endpoints 10.0.0.1:7400 --nemesis-command ./cut-a-cable.sh", "custom faults")
      .example(
        "$0 run --seed 7 --unsafe-test skip-read-index",
        "Enable a stale-read bug, which must be reported as illegal",
      )
      .epilogue(
        "In an existing cluster, the built-in workloads write below /jepsen, which uses up revisions. The run removes its keys if the verdict is ok, and otherwise prints the `clean` command that does.\nExit codes: 0 ok, 1 illegal, 2 unknown (undecided, or the run proves nothing), 3 input error, 4 the experiment failed.",
      ),
  handler: async (args) => {
    const code = await execute([optionsOf(args, await importWorkloads(args.workload ?? ""))], (results) =>
      console.log(args.output === "json" ? JSON.stringify(results) : summary(results)),
    );
    process.exit(code);
  },
};

function optionsOf(args: RunArguments, custom: readonly Workload[]): RunOptions {
  const { endpoints, nemesis, server, "unsafe-test": unsafeTest, "nemesis-command": command } = args;
  if (command !== undefined && endpoints === undefined) {
    throw new InputError(
      "--nemesis-command requires --endpoints; use --nemesis for servers that the run starts",
    );
  }
  for (const flag of ["token", "tls", ...TLS_FLAGS] as const) {
    if (args[flag] === undefined || endpoints !== undefined) continue;
    throw new InputError(
      `--${flag}: requires --endpoints; servers that the run starts are configured automatically`,
    );
  }
  if (endpoints !== undefined && unsafeTest !== undefined) {
    throw new InputError(
      "--unsafe-test: cannot be combined with --endpoints; it applies only to servers that the run starts",
    );
  }
  if (server !== undefined && (endpoints !== undefined || !existsSync(server))) {
    throw new InputError(
      endpoints === undefined
        ? `--server: ${server} does not exist`
        : "--server: cannot be combined with --endpoints, whose servers are already running",
    );
  }
  if (endpoints !== undefined && args.secure) {
    throw new InputError(
      "--secure: applies only to servers that the run starts; with --endpoints, use --tls-ca and --token",
    );
  }
  if (endpoints !== undefined) {
    for (const flag of ["image", "engine", "create-options"] as const) {
      if (args[flag] !== undefined)
        throw new InputError(
          `--${flag}: cannot be combined with --endpoints, whose servers are already running`,
        );
    }
    if (args["zone-round-trip"] > 0)
      throw new InputError("--zone-round-trip: applies only to servers that the run starts");
    if (args.nodes !== NODES_STANDARD)
      throw new InputError(
        "--nodes: cannot be combined with --endpoints, which determines the number of nodes",
      );
  }
  const inContainers = args.with === "containers";
  if (inContainers && (endpoints !== undefined || server !== undefined)) {
    throw new InputError(
      server === undefined
        ? "--with: cannot be combined with --endpoints, whose servers are already running"
        : "--server: containers run the server in their image; use --image to choose another",
    );
  }
  if (inContainers && args.api !== "native")
    throw new InputError(`--api ${args.api}: only for --with processes`);
  const running = endpointsOf(args.api, endpoints, args["etcd-endpoints"]);
  const startsServers = running === undefined;
  const names = args.workload ?? WORKLOADS_STANDARD[args.api === "native" ? "native" : "etcd"];
  const workloads = parseWorkloads(names, args.secure, args.api, custom);
  return {
    workloads,
    api: args.api,
    interrupts: args.interruptions,
    nemeses: parseNemeses(nemesis ?? (startsServers ? NEMESIS_STANDARD : "none"), {
      startsServers,
      secure: args.secure,
      inContainers,
    }),
    cluster: startsServers ? ownClusterOf(args) : runningClusterOf(running, args, custom),
    timeLimitS: args["time-limit"],
    rate: args.rate,
    keys: args.keys,
    seed: args.seed ?? drawSeed(),
    concurrency: clientsOf(args, workloads.length),
    directory: directoryOf(args.out),
    ...(command === undefined ? {} : { nemesisCommand: command }),
    ...(unsafeTest === undefined ? {} : { unsafeTest }),
    ...(server === undefined ? {} : { program: resolve(server) }),
  };
}

function runningClusterOf(
  endpoints: Endpoints,
  args: RunArguments,
  custom: readonly Workload[],
): RunningCluster {
  // A user's workload may write anywhere.
  const runKeys = { id: drawRunId(), below: custom.length > 0 ? "/" : OWN_PATH };
  return {
    endpoints,
    ...credentialsOf(args, process.env),
    runKeys,
    cleanAdvice: cleanAdviceOf(runKeys, endpoints, args),
  };
}

function summary(results: RunResults): string {
  const operations = Object.entries(results.operations).flatMap(([workload, functions]) =>
    Object.entries(functions).map(
      ([f, { ok, fail, info }]) => `  ${`${workload} ${f}`.padEnd(16)} ${ok} ok, ${fail} fail, ${info} info`,
    ),
  );
  const faults = Object.entries(results.faults).map(([name, count]) => `${count} ${name}`);
  const recovery = results.recoveryMs === null ? "none" : `${results.recoveryMs} ms`;
  const zones = results.zoneRoundTripMs === 0 ? "" : ` in zones ${results.zoneRoundTripMs} ms apart`;
  return [
    `${results.workloads.join(", ")} on ${results.nodes} nodes${zones}, ${results.timeLimitS} s, seed ${results.seed}${results.api === "native" ? "" : `, API ${results.api}`}`,
    ...operations,
    ...results.tested.map((each) => `  ${each.workload}: ${describeTested(each)}`),
    `  faults: ${faults.join(", ") || "none"}`,
    `  longest wait of each client: ${describeWaits(results.waits)}`,
    `  ${hadFaults(results.faults) ? `recovery: ${recovery}, ` : ""}states: ${results.convergence.kind}`,
    `  check: ${results.checkMs} ms`,
    ...results.workloads.map((workload) => `  report: ${results.directory}/${workload}.html`),
    `verdict: ${results.verdict}`,
    ...results.reasons,
  ].join("\n");
}

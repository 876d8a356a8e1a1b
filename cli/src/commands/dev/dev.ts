import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { wholeNumber } from "../../arguments/whole-number.ts";
import { httpUrlOf } from "../../cluster/node-addresses.ts";
import { defineCommand } from "../../command.ts";
import { CommandFailure } from "../../errors/command-failure.ts";
import { exitCode } from "../../errors/exit-code.ts";
import type { Colors } from "../../output/colors.ts";
import { count } from "../../output/quantity.ts";
import { listenForInterruption } from "../../signals/interruption.ts";
import type { Terminal } from "../../terminal.ts";
import { commandCall, optionCall } from "./command-call.ts";
import { type Display, displayFor } from "./display.ts";
import { checkPortsFree, freePort } from "./free-ports.ts";
import { listenForKeys } from "./keys.ts";
import { LocalCluster } from "./local-cluster.ts";
import { type ClusterPlan, checkDataDir, planCluster } from "./node-plan.ts";

/** `quorate dev`: runs a local cluster until interrupted. Its data is kept between runs. */
export const dev = defineCommand({
  name: "dev",
  summary: "Start a local cluster and show its state; Ctrl-C stops it, and its data is kept",
  details: "The server's environment variables, such as QUORATE_AUDIT_LOG, apply to the nodes.",
  local: true,
  options: {
    nodes: {
      type: "string",
      value: "COUNT",
      choices: ["1", "3", "5"],
      usual: "3, or 1 with --memory",
      describe: "Number of nodes",
    },
    dataDir: {
      type: "string",
      value: "DIRECTORY",
      usual: ".quorate",
      completes: "file",
      describe: "Directory for data and logs",
    },
    port: {
      type: "string",
      value: "PORT",
      default: "7400",
      describe:
        "First client port; each further node adds 10, and uses the next two ports for peers and HTTP; 0 chooses free ports",
    },
    memory: {
      type: "boolean",
      describe: "Run one node that keeps its data in memory and does not need SQLite",
    },
    etcd: {
      type: "boolean",
      describe: "Also serve the etcd v3 API, on each client port plus 3",
    },
  },
  examples: [
    ["quorate dev", "Start three nodes on ports 7400, 7410 and 7420"],
    ["quorate dev --nodes 1 --port 0", "Start one node on a free port, and print the port"],
    ["quorate dev --memory", "Start a temporary node for experiments or tests"],
    ["quorate dev --etcd", "Also serve etcdctl and other etcd clients, on ports 7403, 7413 and 7423"],
  ],
  async run(argv, { terminal, output }) {
    if (argv.memory) checkMemory(argv.nodes, argv.dataDir);
    const nodes = Number(argv.nodes ?? (argv.memory ? "1" : "3"));
    const port = wholeNumber("port", argv.port, 0) || (await freePort(nodes, argv.etcd === true));
    const inMemory = argv.memory;
    const dataDir = inMemory ? mkdtempSync(join(tmpdir(), "quorate-memory-")) : (argv.dataDir ?? ".quorate");
    try {
      const plan = planCluster({ nodes, port, dataDir, inMemory, etcd: argv.etcd === true });
      checkDataDir(plan, (option) => optionCall(terminal.env, option));
      await checkPortsFree(plan, optionCall(terminal.env, "--port PORT --data-dir DIRECTORY"));
      await runCluster(plan, terminal, output.colors);
    } finally {
      if (inMemory) rmSync(dataDir, { recursive: true, force: true });
    }
  },
});

/**
 * Rejects options that are incompatible with `--memory`: a restarted node would have lost its data, and could
 * not catch up from the others.
 *
 * @throws CommandFailure (usage)
 */
function checkMemory(nodes: string | undefined, dataDir: string | undefined): void {
  const reject = (why: string): never => {
    throw new CommandFailure(exitCode.usage, why);
  };
  if (nodes !== undefined && nodes !== "1")
    reject(`--memory supports only one node: omit --nodes ${nodes} or --memory`);
  if (dataDir !== undefined) reject("--memory does not store data on disk: omit --data-dir or --memory");
}

async function runCluster(plan: ClusterPlan, terminal: Terminal, colors: Colors): Promise<void> {
  const killing = plan.nodes.length > 1 ? `1-${plan.nodes.length} kills a node; ` : "";
  const footer = `q or Ctrl-C quits; ${killing}r restarts dead nodes`;
  const display = displayFor(terminal, footer, colors);
  const call = commandCall(terminal.env, process.argv[1] ?? "quorate");
  const cluster = new LocalCluster(plan, display, call, () => introduce(plan, display, call));
  let stopped: Promise<void> | undefined;
  let requests = 0;
  const quit = (): void => {
    requests += 1;
    // A second Ctrl-C kills the nodes without waiting for a graceful shutdown.
    if (requests > 1) cluster.kill();
    stopped ??= announceStop(cluster, display, plan.inMemory);
  };
  const interruption = listenForInterruption(quit);
  const keys = listenForKeys({
    quit,
    restart: () => cluster.restartEnded(),
    killNode: (position) => cluster.killNode(position),
  });
  try {
    const data = plan.inMemory ? "data in memory: nothing is kept" : `data and logs in ${plan.dataDir}`;
    display.print(`quorate: ${count(plan.nodes.length, "node")}, ${data}`);
    cluster.start();
    await cluster.watch();
  } finally {
    await (stopped ?? cluster.stop());
    keys.close();
    display.close();
    interruption.stop();
  }
}

async function announceStop(cluster: LocalCluster, display: Display, inMemory: boolean): Promise<void> {
  display.print("stopping…");
  await cluster.stop();
  display.print(inMemory ? "stopped; nothing is kept" : "stopped; the data is kept for the next start");
}

/** Prints usage instructions once the cluster is ready. */
function introduce(plan: ClusterPlan, display: Display, call: string): void {
  const endpoints = plan.nodes.map((node) => node.endpoint).join(",");
  const [first] = plan.nodes;
  if (first !== undefined) display.print(`Console: ${httpUrlOf(first.endpoint)}`);
  display.print("In another terminal, in this directory:");
  display.print(`  export QUORATE_ENDPOINTS=${endpoints}`);
  display.print(`  ${call} put /hello world`);
  display.print(`  ${call} get /hello`);
  const etcdEndpoints = plan.nodes.flatMap(({ etcdEndpoint }) => etcdEndpoint ?? []);
  if (etcdEndpoints.length > 0) display.print(`  etcdctl --endpoints ${etcdEndpoints.join(",")} get /hello`);
  display.print(`In TypeScript: const quorate = await connect("${endpoints}");`);
}

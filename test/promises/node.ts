import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { assignPorts, listenFlags, type NodePorts, PORTS_PER_NODE } from "#common/launcher/node-ports";
import { probeReadiness } from "#common/launcher/readiness";
import { CLI } from "../cli/cli-run.ts";
import { SERVER, ServerRun } from "../cluster/server-run.ts";
import { eventually } from "../eventually.ts";
import { freePorts } from "../free-ports.ts";

/** Startup timeout in milliseconds, generous enough for busy test machines. */
const START_MS = 120_000;

/** Runs the `quorate` command, and rejects if it fails. */
export async function runCommand(...args: string[]): Promise<void> {
  await promisify(execFile)(process.execPath, [CLI, ...args], {
    env: { PATH: process.env.PATH },
  });
}

/** A single-node cluster that runs on a given data directory. */
export class SingleNode {
  readonly endpoint: string;
  readonly http: string;
  readonly #run: ServerRun;
  readonly #httpPort: number;

  private constructor(run: ServerRun, ports: NodePorts) {
    this.#run = run;
    this.#httpPort = ports.http;
    this.endpoint = `127.0.0.1:${ports.client}`;
    this.http = `http://127.0.0.1:${ports.http}`;
  }

  /** Starts a node named `one`. Throws with the tail of its log if it fails to become ready. */
  static async start(dataDir: string, flags: readonly string[], program = SERVER): Promise<SingleNode> {
    const ports = assignPorts(await freePorts(PORTS_PER_NODE));
    const args = [
      ...["--name", "one", "--data-dir", dataDir, "--initial-cluster", `one=127.0.0.1:${ports.peer}`],
      ...listenFlags(ports),
      ...flags,
    ];
    const run = new ServerRun(args, { program, env: { PATH: process.env.PATH } });
    const node = new SingleNode(run, ports);
    try {
      await eventually(() => node.#isReady(), "the server to be ready", START_MS);
    } catch (cause) {
      await node.stop();
      throw new Error(`the server does not start: ${run.stderr.trimEnd().split("\n").at(-1)}`, { cause });
    }
    return node;
  }

  /** The options that direct a command at this node. */
  get target(): string[] {
    return ["--endpoints", this.endpoint, "--timeout", "60s"];
  }

  async #isReady(): Promise<boolean> {
    if (this.#run.pid === undefined) throw new Error("it has ended");
    return (await probeReadiness(this.#httpPort)).isReady;
  }

  async stop(signal: "SIGKILL" | "SIGTERM" = "SIGKILL"): Promise<void> {
    await this.#run.end(signal);
  }
}

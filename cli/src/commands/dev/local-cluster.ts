import { existsSync } from "node:fs";
import { makeDirectory } from "#common/make-directory";
import { programFile } from "#common/package-files";
import { shellWord } from "#common/shell-word";
import { type NodeLine, unreachableLine, viewOf } from "../../cluster/cluster-view.ts";
import { fetchStatuses } from "../../cluster/node-statuses.ts";
import { CommandFailure } from "../../errors/command-failure.ts";
import { exitCode } from "../../errors/exit-code.ts";
import { ignoreNewFolder } from "../../files/git-ignore.ts";
import type { Display } from "./display.ts";
import type { ClusterPlan, NodePlan } from "./node-plan.ts";
import { NodeProcess } from "./node-process.ts";

/** The status polling interval, in milliseconds: short enough to show an election, without using much CPU. */
const POLL_INTERVAL_MS = 500;

/** The nodes of a local cluster, started, watched and stopped together. */
export class LocalCluster {
  readonly #plan: ClusterPlan;
  readonly #display: Display;
  readonly #invocation: string;
  readonly #onReady: () => void;
  readonly #nodes = new Map<string, NodeProcess>();
  readonly #stopping = new AbortController();
  #ready = false;
  #failure: CommandFailure | undefined;

  /**
   * `invocation` is the CLI invocation shown in printed advice. `onReady` is called before the cluster is
   * reported as ready.
   */
  constructor(plan: ClusterPlan, display: Display, invocation: string, onReady: () => void) {
    this.#plan = plan;
    this.#display = display;
    this.#invocation = invocation;
    this.#onReady = onReady;
  }

  /** Starts every node. @throws CommandFailure (usage) when their folder cannot be made. */
  start(): void {
    const { dataDir } = this.#plan;
    try {
      const isNew = !existsSync(dataDir);
      makeDirectory(dataDir);
      if (isNew) ignoreNewFolder(dataDir);
    } catch (cause) {
      const reason = cause instanceof Error ? cause.message : String(cause);
      throw new CommandFailure(exitCode.usage, `cannot create the data directory ${dataDir}: ${reason}`, {
        cause,
      });
    }
    for (const plan of this.#plan.nodes) this.#startNode(plan);
  }

  /**
   * Shows the state of the nodes until `stop` is called.
   *
   * @throws CommandFailure when a node fails to start before the cluster first becomes ready, or when an
   * in-memory node exits.
   */
  async watch(): Promise<void> {
    const endpoints = this.#plan.nodes.map((node) => node.endpoint);
    const { connect } = await import("#sdk");
    // Skip member discovery, which requires a token once authentication is enabled.
    const client = await connect(endpoints, { session: false, followLeader: false });
    try {
      while (!this.#stopping.signal.aborted) {
        const nodes = this.#lines(viewOf([], await fetchStatuses(client, endpoints)).nodes);
        if (this.#failure !== undefined) throw this.#failure;
        if (this.#stopping.signal.aborted) break;
        this.#display.show(nodes);
        this.#announce(nodes);
        await this.#pause();
      }
    } finally {
      await client.close();
    }
  }

  /** Restarts the nodes that have exited. */
  restartEnded(): void {
    for (const node of [...this.#nodes.values()]) {
      if (node.exit === undefined || this.#stopping.signal.aborted) continue;
      this.#display.print(`${node.plan.name}: restarting`);
      this.#startNode(node.plan);
    }
  }

  /**
   * Kills the node at a position counted from 1, to show a crash. A single node is never killed, since it may
   * keep its data in memory.
   */
  killNode(position: number): void {
    if (this.#nodes.size > 1) [...this.#nodes.values()][position - 1]?.kill();
  }

  /** Stops every node gracefully. Resolves when no process is left. */
  async stop(): Promise<void> {
    this.#stopping.abort();
    await Promise.all([...this.#nodes.values()].map((node) => node.stop()));
  }

  /** Kills all nodes immediately. */
  kill(): void {
    for (const node of this.#nodes.values()) node.kill();
  }

  #startNode(plan: NodePlan): void {
    const node = new NodeProcess(plan, programFile(this.#plan.inMemory ? "server/memory" : "server/main"));
    this.#nodes.set(plan.name, node);
    void node.ended.then((exit) => {
      if (this.#stopping.signal.aborted) return;
      const how = exit.signal ?? `exit code ${exit.code}`;
      // A node killed from outside had no chance to log why.
      const detail = exit.lastLogMessage === "" || exit.signal !== null ? "" : `: ${exit.lastLogMessage}`;
      if (this.#plan.inMemory) {
        this.#failure = new CommandFailure(
          exitCode.failed,
          `${plan.name} exited (${how}), and its data is lost${detail}`,
        );
        return;
      }
      // A node that fails at startup is probably misconfigured, so do not keep waiting.
      if (!this.#ready && exit.code === exitCode.usage) {
        this.#failure = new CommandFailure(
          exitCode.usage,
          `${plan.name} failed to start${detail} (log: ${plan.logPath})`,
        );
        return;
      }
      this.#display.print(`${plan.name} exited (${how})${detail}`);
      this.#display.print(`  log: ${plan.logPath}`);
      this.#display.print(
        `  to restart it: press r, or run  ${this.#invocation} server ${plan.flags.map(shellWord).join(" ")}`,
      );
    });
  }

  #announce(nodes: readonly NodeLine[]): void {
    const leader = nodes.find((node) => node.role === "leader");
    if (this.#ready || leader === undefined) return;
    this.#ready = true;
    this.#onReady();
    const endpoints = this.#plan.nodes.map((node) => node.endpoint).join(",");
    this.#display.print(`ready: ${endpoints} (${leader.name} leads)`);
  }

  /** Adds the names of unreachable nodes, which cannot report their own, and sorts all nodes. */
  #lines(nodes: readonly NodeLine[]): NodeLine[] {
    return this.#plan.nodes.map(({ name, endpoint }) => {
      const line = nodes.find((node) => node.endpoint === endpoint);
      return line === undefined ? unreachableLine(name, endpoint, null) : { ...line, name };
    });
  }

  async #pause(): Promise<void> {
    const { signal } = this.#stopping;
    if (signal.aborted) return;
    await new Promise<void>((resolve) => {
      const done = (): void => {
        clearTimeout(timer);
        signal.removeEventListener("abort", done);
        resolve();
      };
      const timer = setTimeout(done, POLL_INTERVAL_MS);
      signal.addEventListener("abort", done, { once: true });
    });
  }
}

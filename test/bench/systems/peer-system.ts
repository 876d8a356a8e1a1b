import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { eventually } from "../../eventually.ts";
import { TestProcess } from "../../test-process.ts";
import type { System, SystemName } from "./system.ts";

/** The command and client endpoint of one node of a compared system. */
export interface PeerNode {
  readonly command: readonly [program: string, ...args: string[]];
  readonly endpoint: string;
}

/** The system-specific parts of running etcd, ZooKeeper, or Quorate from a configuration file. */
export interface Peer {
  readonly name: SystemName;
  readonly title: string;
  /** Configures the nodes, with their data directories under `dir`. */
  readonly nodes: (dir: string) => Promise<readonly PeerNode[]>;
  /** Fetches the status of the node at `endpoint`. May throw if the node does not respond. */
  readonly status: (endpoint: string) => Promise<PeerStatus>;
  /** Closes the connections that `status` keeps. */
  readonly close?: () => Promise<unknown>;
}

export interface PeerStatus {
  readonly leads: boolean;
  readonly revision: number;
}

/** Maximum milliseconds for a peer to start or recover on a busy machine. */
const START_MS_MAX = 60_000;

/** A cluster whose nodes are given as commands. Its processes always exit when this process does. */
export class PeerSystem implements System {
  readonly name: SystemName;
  readonly title: string;
  readonly endpoints: readonly string[];
  readonly #peer: Peer;
  readonly #dir: string;
  readonly #nodes: readonly PeerNode[];
  readonly #processes: TestProcess[] = [];

  private constructor(peer: Peer, dir: string, nodes: readonly PeerNode[]) {
    this.name = peer.name;
    this.title = peer.title;
    this.#peer = peer;
    this.#dir = dir;
    this.#nodes = nodes;
    this.endpoints = nodes.map(({ endpoint }) => endpoint);
    for (const i of nodes.keys()) this.launch(i);
  }

  /** Starts the nodes and waits until all of them serve. */
  static async start(peer: Peer): Promise<PeerSystem> {
    const dir = mkdtempSync(join(tmpdir(), `quorate-bench-${peer.name}-`));
    const system = new PeerSystem(peer, dir, await peer.nodes(dir));
    try {
      await system.whole();
    } catch (cause) {
      const end = readFileSync(join(dir, "log"), "utf8").slice(-2_000);
      await system[Symbol.asyncDispose]();
      throw new Error(`${peer.title} did not start; the end of its log:\n${end}`, { cause });
    }
    return system;
  }

  get pids(): number[] {
    return this.#processes.flatMap((each) => (each.isRunning ? each.pid : []));
  }

  async status(): Promise<{ leader: number; revision: number }> {
    let found = { leader: -1, revision: 0 };
    await eventually(async () => {
      const nodes = await this.#ask();
      const leader = nodes.findIndex((node) => node?.leads);
      found = { leader, revision: nodes[leader]?.revision ?? 0 };
      return leader !== -1;
    }, `a leader of ${this.title}`);
    return found;
  }

  async whole(): Promise<void> {
    const serves = async (): Promise<boolean> => {
      const nodes = await this.#ask();
      return nodes.every((node) => node !== undefined) && nodes.some((node) => node?.leads);
    };
    await eventually(serves, `all nodes of ${this.title}`, START_MS_MAX);
  }

  /** Fetches each node's status. The entry is undefined for a node that does not respond. */
  #ask(): Promise<(PeerStatus | undefined)[]> {
    return Promise.all(this.endpoints.map((endpoint) => this.#peer.status(endpoint).catch(() => undefined)));
  }

  launch(index: number): void {
    const node = this.#nodes[index];
    if (node === undefined) throw new Error(`no node ${index}`);
    this.#processes[index] = new TestProcess(node.command, { logFile: join(this.#dir, "log") });
  }

  signal(index: number, signal: NodeJS.Signals): void {
    this.#processes[index]?.signal(signal);
  }

  async end(index: number, signal: "SIGKILL" | "SIGTERM"): Promise<void> {
    await this.#processes[index]?.end(signal);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#peer.close?.();
    await Promise.all(this.#processes.map((_, i) => this.end(i, "SIGKILL")));
    rmSync(this.#dir, { recursive: true, force: true });
  }
}

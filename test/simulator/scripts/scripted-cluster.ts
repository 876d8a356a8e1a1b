import { connect, type NodeStatus } from "#sdk";
import { clientAddress, type SimulatedNode } from "../cluster/simulated-node.ts";
import "../faults/lag.ts";
import { between } from "../faults/links.ts";
import type { Stage } from "../run/stage.ts";
import { Process } from "../world/process.ts";
import type { ScriptClock } from "./script-clock.ts";

/** The host of all clients and their proxy, for `cut`. */
export const CLIENTS = "clients";
/** The host that asks nodes for their status. No fault of the clients' network affects it. */
const MONITOR = "monitor";
/** Salt for a fork of the run's random source; must be unique. */
const MONITOR_SALT = 6_000;

/** The names of one or more hosts. */
type Hosts = string | readonly string[];

/** Ends a fault. */
export type Heal = () => void;

/** The nodes of a script, named n1, n2 and so on, and their faults. A fault lasts until the script ends it. */
export class ScriptedCluster {
  readonly #stage: Stage;
  readonly #clock: ScriptClock;
  readonly #monitor: Process;
  #cores = Number.POSITIVE_INFINITY;

  constructor(stage: Stage, clock: ScriptClock) {
    this.#stage = stage;
    this.#clock = clock;
    this.#monitor = new Process(MONITOR, stage.random.fork(MONITOR_SALT), 0, (error) => stage.fail(error));
  }

  get names(): string[] {
    return [...this.#stage.cluster.nodes.keys()];
  }

  /** The running leader with the highest term. */
  get leader(): string | undefined {
    return this.#stage.cluster.leader?.name;
  }

  /** The running nodes other than the leader. */
  get followers(): string[] {
    return this.#stage.cluster.live.map(({ name }) => name).filter((name) => name !== this.leader);
  }

  endpoint(name: string): string {
    return clientAddress(name);
  }

  /** Asks a node for its status, as a client does. */
  status(name: string): Promise<NodeStatus> {
    return this.#clock.runIn(this.#monitor, async () => {
      const client = await connect(clientAddress(name), { session: false, followLeader: false });
      return await client.status().finally(() => client.close());
    });
  }

  /** Waits until all running nodes follow one leader, and have applied its whole log. */
  async settled(): Promise<void> {
    const { cluster } = this.#stage;
    await this.#clock.until(() => {
      const led = cluster.leader?.view;
      return cluster.live.every(
        ({ view }) => led && view?.leader === led.id && view.appliedIndex === led.lastIndex,
      );
    });
  }

  /** Whether a node follows the leader, and has applied what the leader has. */
  isCurrent(name: string): boolean {
    const led = this.#stage.cluster.leader?.view;
    const view = this.#nodes(name)[0]?.view;
    return led !== undefined && view?.leader === led.id && view.appliedIndex >= led.appliedIndex;
  }

  /** Ends the processes, as SIGKILL does. */
  kill(names: Hosts): void {
    for (const node of this.#nodes(names)) this.#stage.cluster.kill(node, false);
  }

  /** Turns the machines off. They lose what they have not synced, and refuse no connection. */
  cutPower(names: Hosts): void {
    for (const node of this.#nodes(names)) this.#stage.cluster.kill(node, true);
  }

  /** Starts the nodes again on their disks. */
  start(names: Hosts): void {
    for (const node of this.#nodes(names)) {
      this.#stage.world.soon(undefined, "start", () => {
        this.#stage.cluster.boot(node);
        if (node.process !== undefined) node.process.cores = this.#cores;
      });
    }
  }

  /** Starts a node with an empty disk, which joins once it has been added as a member at `NAME:7401`. */
  startNew(name: string): void {
    this.#stage.cluster.add(name, []);
    this.start(name);
  }

  /** Makes it no error that a node exits because its member was removed. */
  expectRemoval(name: string): void {
    for (const node of this.#nodes(name)) node.leaving = true;
  }

  /** Chooses the peer port for a node's next start. */
  setPeerPort(name: string, port: number): void {
    for (const node of this.#nodes(name)) node.peerPort = port;
  }

  /** Stops a node as SIGTERM does, and resolves when it has exited. */
  async stop(name: string): Promise<void> {
    for (const { process, server } of this.#nodes(name)) {
      if (process?.alive) await this.#clock.runIn(process, () => server?.stop());
    }
    this.kill(name);
  }

  /** Sets the wall clocks of the processes ahead, or back with a negative `byMs`. */
  skewClock(names: Hosts, byMs: number): Heal {
    const processes = this.#nodes(names).flatMap(({ process }) => process ?? []);
    for (const process of processes) process.jumpWallClock(byMs);
    return () => {
      for (const process of processes) process.jumpWallClock(-byMs);
    };
  }

  /** Pauses the processes, as SIGSTOP does. Their kernels still accept connections. */
  freeze(names: Hosts): Heal {
    const { world, network } = this.#stage;
    const processes = this.#nodes(names).flatMap(({ process }) => process ?? []);
    for (const process of processes) {
      world.pause(process);
      network.paused(process);
    }
    return () => {
      for (const process of processes) world.resume(process);
    };
  }

  /** Drops all packets between two groups of hosts, by default between some nodes and all other nodes. */
  cut(side: Hosts, others: Hosts = this.names.filter((name) => ![side].flat().includes(name))): Heal {
    return this.#stage.network.block(between([side].flat(), [others].flat()));
  }

  /** Drops the packets of the connections that one host dials to others, but not those that they dial. */
  cutOutgoing(from: string, to: Hosts): Heal {
    const lanes = [to]
      .flat()
      .flatMap((other) => [[from, other, "there"] as const, [from, other, "back"] as const]);
    return this.#stage.network.blockLanes(lanes);
  }

  /** Makes a connection hang at its first write above `bytesMax`, as a wrong MTU does. Healing ends all such faults. */
  narrow(from: string, to: Hosts, bytesMax: number): Heal {
    const { network } = this.#stage;
    network.narrow(
      [to].flat().map((other) => [from, other]),
      bytesMax,
    );
    return () => network.widen();
  }

  /** Resets the connections that one host has dialled to others. */
  reset(from: string, to: Hosts): void {
    for (const other of [to].flat()) this.#stage.network.reset(from, other);
  }

  /** Silently loses the connections that one host has dialled to others, as a NAT does. New ones work. */
  forget(from: string, to: Hosts): void {
    for (const other of [to].flat()) this.#stage.network.forget(from, other);
  }

  /** Makes a follower apply nothing new, while it stays in contact with its leader. */
  lag(name: string): Heal {
    const { lagging } = this.#stage.network;
    lagging.add(name);
    return () => void lagging.delete(name);
  }

  /** Limits each node to a share of a core, also after a restart. */
  limitCpu(cores: number): void {
    this.#cores = cores;
    for (const { process } of this.#nodes(this.names)) if (process !== undefined) process.cores = cores;
  }

  /** Starts to count CPU time, and returns a function that reads the milliseconds of the busiest node. */
  countWork(): () => number {
    const { workMs } = this.#stage.world;
    workMs.clear();
    return () => Math.max(...this.names.map((name) => workMs.get(name) ?? 0));
  }

  #nodes(names: Hosts): SimulatedNode[] {
    return [names].flat().map((name) => {
      const node = this.#stage.cluster.nodes.get(name);
      if (node === undefined) throw new Error(`there is no node ${name}`);
      return node;
    });
  }
}

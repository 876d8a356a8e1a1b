import { clientAddress, type SimulatedNode } from "../cluster/simulated-node.ts";
import type { RunObserver } from "../invariants/index.ts";
import type { ClientEvent } from "../observation.ts";
import { WorkloadClient } from "../workload/client.ts";
import { Credentials, Operator } from "../workload/operator.ts";
import type { RunIds } from "../workload/recorder.ts";
import { Process } from "../world/process.ts";
import type { Random } from "../world/random.ts";
import type { World } from "../world/world.ts";
import { abbreviate } from "./abbreviate.ts";
import type { SimulationOptions } from "./options.ts";

/** Salt for a fork of the run's random source; must be unique. */
const OPERATOR_SALT = 5_000;

/** The environment of the clients. */
export interface ClientSurroundings {
  readonly world: World;
  readonly options: SimulationOptions;
  readonly observer: RunObserver;
  readonly random: Random;
  /** Current client endpoints of the nodes. */
  readonly endpoints: () => readonly string[];
  readonly fail: (error: unknown) => void;
}

/** The client programs of a run: starts, kills and replaces them, and reports to the observer. */
export class Clients {
  /** Ids for the clients' actions, unique in the run. */
  readonly ids: RunIds = { operation: 0, watch: 0, attempt: 0, value: 0 };
  /** Whether clients should finish their current work and start nothing new. */
  stopping = false;
  readonly #clients = new Map<Process, WorkloadClient>();
  readonly #startedWith = new WeakMap<Process, readonly string[]>();
  readonly #surroundings: ClientSurroundings;
  readonly #credentials: Credentials | undefined;
  #operator: Operator | undefined;
  #number = 0;

  constructor(surroundings: ClientSurroundings) {
    this.#surroundings = surroundings;
    if (surroundings.options.rightsMs > 0) this.#credentials = new Credentials();
  }

  get processes(): readonly Process[] {
    return [...this.#clients.keys()];
  }

  /** Starts the operator that changes users and permissions, if the run has one. */
  startOperator(): void {
    const { world, options, random, endpoints, fail } = this.#surroundings;
    if (this.#credentials === undefined) return;
    const operator = new Operator(this.#credentials, options.rightsMs, () => this.stopping);
    this.#operator = operator;
    const process = new Process("operator", random.fork(OPERATOR_SALT), world.nowMs, fail);
    world.runIn(process, () => void operator.run(endpoints()).catch(fail));
  }

  /** Starts a new client after a delay, with the current endpoints. */
  start(afterMs: number): void {
    const { world, options, random: chance, endpoints: known, fail } = this.#surroundings;
    const name = `c${++this.#number}`;
    const endpoints = chance.shuffled(known());
    const random = chance.fork(100 + this.#number);
    const process = new Process(name, random, world.nowMs, fail);
    const drift = options.clockDriftMax;
    if (drift > 0) process.setClockRate(random.between(1 - drift, 1 + drift), world.nowMs);
    const client = new WorkloadClient();
    this.#clients.set(process, client);
    this.#startedWith.set(process, endpoints);
    const { workloads, sessionTtlMs, fleetSessions, probePlan = {}, thinkMs, vandalMs } = options;
    world.after(afterMs, process, "client starts", () => {
      client
        .run({
          name,
          endpoints,
          workloads,
          sessionTtlMs,
          fleetSessions,
          probePlan,
          thinkMs,
          vandalMs,
          ids: this.ids,
          credentials: this.#credentials,
          tell: (event: ClientEvent) => {
            // Record the end of the client's pause first, so that a lease loss notification delayed by the
            // pause does not count as late.
            const { client } = event;
            const trueMs = process.blockedUntilMs;
            if (event.kind === "leaseLost" && trueMs > 0) this.told({ kind: "resumed", client, trueMs });
            this.told(event);
          },
          stopping: () => this.stopping,
        })
        .catch(fail);
    });
  }

  /** Handles an event reported by a client. */
  told(event: ClientEvent): void {
    const { world, observer, fail } = this.#surroundings;
    world.trace.note(world.nowMs, event.client, event.kind, () => JSON.stringify(event, abbreviate));
    // Catch violations here. Otherwise one could become an unhandled rejection and end the whole simulation.
    try {
      observer.clientEvent(event);
    } catch (error) {
      fail(error);
    }
  }

  /** Kills a client and starts another in its place, unless the run is ending. */
  kill(process: Process): void {
    if (this.stopping) return;
    const { world, observer, random } = this.#surroundings;
    for (const client of this.#clients.get(process)?.names ?? []) {
      observer.clientEvent({ kind: "killed", client, trueMs: world.nowMs });
    }
    world.end(process, "exit");
    this.#clients.delete(process);
    this.start(random.between(50, 1_000));
  }

  /**
   * Clients whose initial nodes are all gone, and which may never have discovered the others. Under the
   * `load` workload each connection knows only one node, so a single missing node is enough.
   */
  strandedFrom(members: readonly Pick<SimulatedNode, "name">[]): Process[] {
    const reachable = new Set(members.map(({ name }) => clientAddress(name)));
    const isLoad = this.#surroundings.options.workloads.includes("load");
    return this.processes.filter((process) => {
      const found = (this.#startedWith.get(process) ?? []).map((endpoint) => reachable.has(endpoint));
      return isLoad ? found.includes(false) : !found.includes(true);
    });
  }

  /** Reports to the observer the clients whose initial endpoints are all gone. */
  tellStranded(members: readonly Pick<SimulatedNode, "name">[]): void {
    for (const process of this.strandedFrom(members)) {
      for (const client of this.#clients.get(process)?.names ?? [])
        this.told({ kind: "stranded", client, trueMs: this.#surroundings.world.nowMs });
    }
  }

  /** Describes the clients that are still waiting for a response. */
  get unfinished(): string[] {
    const waiting = [...this.#clients].flatMap(([process, client]) =>
      client.done ? [] : [`${process.host} waits for ${client.pending} operations`],
    );
    return this.#operator?.done === false ? [...waiting, "authentication is still on"] : waiting;
  }
}

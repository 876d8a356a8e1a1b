import type { Administration } from "../faults/scene.ts";
import type { Observer } from "../observation.ts";
import type { SimulationOptions } from "../run/options.ts";
import { AdministrationProgram } from "../workload/administration.ts";
import { Process } from "../world/process.ts";
import type { Random } from "../world/random.ts";
import type { World } from "../world/world.ts";
import type { SimulatedCluster } from "./cluster.ts";
import { clientAddress, nextPeerPort, peerAddress, type SimulatedNode } from "./simulated-node.ts";

/** Random membership changes keep the cluster size within these bounds. */
const VOTERS_MIN = 3;
const VOTERS_MAX = 5;
/**
 * Minimum number of voters that must remain when both sides of a partition try to remove members of the
 * other.
 */
const CONTESTED_VOTERS_MIN = 2;
/**
 * Fraction of address changes during which another member is down. That member may restart to find the leader
 * at an unknown address.
 */
const MISSED_SHARE = 0.5;
/** Maximum downtime of the member that misses an address change, in milliseconds. */
const MISSED_MAX_MS = 10_000;
/** Maximum delay in milliseconds between updating a member's address and restarting its node. */
const RESTART_MAX_MS = 2_000;
/**
 * Maximum delay in milliseconds between restarting a node at its new address and transferring leadership to
 * it.
 */
const LEADS_MAX_MS = 4_000;

/** Chooses administrative actions. Client programs in a separate process execute them. */
export class Administrator implements Administration {
  readonly #world: World;
  readonly #cluster: SimulatedCluster;
  readonly #random: Random;
  readonly #process: Process;
  readonly #observer: Observer;
  readonly #failed: (error: unknown) => void;
  readonly #promotion: SimulationOptions["promotion"];
  /**
   * The administrator's client programs. The second is used only when membership changes may be requested
   * concurrently.
   */
  readonly #programs: readonly AdministrationProgram[];
  #added = 0;
  /** Number of nodes that await a restart at their new address. */
  #restarts = 0;
  #healed = false;
  /** If set, requests go only to this node. */
  #asked: SimulatedNode | undefined;

  constructor(
    world: World,
    cluster: SimulatedCluster,
    random: Random,
    { concurrentChanges, promotion }: SimulationOptions,
    observer: Observer,
    failed: (error: unknown) => void,
  ) {
    this.#world = world;
    this.#cluster = cluster;
    this.#random = random;
    this.#observer = observer;
    this.#failed = failed;
    this.#promotion = promotion;
    this.#process = new Process("admin", random.fork(1), world.nowMs, failed);
    this.#programs = Array.from({ length: concurrentChanges ? 2 : 1 }, () => new AdministrationProgram());
  }

  get busy(): boolean {
    return this.#restarts > 0 || this.#programs.some(({ busy }) => busy);
  }

  get doing(): string {
    return this.#programs.map(({ doing }) => doing).join(", ");
  }

  get changes(): number {
    return this.#programs.reduce((sum, { changes }) => sum + changes, 0);
  }

  get transfers(): number {
    return this.#programs.reduce((sum, { transfers }) => sum + transfers, 0);
  }

  start(): void {
    this.#world.runIn(this.#process, () => {
      for (const program of this.#programs) {
        program.run(() => this.#endpoints).catch(this.#failed);
      }
    });
  }

  get #endpoints(): string[] {
    return this.#asked === undefined
      ? this.#random.shuffled(this.#cluster.endpoints)
      : [clientAddress(this.#asked.name)];
  }

  get #idle(): AdministrationProgram | undefined {
    return this.#programs.find(({ busy }) => !busy);
  }

  #submit(program: AdministrationProgram, task: Parameters<AdministrationProgram["submit"]>[0]): void {
    program.reserve();
    this.#world.after(0, this.#process, task.kind, () => program.submit(task));
  }

  transfer(): boolean {
    return this.#transfer(
      this.#random.chance(0.5) ? undefined : this.#random.pick([...this.#cluster.nodes.keys()]),
    );
  }

  /** Requests a leadership transfer to any other voter, unless another administrative task is in progress. */
  handOver(): boolean {
    return !this.busy && this.#transfer(undefined);
  }

  /** Stops starting new tasks and lets current ones finish. */
  heal(): void {
    this.#healed = true;
  }

  #transfer(to: string | undefined): boolean {
    const program = this.#idle;
    if (program === undefined) return false;
    this.#submit(program, { kind: "transfer", to });
    return true;
  }

  changeMembership(): boolean {
    const program = this.#idle;
    if (program === undefined) return false;
    const members = this.#members;
    if (members.some(({ damaged }) => damaged)) return false;
    const grow = members.length < VOTERS_MAX && (members.length <= VOTERS_MIN || this.#random.chance(0.5));
    if (grow) this.#add(program);
    else if (members.length > VOTERS_MIN) this.#remove(program, this.#random.pick(members));
    else return false;
    return true;
  }

  move(): boolean {
    const program = this.#idle;
    const members = this.#members;
    if (program === undefined || members.some(({ damaged }) => damaged)) return false;
    const node = this.#random.pick(members);
    if (this.#random.chance(MISSED_SHARE)) {
      this.#shutDown(this.#random.pick(members.filter((member) => member !== node)));
    }
    this.#move(program, node);
    return true;
  }

  /** Nodes that are neither removed nor being removed. */
  get #members(): SimulatedNode[] {
    return [...this.#cluster.nodes.values()].filter(({ retired, leaving }) => !retired && !leaving);
  }

  #add(program: AdministrationProgram): void {
    const name = `a${++this.#added}`;
    this.#submit(program, {
      kind: "add",
      name,
      address: peerAddress(name),
      promotion: this.#promotion,
      abandoned: () => this.#cluster.nodes.get(name)?.leaving ?? false,
      start: () => {
        // Scheduled so that it runs outside the administrator's process.
        this.#world.after(0, undefined, "boot", () => {
          this.#cluster.boot(this.#cluster.add(name, []));
        });
      },
    });
  }

  #move(program: AdministrationProgram, node: SimulatedNode): void {
    const port = nextPeerPort(node);
    this.#submit(program, {
      kind: "move",
      name: node.name,
      address: `${node.name}:${port}`,
      abandoned: () => node.leaving || node.retired,
      moved: () => {
        node.peerPort = port;
        // By the time this restart runs, another fault may already have restarted the node on its new port.
        this.#restarts++;
        this.#world.after(this.#random.between(0, RESTART_MAX_MS), undefined, "move", () => {
          this.#restarts--;
          if (node.retired) return;
          this.#cluster.kill(node, false);
          this.#cluster.boot(node);
          const leadsMs = this.#random.between(0, LEADS_MAX_MS);
          this.#world.after(leadsMs, this.#process, "lead", () => {
            if (!this.#healed) this.#transfer(node.name);
          });
        });
      },
    });
  }

  #shutDown(node: SimulatedNode): void {
    this.#world.after(0, undefined, "missing", () => this.#cluster.kill(node, false));
    this.#world.after(this.#random.between(0, MISSED_MAX_MS), undefined, "back", () =>
      this.#cluster.boot(node),
    );
  }

  #remove(program: AdministrationProgram, node: SimulatedNode): void {
    node.leaving = true;
    this.#submit(program, {
      kind: "remove",
      name: node.name,
      removed: () => {
        node.retired = true;
        if (node.id !== undefined) this.#observer.removalAcknowledged(node.id, this.#world.nowMs);
      },
    });
  }

  removeThrough(asked: SimulatedNode, nodes: readonly SimulatedNode[]): number {
    this.#asked = asked;
    let begun = 0;
    for (const node of nodes) {
      const program = this.#idle;
      const members = this.#members;
      const isRepeated = nodes.indexOf(node) < begun;
      const mayLeave = members.length > CONTESTED_VOTERS_MIN && members.includes(node);
      if (program === undefined || !(isRepeated || mayLeave)) break;
      this.#remove(program, node);
      begun++;
    }
    return begun;
  }

  askAnybody(): void {
    this.#asked = undefined;
  }

  /**
   * Removes a node whose data are lost, and adds another in its place, if enough members are left for a
   * majority.
   */
  replaceLost(node: SimulatedNode): boolean {
    const [program] = this.#programs;
    const members = this.#members;
    if (this.busy || program === undefined || members.length < VOTERS_MIN || !members.includes(node)) {
      return false;
    }
    this.#remove(program, node);
    this.#add(program);
    return true;
  }
}

import { clientAddress, isOlder, type SimulatedNode } from "../cluster/simulated-node.ts";
import { mend } from "../faults/disks.ts";
import { LeadershipRotation } from "../faults/leadership-rotation.ts";
import { CLOSING_CALLS_MAX_MS, CLOSING_WRITES, ClosingCalls } from "../workload/closing-calls.ts";
import { PLAIN_CALL_MAX_MS, PlainClient } from "../workload/plain-client.ts";
import { Process } from "../world/process.ts";
import { NotLive } from "./not-live.ts";
import { passToPreferredLeader } from "./preferred-leader.ts";
import type { RunParts } from "./run-parts.ts";

/** More space than any run uses, in bytes. */
const AMPLE_SPACE_BYTES = 1_073_741_824;

/** Milliseconds for which clients start new operations on the healed cluster. */
const SERVES_ON_MS = 2_000;
/** Milliseconds within which a settled cluster serves every watch. */
export const WATCHES_SETTLE_MS = 6_000;
/**
 * Time for clients to detect dead connections by ping. A machine that loses power does not close its
 * connections.
 */
const DEAD_CONNECTIONS_FOUND_MS = 14_000;
/** Time allowed for active watches to deliver the remaining events, and for nodes to apply them. */
const LAST_DELIVERIES_MS = 2_000;
/** Additional milliseconds for the last leases to end while leaders change, which can take twice the TTL. */
const ROTATION_MAX_MS = 30_000;
/** The same for the sessions of probes, whose TTL can be a minute. Under one leader, they need half of it. */
const PROBES_EXPIRY_MS = 120_000;
/** Milliseconds between two checks for convergence. */
const POLL_INTERVAL_MS = 250;

/** The final phase of a run, in which all faults are healed and the cluster must converge. */
export class Convergence {
  readonly #run: RunParts;
  healedMs = 0;
  settledMs = 0;
  leadersRotated = 0;

  constructor(run: RunParts) {
    this.#run = run;
  }

  /** Heals all faults, and checks that all nodes converge and all pending operations complete. */
  run(): void {
    const { livenessMs } = this.#run.options;
    this.#run.nemesis.stop();
    this.#run.administrator.heal();
    this.healedMs = this.#run.world.nowMs;
    this.#run.network.heal();
    const broken = this.#run.options.healAll ? [] : this.#minority();
    for (const node of this.#run.cluster.nodes.values()) {
      mend(this.#run.world, node, this.#run.options);
      if (node.process !== undefined) this.#run.world.resume(node.process);
      if (broken.includes(node)) {
        node.supervised = false;
        this.#run.cluster.kill(node, false);
        node.retired = true;
      }
    }
    this.#run.cluster.installsNewest = true;
    if (this.#run.options.powerCycle) this.#run.cluster.powerCycle();
    for (const node of this.#run.cluster.nodes.values())
      if (this.#isUpgraded(node)) this.#run.cluster.upgrade(node, 0);
    for (const process of this.#run.clients.processes) this.#run.world.resume(process);
    this.#run.cluster.restartJoining();
    for (const node of this.#run.cluster.nodes.values()) this.#run.cluster.boot(node);
    // Operations continue for a while: the healed cluster must serve new ones as well.
    const stopMs = this.#run.world.nowMs + SERVES_ON_MS;
    const probesMs = this.#run.options.workloads.includes("probes") ? PROBES_EXPIRY_MS : 0;
    const rotationMs = Math.max(ROTATION_MAX_MS, probesMs);
    if (this.#run.options.leadershipMs > 0) this.#rotateLeaders(stopMs, livenessMs + rotationMs);
    else this.#run.runUntil(stopMs);
    this.#run.clients.stopping = true;
    this.#waitFor(() => this.#unsettled(), livenessMs + probesMs / 2);
    if (this.#run.failed) return;
    this.#settleWatches();
    passToPreferredLeader(this.#run);
    this.#run.clients.tellStranded(this.#run.cluster.liveMembers);
    this.#closingCalls();
    this.#plainClient();
    this.#run.runUntil(this.#run.world.nowMs + LAST_DELIVERIES_MS);
  }

  /**
   * Convergence does not wait for watches, but after this each must be active and deliver the writes of the
   * final liveness calls. Registers and probes leave no watch or waiter, so their runs save the time.
   */
  #settleWatches(): void {
    this.settledMs = this.#run.world.nowMs;
    const { theme, workloads } = this.#run.options;
    if (theme === "outages" && workloads.every((kind) => kind === "registers" || kind === "probes")) return;
    this.settledMs = Math.max(this.settledMs, this.healedMs + DEAD_CONNECTIONS_FOUND_MS - WATCHES_SETTLE_MS);
    this.#run.runUntil(this.settledMs + WATCHES_SETTLE_MS);
  }

  /**
   * Runs until `missing` returns no unmet conditions, for at most `withinMs`. `poll` is called periodically.
   */
  #waitFor(missing: () => readonly string[], withinMs: number, poll: () => void = () => undefined): void {
    const deadlineMs = this.#run.world.nowMs + withinMs;
    for (;;) {
      this.#run.runUntil(this.#run.world.nowMs + POLL_INTERVAL_MS);
      poll();
      if (this.#run.failed) return;
      const lacking = missing();
      if (lacking.length === 0) return;
      if (this.#run.world.nowMs < deadlineMs) continue;
      throw new NotLive(
        `not settled ${withinMs} ms after everything healed: ${lacking.join("; ")}\n${this.#run.cluster.describe()}`,
      );
    }
  }

  /**
   * Changes leaders, without other faults, until every operation has ended and every abandoned lease is gone.
   */
  #rotateLeaders(stopMs: number, withinMs: number): void {
    const { leadershipMs } = this.#run.options;
    const rotation = new LeadershipRotation(this.#run.cluster, leadershipMs, () =>
      this.#run.administrator.handOver(),
    );
    this.#waitFor(
      () => [
        ...(this.#run.clients.stopping ? [] : ["operations go on"]),
        ...this.#run.clients.unfinished,
        ...this.#ownerlessLeases(),
      ],
      withinMs,
      () => {
        this.#run.clients.stopping ||= this.#run.world.nowMs >= stopMs;
        rotation.poll(this.#run.world.nowMs);
      },
    );
    this.leadersRotated = rotation.changes;
  }

  /**
   * Whether to upgrade the node at the end of the run. A node that joined later may need the upgrade to be
   * promoted.
   */
  #isUpgraded(node: SimulatedNode): boolean {
    const stays = this.#run.options.versions.stayMixed && node.initialCluster.length > 0;
    return isOlder(node) && !stays && !node.retired;
  }

  #closingCalls(): void {
    const { spaceBytesMax } = this.#run.options;
    const isBounded = spaceBytesMax > 0 && spaceBytesMax < AMPLE_SPACE_BYTES;
    const { clients } = this.#run;
    const calls = new ClosingCalls(clients.ids, (event) => clients.told(event), isBounded);
    for (const { name, id } of this.#run.cluster.liveMembers) {
      const process = new Process(
        `closing-${name}`,
        this.#run.random.fork(id),
        this.#run.world.nowMs,
        (error) => this.#run.fail(error),
      );
      this.#run.world.runIn(process, () => {
        calls.make(name, clientAddress(name)).catch((error: unknown) => this.#run.fail(error));
      });
    }
    // Links stay slow for large entries after the faults have healed, and each write may wait behind one.
    const deadlineMs =
      this.#run.world.nowMs + CLOSING_CALLS_MAX_MS + CLOSING_WRITES * this.#run.options.largeEntryMs;
    while (!this.#run.failed && calls.missing.length > 0) {
      this.#run.runUntil(this.#run.world.nowMs + POLL_INTERVAL_MS);
      if (this.#run.world.nowMs < deadlineMs || calls.missing.length === 0) continue;
      throw new NotLive(`${calls.missing.join("; ")}\n${this.#run.cluster.describe()}`);
    }
  }

  /** Checks failover for a client that is given a single member and is then cut off from it. */
  #plainClient(): void {
    const [given, ...others] = this.#run.cluster.liveMembers;
    if (this.#run.failed || given === undefined || others.length === 0) return;
    const process = new Process("plain", this.#run.random.fork(given.id), this.#run.world.nowMs, (error) =>
      this.#run.fail(error),
    );
    const client = new PlainClient();
    const cutOff = (): void => {
      this.#run.network.block([
        [process.host, given.name],
        [given.name, process.host],
      ]);
    };
    this.#run.world.runIn(process, () => {
      client.run(clientAddress(given.name), cutOff).catch((error: unknown) => this.#run.fail(error));
    });
    const deadlineMs = this.#run.world.nowMs + 2 * PLAIN_CALL_MAX_MS;
    while (!this.#run.failed && client.missing !== undefined) {
      this.#run.runUntil(this.#run.world.nowMs + POLL_INTERVAL_MS);
      if (this.#run.world.nowMs >= deadlineMs && client.missing !== undefined)
        throw new NotLive(`${client.missing}\n${this.#run.cluster.describe()}`);
    }
  }

  /** Picks a set of voters small enough that the rest form a majority in every configuration. */
  #minority(): SimulatedNode[] {
    const nodes = [...this.#run.cluster.nodes.values()].filter(({ retired }) => !retired);
    const voters = this.#run.cluster.leader?.view?.configuration().voters ?? [];
    const expendable = Math.floor((Math.min(voters.length, nodes.length) - 1) / 2);
    if (nodes.some(({ damaged }) => damaged) || this.#run.administrator.busy) return [];
    return this.#run.random
      .shuffled(nodes.filter(({ view }) => voters.includes(view?.id ?? 0)))
      .slice(0, expendable);
  }

  #ownerlessLeases(): string[] {
    return this.#run.observer
      .ownerlessLeases(this.healedMs, this.#run.world.nowMs)
      .map((lease) => `lease ${lease} lives, which nobody keeps alive`);
  }

  #unsettled(): string[] {
    const missing = [...this.#run.clients.unfinished, ...this.#ownerlessLeases()];
    if (this.#run.administrator.busy)
      missing.push(`the administrator waits: ${this.#run.administrator.doing}`);
    for (const { name, process } of this.#run.cluster.live) {
      // Wait for blocked non-members too: a client that is waiting for such a node's response would not know
      // to fail over.
      if ((process?.blockedUntilMs ?? 0) > this.#run.world.nowMs) missing.push(`${name} stands still`);
    }
    const { leader } = this.#run.cluster;
    if (leader?.view === undefined) return [...missing, "no leader"];
    const members = this.#run.cluster.members;
    for (const node of this.#run.cluster.nodes.values()) {
      if (node.retired || node.damaged) continue;
      const { view, process } = node;
      if (process?.alive !== true || view === undefined) missing.push(`${node.name} does not run`);
      else if (this.#run.options.autoReplace && !leader.view.configuration().voters.includes(view.id))
        missing.push(`${node.name} has no vote`);
      else if (members.has(view.id) && view.appliedIndex !== leader.view.lastIndex) {
        missing.push(`${node.name} stands at ${view.appliedIndex} of ${leader.view.lastIndex}`);
      }
    }
    return missing;
  }
}

import type { HardState, LogEntry, LogPosition } from "../../../server/src/raft/index.ts";
import type { Applied, Checkpoint, Command, StateMachine } from "../../../server/src/state-machine/index.ts";
import type { PermissionHistory } from "../access/permission-history.ts";
import { ClientChecks, type ClientSummary } from "../checkers/client-checks.ts";
import type { Judged } from "../faults/outage-log.ts";
import type { Append, ClientEvent, NodePromise, NodeView, Observer } from "../observation.ts";
import { AppliedChecks } from "./applied-checks.ts";
import { CalmCheck, type CalmConditions, type CalmScope } from "./calm.ts";
import { ClientPromises } from "./clients.ts";
import { CommittedLog } from "./committed-log.ts";
import { Configurations } from "./configurations.ts";
import { Durability } from "./durability.ts";
import { DurableDisk } from "./durable-disk.ts";
import { ElectionSafety } from "./election-safety.ts";
import { checkFinalState } from "./equal-state.ts";
import { checkLeaderCompleteness } from "./leader-completeness.ts";
import type { LeaseBounds } from "./lease-ends.ts";
import { LogMatching } from "./log-matching.ts";
import {
  checkApplied,
  checkBoot,
  checkHardState,
  checkInstall,
  checkLoaded,
  checkReached,
  checkStateIndex,
  checkStep,
  checkTermReceived,
} from "./monotonicity.ts";
import { NodeTrack } from "./node-track.ts";
import { type ClientStatus, type Clocks, Progress, progressBounds, type ServerStatus } from "./progress.ts";
import { checkPromise } from "./promises.ts";
import { ReadFreshness } from "./read-freshness.ts";
import { InvariantViolated, violated } from "./violation.ts";

/** The run parameters that the checks depend on. */
export interface ObserverOptions extends LeaseBounds, Clocks, CalmConditions {
  /**
   * Maximum number of candidates that the linearizability search examines for one path before it gives up.
   */
  readonly partitionStepsMax: number;
  /**
   * Maximum simulation time for a node to start serving a watch, counted from when the watch was opened or
   * the cluster settled.
   */
  readonly watchServedMsMax: number;
}

/** The state at the end of a run. */
export interface RunEnd {
  /** The nodes that were healed and had time to catch up. */
  readonly healed: readonly NodeView[];
  /** Simulation time at which all faults were healed. */
  readonly healedMs: number;
  /**
   * Since when all healed nodes have had a leader and the same log, in simulation time. Elections continue
   * for a while after healing.
   */
  readonly settledMs: number;
  readonly trueMs: number;
}

/** Event counts for a run, used to verify that it exercised the system. */
export interface RunSummary extends ClientSummary {
  readonly boots: number;
  readonly elections: number;
  readonly entriesApplied: number;
  readonly revision: number;
  readonly snapshotsInstalled: number;
  readonly readsConfirmed: number;
  /** Number of fault-free periods, and of operations in them. */
  readonly calms: number;
  readonly calmOperations: number;
  /** How often a time limit of the PROGRESS invariant applied. */
  readonly progressDue: number;
  readonly mutationsRepeated: number;
  readonly leasesExpired: number;
  readonly leaseCheckpoints: number;
  /**
   * Counts of leases renewed by a log entry, of those that were overdue when it was applied, and of leases
   * renewed in batches.
   */
  readonly leasesRenewedInLog: number;
  readonly leasesRenewedOverdue: number;
  readonly leasesRenewedTogether: number;
  /** Counts of the leases of puts with a TTL by what happened to them. */
  readonly ttlsExpired: number;
  readonly ttlsEndedWithKeys: number;
  readonly ttlsRenewed: number;
  readonly changesTimed: number;
  readonly fencedAccepted: number;
  readonly fencedRefused: number;
}

/** Checks a run against the invariants. After the first violation it stops checking. */
export class RunObserver implements Observer {
  readonly #options: ObserverOptions;
  readonly #tracks = new Map<number, NodeTrack>();
  readonly #disks = new Map<number, DurableDisk>();
  readonly #elections = new ElectionSafety();
  readonly #logMatching = new LogMatching();
  readonly #committed = new CommittedLog();
  readonly #durability = new Durability(this.#committed, this.#disks);
  readonly #reads = new ReadFreshness(this.#committed);
  readonly #calm: CalmCheck;
  readonly #progress: Progress;
  readonly #promises: ClientPromises;
  readonly #applied: AppliedChecks;
  readonly #configurations = new Configurations();
  readonly #clients: ClientChecks;
  #violation: InvariantViolated | undefined;
  #violationMs = 0;
  /** All users and their permissions over time. */
  readonly rights: PermissionHistory;
  #boots = 0;
  #snapshotsInstalled = 0;

  constructor(options: ObserverOptions) {
    this.#options = options;
    this.#calm = new CalmCheck(options);
    this.#progress = new Progress(options);
    this.#promises = new ClientPromises(progressBounds(options));
    this.#applied = new AppliedChecks(options, this.#elections);
    this.rights = this.#applied.rights;
    this.#clients = new ClientChecks(this.#applied);
  }

  /** The first violation. It is stored because the code under test may catch the exception. */
  get violation(): InvariantViolated | undefined {
    return this.#violation;
  }

  /** When the first violation happened, in simulation time. */
  get violationMs(): number {
    return this.#violationMs;
  }

  booted(node: NodeView, hash: string | undefined, trueMs: number): void {
    this.#guard(trueMs, () => {
      this.#boots += 1;
      const disk = this.#diskOf(node.id);
      const known = this.#tracks.get(node.id);
      if (known?.up === true) throw new Error(`node ${node.id} starts while it runs`);
      known?.restarted(node);
      const track = known ?? new NodeTrack(node);
      this.#tracks.set(node.id, track);
      this.#durability.checkBoot(node, disk);
      checkBoot(node, disk);
      // Skip the first start: durable writes are reported only once the node has been observed.
      if (known !== undefined) checkLoaded(node, disk);
      this.#applied.equalState.seen(node.id, node.appliedIndex, hash);
      this.#moved(track, node, trueMs);
    });
  }

  died(nodeId: number): void {
    const track = this.#tracks.get(nodeId);
    if (track !== undefined) track.up = false;
  }

  stepped(node: NodeView, trueMs: number): void {
    const track = this.#trackOf(node.id);
    // Steps of a process that is being torn down have no effect on others.
    if (!track.up || track.same(node)) return;
    this.#guard(trueMs, () => this.#moved(track, node, trueMs));
  }

  #moved(track: NodeTrack, node: NodeView, trueMs: number): void {
    checkStep(track, node);
    if (node.role === "leader" && (track.role !== "leader" || track.term !== node.term)) {
      this.#elections.elected(node, trueMs);
      checkLeaderCompleteness(node, this.#committed);
    }
    if (node.commitIndex > track.commitIndex && this.#committed.advance(node, track.commitIndex)) {
      this.#durability.committed(node, track.configuration);
    }
    this.#configurations.check(node);
    this.#calm.stepped(node);
    track.update(node);
  }

  persisted(
    nodeId: number,
    hardState: HardState | undefined,
    entries: readonly LogEntry[],
    trueMs: number,
  ): void {
    this.#guard(trueMs, () => {
      const disk = this.#diskOf(nodeId);
      // Process the entries before the new term, since the node may have accepted them while still in the old
      // term.
      if (entries.length > 0) {
        this.#logMatching.persisted(disk, entries);
        const held = this.#durability.lastCountedOn(disk);
        disk.write(entries);
        this.#durability.checkKept(disk, held, "a write to the log");
      }
      if (hardState === undefined) return;
      checkHardState(disk, hardState);
      disk.setHardState(hardState);
    });
  }

  promised(nodeId: number, promise: NodePromise, trueMs: number): void {
    this.#guard(trueMs, () => checkPromise(this.#diskOf(nodeId), promise));
  }

  statePersisted(nodeId: number, appliedIndex: number, trueMs: number): void {
    this.#guard(trueMs, () => {
      const disk = this.#diskOf(nodeId);
      checkStateIndex(disk, appliedIndex);
      disk.stateIndex = appliedIndex;
    });
  }

  logCut(nodeId: number, start: LogPosition, trueMs: number): void {
    this.#guard(trueMs, () => {
      const disk = this.#diskOf(nodeId);
      this.#durability.checkCut(disk, start);
      disk.cut(start);
    });
  }

  snapshotInstalled(nodeId: number, position: LogPosition, hash: string | undefined, trueMs: number): void {
    this.#guard(trueMs, () => {
      const { index, term } = position;
      this.#snapshotsInstalled += 1;
      const committedTerm = this.#committed.termOf(index);
      if (committedTerm !== term) {
        violated(
          "SMS",
          `node ${nodeId} installs a snapshot of entry ${index}, which is not what was committed`,
          {
            node: nodeId,
            ...position,
            committedTerm,
          },
        );
      }
      const track = this.#trackOf(nodeId);
      checkInstall(track, index);
      const disk = this.#diskOf(nodeId);
      const held = this.#durability.lastCountedOn(disk);
      disk.install(position);
      this.#durability.checkKept(disk, held, "a snapshot");
      track.machineIndex = index;
      track.machineIndexMax = Math.max(track.machineIndexMax, index);
      track.machine = undefined;
      this.#applied.equalState.seen(nodeId, index, hash);
    });
  }

  lost(nodeId: number, fromIndex: number): void {
    this.#diskOf(nodeId).lose(fromIndex);
  }

  applied(
    node: NodeView,
    entry: LogEntry,
    commands: readonly Command[],
    outcome: Applied,
    hash: string | undefined,
    machine: StateMachine,
    trueMs: number,
  ): void {
    this.#guard(trueMs, () => {
      if (entry.kind === "configuration") this.#configurations.applied(entry);
      const track = this.#trackOf(node.id);
      checkApplied(track, entry.index);
      this.#durability.checkApplied(this.#diskOf(node.id), entry);
      track.machineIndex = entry.index;
      track.machineIndexMax = Math.max(track.machineIndexMax, entry.index);
      track.machine = machine;
      const committedTerm = this.#committed.termOf(entry.index);
      if (committedTerm !== undefined && committedTerm !== entry.term) {
        violated("SMS", `node ${node.id} applies another entry ${entry.index} than was committed`, {
          node: node.id,
          index: entry.index,
          terms: [committedTerm, entry.term],
        });
      }
      this.#applied.applied(node.id, entry, commands, outcome, machine, trueMs);
      this.#applied.equalState.seen(node.id, entry.index, hash);
    });
  }

  get committedIndex(): number {
    return this.#reads.floor;
  }

  readBegan(nodeId: number, context: number, trueMs: number): void {
    this.#guard(trueMs, () => this.#reads.began(nodeId, context));
  }

  readConfirmed(leaderId: number, nodeId: number, context: number, index: number, trueMs: number): void {
    this.#guard(trueMs, () => this.#reads.confirms(leaderId, nodeId, context, index));
  }

  readServed(node: NodeView, committedIndex: number, trueMs: number): void {
    this.#guard(trueMs, () => this.#reads.served(node, committedIndex));
    this.#clients.etcdHolders.readServed(
      node.id,
      this.#applied.history.entry(node.appliedIndex)?.trueMs ?? 0,
    );
  }

  appended(position: LogPosition, append: Append): void {
    this.#applied.times.appended(position, append);
  }

  checkpointProposed(checkpoint: Checkpoint, trueMs: number): void {
    this.#applied.leases.proposed(checkpoint, trueMs);
  }

  termReceived(node: NodeView, term: number, trueMs: number): void {
    this.#guard(trueMs, () => checkTermReceived(node, term));
  }

  removalAcknowledged(nodeId: number, trueMs: number): void {
    this.#guard(trueMs, () => this.#configurations.removalAcknowledged(nodeId));
  }

  clientEvent(event: ClientEvent): void {
    this.#guard(event.trueMs, () => {
      this.#clients.event(event);
      this.#applied.expiring.event(event);
      this.#calm.event(event);
      this.#progress.event(event);
      this.#promises.event(event);
    });
  }

  /** Starts a period without faults or their after-effects, during which the clients keep running. */
  calmBegins(scope: CalmScope, trueMs: number): void {
    this.#guard(trueMs, () => this.#calm.begins(scope));
  }

  /** Checks the running nodes during a fault-free period. */
  pollCalm(nodes: readonly NodeView[], trueMs: number): void {
    this.#guard(trueMs, () => this.#calm.poll(nodes, this.committedIndex, trueMs));
  }

  calmEnds(trueMs: number): void {
    this.#guard(trueMs, () => this.#calm.ends(trueMs));
  }

  /** Checks the running clients and servers during faults. Returns whose promised time has run out. */
  poll(clients: readonly ClientStatus[], servers: readonly ServerStatus[], trueMs: number): Judged {
    let pairs: readonly string[] = [];
    this.#guard(trueMs, () => {
      this.#progress.poll(clients, servers, trueMs);
      pairs = this.#promises.poll(clients, trueMs);
    });
    return { recovery: this.#progress.recoveryDueMs === trueMs, pairs };
  }

  /**
   * Returns the abandoned leases that still exist in the healed cluster. The run continues until they expire.
   * Reports a violation if one lives too long.
   */
  ownerlessLeases(healedMs: number, trueMs: number): number[] {
    const found: number[] = [];
    const { leases, expiring } = this.#applied;
    this.#guard(trueMs, () =>
      found.push(...leases.ownerless(healedMs, trueMs), ...expiring.lingering(healedMs, trueMs)),
    );
    return found;
  }

  /**
   * Runs the end-of-run checks and returns the run's first violation, if any. The watches and locks of
   * running clients must have had time to settle.
   */
  finish({ healed, healedMs, settledMs, trueMs }: RunEnd): InvariantViolated | undefined {
    try {
      this.#guard(trueMs, () => {
        const { history, leases } = this.#applied;
        for (const { id } of healed) {
          const track = this.#trackOf(id);
          checkReached(track);
          const { machine } = track;
          if (machine?.appliedIndex === history.index) checkFinalState(id, machine, history);
        }
        leases.checkEnded(healedMs, trueMs);
        this.#clients.finish(this.#options, settledMs, trueMs);
      });
    } catch (error) {
      if (!(error instanceof InvariantViolated)) throw error;
    }
    return this.#violation;
  }

  /** The counts so far. */
  get summary(): RunSummary {
    const { history, leases, fencing, exactlyOnce, expiring, times } = this.#applied;
    return {
      boots: this.#boots,
      elections: this.#elections.count,
      entriesApplied: history.index,
      revision: history.revision,
      snapshotsInstalled: this.#snapshotsInstalled,
      readsConfirmed: this.#reads.confirmed,
      calms: this.#calm.stretches,
      calmOperations: this.#calm.operations,
      progressDue: this.#progress.demands,
      mutationsRepeated: exactlyOnce.repeated,
      leasesExpired: leases.expired,
      leaseCheckpoints: leases.checkpoints,
      leasesRenewedInLog: leases.renewedInLog,
      leasesRenewedOverdue: leases.renewedOverdue,
      leasesRenewedTogether: leases.renewedTogether,
      ...expiring.counts,
      changesTimed: times.timed,
      fencedAccepted: fencing.accepted,
      fencedRefused: fencing.refused,
      ...this.#clients.summary(),
    };
  }

  #guard(trueMs: number, check: () => void): void {
    if (this.#violation !== undefined) return;
    try {
      check();
    } catch (error) {
      if (error instanceof InvariantViolated) {
        this.#violation = error;
        this.#violationMs = trueMs;
      }
      throw error;
    }
  }

  #trackOf(nodeId: number): NodeTrack {
    const track = this.#tracks.get(nodeId);
    if (track === undefined) throw new Error(`node ${nodeId} was never started`);
    return track;
  }

  #diskOf(nodeId: number): DurableDisk {
    let disk = this.#disks.get(nodeId);
    if (disk === undefined) {
      disk = new DurableDisk(nodeId);
      this.#disks.set(nodeId, disk);
    }
    return disk;
  }
}

import type { RaftConfig } from "./config.ts";
import { type ElectionCause, RaftCore, type Role } from "./core.ts";
import { campaign } from "./election.ts";
import type { LogEntry, LogPosition } from "./entry.ts";
import type { LogStorage } from "./log-storage.ts";
import type { Configuration, ConfigurationAt, MembershipChange } from "./members/configuration.ts";
import {
  changeMembership,
  hasCaughtUp,
  type MembershipChangeResult,
  releaseSilent,
} from "./members/membership-change.ts";
import type { Message } from "./message.ts";
import { isQuorumActive, replicatesToMajority } from "./quorum.ts";
import { confirmsItself, requestRead, sendReadRound } from "./read-index.ts";
import type { Persist, Ready } from "./ready.ts";
import { broadcastAppend, maybeCommit, sendEntries } from "./replication.ts";
import type { Rollback } from "./rollback.ts";
import { STAND_BACK_TIMEOUTS } from "./stall.ts";
import { step } from "./step.ts";
import { cannotTakeOver, type TransferResult, tickTransfer, transferLeadership } from "./transfer.ts";

/** The current state of a Raft node. */
export interface RaftStatus {
  readonly id: number;
  readonly role: Role;
  readonly term: number;
  /** The leader's ID; 0 if unknown. */
  readonly leader: number;
  /** Whether that leader no longer receives this node's messages. */
  readonly unheard: boolean;
  /** Whether the entries of that leader do not reach this node, although its heartbeats do. */
  readonly stalled: boolean;
  readonly commitIndex: number;
  readonly appliedIndex: number;
  readonly firstIndex: number;
  readonly lastIndex: number;
}

/** What a leader knows about another member. */
export interface FollowerStatus {
  readonly id: number;
  /** A `leaving` member was removed, but may not know it yet. */
  readonly standing: "voter" | "learner" | "leaving";
  /**
   * `probe`: searching for the last matching entry. `replicate`: streaming entries. `snapshot`: waiting for a
   * snapshot.
   */
  readonly state: "probe" | "replicate" | "snapshot";
  /** The highest index known to be durable on the follower. */
  readonly matchIndex: number;
  /** Whether it was heard from within the last election timeout. */
  readonly active: boolean;
  /**
   * Whether the follower is active and holds what was committed one election timeout ago, so that it could
   * become a voter or the leader without delaying commits for longer.
   */
  readonly caughtUp: boolean;
}

/** The outcome of propose(). */
export type Proposal =
  | { readonly accepted: true; readonly index: number; readonly term: number }
  /**
   * Not the leader, too many uncommitted bytes, or a leadership transfer: nothing was appended, so a retry is
   * safe.
   */
  | { readonly accepted: false; readonly reason: "notLeader" | "overloaded" | "transferring" };

/**
 * Raft on one node, without I/O: feed it with tick(), step(), propose() and readIndex(), do the work that
 * ready() returns, in the order documented there, and report back with persisted() and applied().
 */
export class Raft {
  readonly #core: RaftCore;

  /** `applied` is the applied index of the restored state; the stored log must include it. */
  constructor(config: RaftConfig, storage: LogStorage, applied: number) {
    this.#core = new RaftCore(config, storage, applied);
    // A sole voter needs no other votes, so it campaigns immediately.
    if (this.#core.membership.isAlone) campaign(this.#core);
  }

  status(): RaftStatus {
    const core = this.#core;
    return {
      id: core.config.id,
      role: core.role,
      term: core.term,
      leader: core.leader,
      unheard: core.isContactLost,
      stalled: core.isStalled,
      commitIndex: core.log.committed,
      appliedIndex: core.log.applied,
      firstIndex: core.log.start.index + 1,
      lastIndex: core.log.lastIndex,
    };
  }

  get isLeader(): boolean {
    return this.#core.role === "leader";
  }

  get leader(): number {
    return this.#core.leader;
  }

  get term(): number {
    return this.#core.term;
  }

  /** Why the last leadership that this node knew of ended, as far as it can tell. */
  get electionCause(): ElectionCause {
    return this.#core.cause;
  }

  /**
   * Whether the leader that this node follows no longer receives its messages. The node keeps following,
   * since an election would disturb the cluster, but the leader will not answer its requests.
   */
  get isContactLost(): boolean {
    return this.#core.isContactLost;
  }

  /** Whether the leader that this node follows reports that its entries do not reach this node. */
  get isStalled(): boolean {
    return this.#core.isStalled;
  }

  /** The rollback of a disk that this node has detected, if any. The same object until it changes. */
  get rollback(): Rollback | undefined {
    return this.#core.rollback;
  }

  /** Whether this node is a follower whose disk is stuck writing entries that are already committed. */
  get isDiskStalled(): boolean {
    return this.#core.isDiskStalled && this.leader !== 0 && !this.isLeader;
  }

  /**
   * Whether this node has a leader but cannot serve requests through it, because its messages do not reach
   * the leader, or replication or its disk has stalled.
   */
  get isDetached(): boolean {
    return this.#core.isContactLost || this.#core.isStalled || this.isDiskStalled;
  }

  /** Whether committed entries cannot be applied yet, because they are not durable on this node. */
  get awaitsDisk(): boolean {
    return this.#core.log.persisted < this.#core.log.committed;
  }

  /** The index up to which entries can be applied: they are committed, and durable on this node. */
  get applicableIndex(): number {
    return Math.min(this.#core.log.persisted, this.#core.log.committed);
  }

  get appliedIndex(): number {
    return this.#core.log.applied;
  }

  /** Whether this node is the leader, or a follower for which `isDetached` is false. */
  get isLed(): boolean {
    return this.#core.leader !== 0 && !this.isDetached;
  }

  /**
   * Whether this node leads, or follows a leader that has confirmed that it receives this node's messages and
   * reports no stall. A leader whose version cannot confirm it counts as confirmed.
   */
  get hasLeaderContact(): boolean {
    const core = this.#core;
    return core.role === "leader" || (this.isLed && core.leaderContact.isConfirmed(core.ticks));
  }

  /**
   * Whether this node leads and has applied an entry of its own term, and so everything committed by earlier
   * leaders.
   */
  get isCaughtUpLeader(): boolean {
    return this.isLeader && this.#core.log.applied >= this.#core.termStartIndex;
  }

  /** Whether this node leads, and was elected with an empty log: nothing had been committed before. */
  get isFirstLeader(): boolean {
    return this.isLeader && this.#core.termStartIndex === 1;
  }

  /**
   * The newest configuration in the log, in effect from the moment it is appended (thesis, section 4.1). The
   * same object until it changes.
   */
  get configuration(): Configuration {
    return this.#core.membership.configuration;
  }

  /** Index of the log entry that holds `configuration`; 0 for the initial one. */
  get configurationIndex(): number {
    return this.#core.configurationIndex;
  }

  /** Returns the configuration in effect at `index`, which must not precede the start of the log. */
  configurationAsOf(index: number): ConfigurationAt {
    return this.#core.log.configurations.asOf(index);
  }

  /** Returns the status of each follower, or an empty list if this node is not the leader. */
  followers(): FollowerStatus[] {
    return Array.from(this.#core.progress, ([id, progress]) => ({
      id,
      standing: progress.standing,
      state: progress.state,
      matchIndex: progress.matchIndex,
      active: this.#core.isActive(progress),
      caughtUp: hasCaughtUp(this.#core, progress),
    }));
  }

  /**
   * Whether this node has led for at least an election timeout and heard nothing from this member during the
   * last one.
   */
  isSilent(id: number): boolean {
    const core = this.#core;
    const progress = core.progress.get(id);
    if (progress === undefined || core.isActive(progress)) return false;
    return core.ticks - core.ledSinceTick >= core.config.electionTicks;
  }

  /**
   * The number of ticks that the driver may delay and then deliver together, if it does so before any input.
   * It is at most 1 while there is no leader, or entries are on their way.
   *
   * Invariant: only the last of these ticks can send a message, or change the role or `isContactLost`.
   */
  get idleTicks(): number {
    const { config, log, leader, early, transfer, leaderContact, ticks } = this.#core;
    if (leader === 0 || early.isNext || transfer !== undefined || log.applied < log.lastIndex) return 1;
    if (!this.isLeader && leaderContact.isLost(ticks + config.heartbeatTicks)) return 1;
    const toHeartbeat = config.heartbeatTicks - (this.isLeader ? this.#core.ticksSinceHeartbeat : 0);
    return Math.min(toHeartbeat, config.electionTicks - this.#core.ticksSinceElection);
  }

  /** Advances the node's logical clock by one tick. */
  tick(): void {
    const core = this.#core;
    core.ticks++;
    core.ticksSinceElection++;
    if (core.role === "leader") this.#tickLeader();
    else if (core.electionTimedOut) campaign(core);
  }

  #tickLeader(): void {
    const core = this.#core;
    if (core.ticksSinceElection >= core.config.electionTicks) {
      core.ticksSinceElection = 0;
      // Thesis, section 6.2: a leader that hears from no majority for an election timeout steps down.
      if (!isQuorumActive(core)) {
        core.cause = "isolation";
        core.becomeFollower(core.term, 0);
        return;
      }
      if (!replicatesToMajority(core)) {
        core.cause = "stall";
        core.becomeFollower(core.term, 0);
        // Do not campaign for a while. This node has the longest log, and its small vote requests still get
        // through, so it would be re-elected.
        core.standsBackUntilTick = core.ticks + STAND_BACK_TIMEOUTS * core.config.electionTicks;
        return;
      }
      releaseSilent(core);
    }
    for (const progress of core.progress.values()) {
      if (progress.matchIndex < core.log.lastIndex && core.isActive(progress)) progress.stall.waited();
    }
    core.recentCommits.record(core.log.committed);
    tickTransfer(core);
    if (core.heartbeatDue()) core.broadcastHeartbeat();
  }

  /**
   * Handles a message from another node, even from one that is not in this node's configuration: the sender
   * may have been added since (thesis, section 4.1). Results count only from members.
   */
  step(from: number, message: Message): void {
    step(this.#core, from, message);
  }

  /**
   * Appends encoded commands to the log if this node is leader. `anyway` bypasses the limit on uncommitted
   * bytes.
   */
  propose(data: Uint8Array, anyway = false): Proposal {
    const core = this.#core;
    if (core.role !== "leader") return { accepted: false, reason: "notLeader" };
    if (core.transfer !== undefined) return { accepted: false, reason: "transferring" };
    if (!anyway && core.isOverloaded) return { accepted: false, reason: "overloaded" };
    const entry = core.appendOwn("commands", data);
    return { accepted: true, index: entry.index, term: entry.term };
  }

  /**
   * Appends the configuration that results from `change`, if this node leads and the change is allowed now.
   */
  changeMembership(change: MembershipChange): MembershipChangeResult {
    const result = changeMembership(this.#core, change);
    // The quorum may have changed: sends heartbeats again for the waiting reads.
    if (result.accepted && !this.#core.reads.isEmpty) this.#core.readRoundWaiting = true;
    return result;
  }

  /**
   * Hands leadership to another voter. propose() and changeMembership() are rejected until this node stops
   * leading, or gives up after an election timeout.
   */
  transferLeadership(to: number): TransferResult {
    return transferLeadership(this.#core, to);
  }

  /** Whether this node is handing over its leadership and so rejects proposals. */
  get isTransferring(): boolean {
    return this.#core.transfer !== undefined;
  }

  /**
   * Whether it is certain that no leadership transfer from this term will make this voter the leader. An
   * abandoned transfer can still succeed if the target was sent a TimeoutNow.
   */
  cannotTakeOver(to: number): boolean {
    return cannotTakeOver(this.#core, to);
  }

  /**
   * Asks for an index at which a linearizable read may be served; the answer comes in Ready.reads. Every
   * attempt needs a new `context`.
   */
  readIndex(context: number): void {
    const core = this.#core;
    if (core.role === "leader") requestRead(core, core.config.id, context);
    else if (this.isLed) core.send(core.leader, { kind: "readIndex", context });
    else core.rejectRead(core.config.id, context);
  }

  /**
   * Whether this leader's state is as current as a read index for a request that `from` sent in `term`. That
   * needs no heartbeats if the two nodes form a majority, and every committed entry is applied.
   */
  isConfirmedBy(from: number, term: number): boolean {
    const core = this.#core;
    const isApplied = this.isCaughtUpLeader && core.log.applied >= core.log.committed;
    return isApplied && term === core.term && confirmsItself(core, from);
  }

  /** Reports that messages to `peer` were lost, so that the leader probes its log position again. */
  reportUnreachable(peer: number): void {
    const progress = this.#core.progress.get(peer);
    if (progress?.state === "replicate") progress.becomeProbe();
  }

  /** Reports that the connection that carries entries to `peer` broke. */
  reportBroken(peer: number): void {
    this.#core.progress.get(peer)?.stall.failed();
  }

  /** Reports the state of this node's disk, which affects only the requests that a follower accepts. */
  reportDisk(state: "working" | "stalled"): void {
    this.#core.isDiskStalled = state === "stalled";
  }

  /** Reports that `peer` acknowledged a snapshot chunk. */
  reportSnapshotProgress(peer: number): void {
    this.#core.progress.get(peer)?.stall.progressed();
  }

  /**
   * Reports that both the inbound and outbound connections with `peer` have closed. If `peer` is the leader,
   * it has probably exited, so this node may campaign or vote without waiting for the election timeout.
   */
  reportDisconnected(peer: number): void {
    const core = this.#core;
    if (core.role === "follower" && core.leader === peer) this.#doWithoutLeader();
  }

  /**
   * Reports that this node has just started, which lets it campaign before the election timeout. That speeds
   * up a new or fully restarted cluster. If there is a leader, a majority rejects the pre-vote.
   */
  reportStarted(): void {
    const core = this.#core;
    if (core.role === "follower" && core.leader === 0) this.#doWithoutLeader();
  }

  #doWithoutLeader(): void {
    const core = this.#core;
    const successors = core.membership.voters.filter((id) => id !== core.leader);
    core.early.leaderGone(Math.max(0, successors.indexOf(core.config.id)));
    core.resetElectionTimer();
  }

  /**
   * Reports the outcome of a snapshot requested in Ready.snapshotsTo. `index` is the index that `peer`
   * installed, or 0 on failure.
   */
  reportSnapshot(peer: number, index: number): void {
    const progress = this.#core.progress.get(peer);
    if (progress === undefined || progress.state !== "snapshot") return;
    if (index === 0) {
      progress.snapshotFailed();
      return;
    }
    progress.becomeProbe();
    progress.nextIndex = Math.max(progress.nextIndex, index + 1);
    sendEntries(this.#core, peer, progress);
  }

  get hasReady(): boolean {
    return this.#core.log.hasUnapplied || this.hasReadyWithoutEntries;
  }

  /** Whether there is work for `ready(0)`, for a driver that is still applying earlier entries. */
  get hasReadyWithoutEntries(): boolean {
    const core = this.#core;
    return (
      core.appendWaiting ||
      core.readRoundWaiting ||
      core.messages.length > 0 ||
      core.afterPersist.length > 0 ||
      core.readStates.length > 0 ||
      core.snapshotsTo.length > 0 ||
      core.snapshotToInstall !== undefined ||
      core.log.hasUnpersisted ||
      this.#hardStateChanged
    );
  }

  get #hardStateChanged(): boolean {
    const core = this.#core;
    return core.term !== core.persistedHardState.term || core.vote !== core.persistedHardState.vote;
  }

  /** Whether the next Ready will hold a received snapshot to install. */
  get hasSnapshotToInstall(): boolean {
    return this.#core.snapshotToInstall !== undefined;
  }

  /** Takes the pending work. `applyBytesMax` bounds the entries in `committed`; with 0 there are none. */
  ready(applyBytesMax: number): Ready {
    const core = this.#core;
    if (core.appendWaiting) {
      core.appendWaiting = false;
      broadcastAppend(core);
    }
    sendReadRound(core);
    const persist = this.#takePersist();
    const ready: Ready = {
      messages: core.messages,
      persist,
      afterPersist: core.afterPersist,
      committed: applyBytesMax > 0 && core.log.hasUnapplied ? core.log.takeUnapplied(applyBytesMax) : [],
      reads: core.readStates,
      snapshotsTo: core.snapshotsTo,
      term: core.term,
    };
    core.messages = [];
    core.afterPersist = [];
    core.readStates = [];
    core.snapshotsTo = [];
    return ready;
  }

  #takePersist(): Persist | undefined {
    const core = this.#core;
    const snapshot = core.snapshotToInstall;
    core.snapshotToInstall = undefined;
    const hardState = this.#hardStateChanged ? { term: core.term, vote: core.vote } : undefined;
    if (hardState !== undefined) core.persistedHardState = hardState;
    if (hardState === undefined && snapshot === undefined && !core.log.hasUnpersisted) return undefined;
    return { hardState, entries: core.log.takeUnpersisted(), snapshot };
  }

  /**
   * Reports that the Persist whose last entry is at `position`, and all earlier ones, are durable. This
   * node's copy of those entries now counts towards the quorum.
   */
  persisted(position: LogPosition): void {
    this.#core.log.persistedTo(position);
    maybeCommit(this.#core);
  }

  /**
   * Returns committed entries starting at `low`, which must be above the applied index. The result is limited
   * to `bytesMax`, but has at least one entry if any exists.
   */
  unappliedEntries(low: number, bytesMax: number): readonly LogEntry[] {
    const { log } = this.#core;
    return log.entries(low, log.committed, bytesMax);
  }

  /** Reports that the state machine has applied all entries up to `index`. */
  applied(index: number): void {
    this.#core.log.appliedTo(index);
  }

  /**
   * Called after the storage has compacted the log. Entries at or below this position can no longer be read.
   */
  cut(position: LogPosition): void {
    this.#core.log.cutTo(position);
  }
}

import type { RaftConfig } from "./config.ts";
import { EarlyCampaigns } from "./early-campaigns.ts";
import type { HardState, LogEntry, LogPosition } from "./entry.ts";
import { invariant } from "./invariant.ts";
import { LeaderContact } from "./leader-contact.ts";
import { RaftLog } from "./log.ts";
import type { LogStorage } from "./log-storage.ts";
import { encodeConfiguration } from "./members/configuration.ts";
import { Membership } from "./members/membership.ts";
import type { Message, Outgoing } from "./message.ts";
import { Progress } from "./progress.ts";
import { ReadRounds } from "./read-rounds.ts";
import type { ReadState } from "./ready.ts";
import { RecentCommits } from "./recent-commits.ts";
import type { Rollback } from "./rollback.ts";

/** A leadership transfer in progress. */
interface Transfer {
  readonly to: number;
  /** Ticks since the transfer began. */
  ticks: number;
}

export type Role = "follower" | "preCandidate" | "candidate" | "leader";

/**
 * Why the last leadership known to this node ended, as far as the node can tell. `start`: it has just started
 * and knew no leader. `silence`: it heard nothing from the leader for an election timeout. `disconnection`:
 * the leader's connections were closed. `transfer`: leadership was handed over. `isolation`: this node was
 * the leader and lost contact with a majority. `stall`: this node was the leader, and its entries did not
 * reach a majority. `rival`: another node stood for election for reasons of its own.
 */
export type ElectionCause =
  "start" | "silence" | "disconnection" | "transfer" | "isolation" | "stall" | "rival";

/**
 * The state of one Raft node and its role transitions; the message handlers in the other files operate on it.
 * Nothing here does I/O, reads a clock or uses randomness other than `config.random`.
 *
 * Invariants: the term never decreases; within a term the vote changes at most once, from nobody to a
 * candidate; only a leader has progress, reads or a transfer.
 */
export class RaftCore {
  readonly config: RaftConfig;
  readonly log: RaftLog;

  term: number;
  vote: number;
  role: Role = "follower";
  /** The leader of `term` as far as known, 0 for none. */
  leader = 0;
  /** Why the last leadership known to this node ended. Informational: no decision depends on it. */
  cause: ElectionCause = "start";

  /** Leader: the replication progress of every other member. */
  progress = new Map<number, Progress>();
  /**
   * Candidate or pre-candidate: the votes received, by voter id. A Map, so that a duplicate answer counts
   * once.
   */
  votes = new Map<number, boolean>();
  /** Leader: reads waiting for a quorum to confirm leadership. */
  readonly reads = new ReadRounds();
  /** Leader: read rounds were opened whose heartbeats have not been sent yet. */
  readRoundWaiting = false;
  /** Leader: entries were appended since the last broadcast; the next ready() sends them together. */
  appendWaiting = false;
  /** Leader: bytes of all uncommitted entries, including those of earlier leaders. */
  uncommittedBytes = 0;
  /** Leader: the commit indexes by which it decides whether a follower has caught up. */
  readonly recentCommits: RecentCommits;
  /** Leader: the tick at which this node became leader. */
  ledSinceTick = 0;
  /**
   * Leader: index of the no-op that starts its term. Entries of earlier terms commit only along with it
   * (paper, section 5.4.2).
   */
  termStartIndex = 0;
  /** Leader: the leadership transfer in progress, if any. Proposals are rejected meanwhile. */
  transfer: Transfer | undefined = undefined;
  /**
   * Leader: ids of the nodes that were sent a TimeoutNow in this term. Invariant: no id is removed while this
   * node leads, since a TimeoutNow may arrive or take effect late: even an abandoned transfer may still
   * succeed.
   */
  timeoutNowSentTo = new Set<number>();
  /** Follower: tracks whether the leader receives this node's messages. */
  readonly leaderContact: LeaderContact;
  /** Follower or candidate: schedules early campaigns after the leader's connections close. */
  readonly early: EarlyCampaigns;
  /** Follower: the tick before which it does not campaign, after it stepped down because of a stall. */
  standsBackUntilTick = 0;
  /**
   * Whether the driver reported that this node's disk is stalled on entries that a majority has already
   * persisted.
   */
  isDiskStalled = false;
  /**
   * The rollback that this node has detected. A `lost` node takes no further part. With a `conflict`, the
   * node ignores the leader until the term ends.
   */
  rollback: Rollback | undefined = undefined;
  /** Scratch array for majorityReached(). */
  readonly tally: number[] = [];

  /** Ticks since this node started. */
  ticks = 0;
  ticksSinceElection = 0;
  ticksSinceHeartbeat = 0;
  #electionTimeoutTicks = 0;
  #isCampaignPostponed = false;

  messages: Outgoing[] = [];
  afterPersist: Outgoing[] = [];
  readStates: ReadState[] = [];
  snapshotsTo: number[] = [];
  /** Follower: a received snapshot that will replace the log and the state. */
  snapshotToInstall: LogPosition | undefined = undefined;
  /** Term and vote as last handed out to be persisted. */
  persistedHardState: HardState;
  #membershipNow: Membership;

  constructor(config: RaftConfig, storage: LogStorage, applied: number) {
    invariant(config.id > 0, "a node's id is a positive number");
    this.config = config;
    this.persistedHardState = storage.hardState();
    this.log = new RaftLog(storage, config.configuration, applied, config.cacheBytesMax);
    const { term, vote } = this.persistedHardState;
    // After a crash right after a snapshot install, the log's last term may be newer than the persisted term.
    // This node cannot have voted in that newer term: its vote would have been persisted together with the
    // term.
    const behind = this.log.lastTerm > term;
    this.term = behind ? this.log.lastTerm : term;
    this.vote = behind ? 0 : vote;
    this.#membershipNow = new Membership(this.log.configurations.newest.configuration, config.id);
    this.early = new EarlyCampaigns(config);
    this.recentCommits = new RecentCommits(config.electionTicks);
    this.resetElectionTimer();
    this.leaderContact = new LeaderContact(config);
  }

  /** The membership according to the latest configuration in the log, whether or not it is committed. */
  get membership(): Membership {
    const { configuration } = this.log.configurations.newest;
    if (this.#membershipNow.configuration !== configuration) {
      this.#membershipNow = new Membership(configuration, this.config.id);
    }
    return this.#membershipNow;
  }

  get configurationIndex(): number {
    return this.log.configurations.newest.index;
  }

  /**
   * Whether this node may stand for election: it is a voter, or it was one and its removal is not known to be
   * committed. In the latter case its log may be the only one that can still win (thesis, section 4.2.2 and
   * Figure 4.6: the leader of a two-node cluster removes itself). It then counts only the votes of the other
   * nodes.
   */
  get isPromotable(): boolean {
    if (this.rollback?.kind === "lost") return false;
    if (this.membership.isVoter) return true;
    const { previous } = this.log.configurations;
    if (this.membership.includes(this.config.id) || this.configurationIndex <= this.log.committed)
      return false;
    return previous?.members.some(({ id, role }) => id === this.config.id && role === "voter") ?? false;
  }

  /** Whether a follower was heard from within the last election timeout. */
  isActive(progress: Progress): boolean {
    return this.ticks - progress.lastContactTick < this.config.electionTicks;
  }

  /** Queues a message. If it depends on durable state, it is sent only after that state is persisted. */
  send(to: number, message: Message): void {
    switch (message.kind) {
      case "appendEntries":
      case "heartbeat":
        // A leader elected by other nodes' votes persisted its term before it requested them. A sole voter
        // did not: after a crash it could use the same term again, and learners could get two different
        // entries with the same index and term.
        (this.#isTermDurable ? this.messages : this.afterPersist).push({ to, message });
        return;
      case "readIndex":
      case "readIndexResult":
      case "timeoutNow":
        this.messages.push({ to, message });
        return;
      case "appendEntriesResult":
      case "heartbeatResult":
      case "requestVote":
      case "requestVoteResult":
      case "installSnapshot":
        this.afterPersist.push({ to, message });
        return;
    }
  }

  broadcastHeartbeat(): void {
    for (const [to, progress] of this.progress) {
      const { isStalled } = progress.stall;
      this.send(to, {
        kind: "heartbeat",
        term: this.term,
        // Cap the commit index at the follower's match index, since its later entries may differ.
        commitIndex: Math.min(progress.matchIndex, this.log.committed),
        readRound: this.reads.newestRound,
        // Echo no tick during a replication stall, so that the follower is not confirmed meanwhile.
        heardTick: isStalled ? 0 : progress.tickToEcho,
        stalled: isStalled,
        acknowledged: this.acknowledgedBy(progress),
      });
    }
  }

  /** The last entry that a follower has acknowledged to this leader; undefined for none. */
  acknowledgedBy({ matchIndex: index }: Progress): LogPosition | undefined {
    return index === 0 ? undefined : { index, term: this.log.term(index) ?? 0 };
  }

  /** Answers a heartbeat, or tells a deposed leader the current term. */
  respondToHeartbeat(to: number, readRound: number): void {
    const tick = this.leaderContact.numberOf(this.ticks);
    this.send(to, { kind: "heartbeatResult", term: this.term, readRound, tick });
  }

  /** Whether this node follows a leader that no longer receives its messages. */
  get isContactLost(): boolean {
    return this.#follows && !this.leaderContact.isStalled && this.leaderContact.isLost(this.ticks);
  }

  /** Whether this node follows a leader whose entries do not reach it. */
  get isStalled(): boolean {
    return this.#follows && this.leaderContact.isStalled;
  }

  get #follows(): boolean {
    return this.role === "follower" && this.leader !== 0;
  }

  get #isTermDurable(): boolean {
    return !this.membership.isAlone || this.log.persisted >= this.termStartIndex;
  }

  /** Raft paper, Figure 2: at most one vote per term. */
  castVote(candidate: number): void {
    invariant(
      this.vote === 0 || this.vote === candidate,
      `the vote of term ${this.term} would change from ${this.vote} to ${candidate}`,
    );
    this.vote = candidate;
  }

  becomeFollower(term: number, leader: number): void {
    this.#enterRole("follower", term);
    this.leader = leader;
    if (leader !== 0) this.standsBackUntilTick = 0;
    this.leaderContact.follows(this.ticks);
  }

  /**
   * PreVote (thesis, section 9.6): asks whether an election could be won before starting one, so term and
   * vote stay the same.
   */
  becomePreCandidate(): void {
    invariant(this.role !== "leader", "a leader does not stand for election");
    this.#enterRole("preCandidate", this.term);
    this.leader = 0;
  }

  becomeCandidate(): void {
    invariant(this.role !== "leader", "a leader does not stand for election");
    this.#enterRole("candidate", this.term + 1);
    this.leader = 0;
    this.castVote(this.config.id);
  }

  becomeLeader(): void {
    invariant(this.role === "candidate", "only a candidate becomes leader");
    invariant(this.vote === this.config.id, "a leader has voted for itself");
    this.early.leaderAlive();
    this.#enterRole("leader", this.term);
    this.leader = this.config.id;
    this.trackMembers();
    this.termStartIndex = this.log.lastIndex + 1;
    this.ledSinceTick = this.ticks;
    this.recentCommits.reset(this.log.lastIndex);
    // Uncommitted entries of earlier leaders take memory as well.
    this.uncommittedBytes = this.log.bytes(this.log.committed + 1, this.log.lastIndex);
    this.appendOwn("noop", new Uint8Array(0));
    // Writes the initial configuration to the log, so that a node that joins with an empty log learns the
    // members from it.
    if (this.configurationIndex === 0) {
      this.appendOwn("configuration", encodeConfiguration(this.membership.configuration));
    }
  }

  newProgress(): Progress {
    return new Progress(this.log.lastIndex + 1, this.config);
  }

  /**
   * Tracks the progress of every other member of the newest configuration. A removed member is tracked as
   * `leaving` until it has had the chance to learn of its removal.
   */
  trackMembers(): void {
    const { membership, progress } = this;
    for (const id of membership.others) {
      const followed = progress.get(id) ?? this.newProgress();
      followed.standing = membership.roleOf(id) ?? "learner";
      progress.set(id, followed);
    }
    for (const [id, { standing }] of progress) {
      if (!membership.includes(id) && standing !== "leaving")
        progress.get(id)?.leave(this.configurationIndex);
    }
  }

  #enterRole(role: Role, term: number): void {
    invariant(term >= this.term, `the term would go back from ${this.term} to ${term}`);
    if (term !== this.term) {
      this.term = term;
      this.vote = 0;
      if (this.rollback?.kind === "conflict") this.rollback = undefined;
    }
    this.role = role;
    this.votes = new Map();
    this.progress = new Map();
    this.uncommittedBytes = 0;
    this.termStartIndex = 0;
    this.transfer = undefined;
    this.timeoutNowSentTo = new Set();
    // Only the leader may send snapshots, so drop any that are pending.
    this.snapshotsTo = [];
    this.appendWaiting = false;
    this.readRoundWaiting = false;
    this.ticksSinceHeartbeat = 0;
    for (const read of this.reads.abandon()) this.rejectRead(read.from, read.context);
    this.resetElectionTimer();
  }

  resetElectionTimer(): void {
    const { electionTicks, random } = this.config;
    this.ticksSinceElection = 0;
    this.#electionTimeoutTicks =
      this.early.drawTimeout() ?? electionTicks + Math.floor(random() * electionTicks * ELECTION_JITTER);
    this.#isCampaignPostponed = false;
  }

  /**
   * Gives a node that has just been granted a pre-vote time to ask for votes. It does so once for each
   * timeout, or a node that can send but not receive would prevent every election.
   */
  postponeCampaign(): void {
    if (this.#isCampaignPostponed) return;
    this.#isCampaignPostponed = true;
    const untilTicks = this.ticksSinceElection + Math.ceil(this.config.electionTicks * POSTPONEMENT);
    this.#electionTimeoutTicks = Math.max(this.#electionTimeoutTicks, untilTicks);
  }

  /**
   * Records a message from the current leader, which shows that it is alive even if its connections had
   * closed. A timeout that was shortened or extended for an election is drawn again.
   */
  recordLeaderContact(): void {
    if (!this.early.isLeaderGone && !this.#isCampaignPostponed) return;
    this.early.leaderAlive();
    this.resetElectionTimer();
  }

  get electionTimedOut(): boolean {
    return this.ticksSinceElection >= this.#electionTimeoutTicks && this.ticks >= this.standsBackUntilTick;
  }

  /** Advances the heartbeat timer by one tick. Returns true if a heartbeat is due. */
  heartbeatDue(): boolean {
    this.ticksSinceHeartbeat++;
    if (this.ticksSinceHeartbeat < this.config.heartbeatTicks) return false;
    this.ticksSinceHeartbeat = 0;
    for (const progress of this.progress.values()) progress.mayResume = true;
    return true;
  }

  /**
   * Whether the limit on uncommitted bytes has been reached. The proposal's own size is ignored, so that a
   * stream of small proposals cannot starve a large one.
   */
  get isOverloaded(): boolean {
    return this.uncommittedBytes >= this.config.uncommittedBytesMax;
  }

  appendOwn(kind: LogEntry["kind"], data: Uint8Array): LogEntry {
    invariant(this.role === "leader", "only a leader appends entries of its own");
    invariant(
      kind !== "configuration" || this.configurationIndex <= this.log.committed,
      "a configuration would follow one that is not committed",
    );
    const entry: LogEntry = { index: this.log.lastIndex + 1, term: this.term, kind, data };
    this.log.append(entry);
    this.uncommittedBytes += data.length;
    this.appendWaiting = true;
    return entry;
  }

  /** Tells the requesting node that this one cannot serve the read. */
  rejectRead(from: number, context: number): void {
    if (from === this.config.id) this.readStates.push({ context, index: undefined });
    else this.send(from, { kind: "readIndexResult", context, index: 0, rejected: true });
  }

  grantRead(from: number, context: number, index: number): void {
    if (from === this.config.id) this.readStates.push({ context, index });
    else this.send(from, { kind: "readIndexResult", context, index, rejected: false });
  }
}

/** The election timeout is drawn from [electionTicks, electionTicks * (1 + ELECTION_JITTER)). */
const ELECTION_JITTER = 0.6;
/** The share of `electionTicks` in which a pre-vote completes, even between distant or busy nodes. */
const POSTPONEMENT = 1 / 4;

import { decodeBatch } from "../codec/command-codec.ts";
import type { FollowerStatus, LogEntry, Raft, RaftStatus, Ready } from "../raft/index.ts";
import type { Command, Entry, LeaseId, StateMachine } from "../state-machine/index.ts";
import type { Peers } from "../transport/peers.ts";
import { assemble, type NodeAssembly, type NodeInputs } from "./assembly.ts";
import { nodeBounds } from "./bounds.ts";
import type { Durations } from "./durations.ts";
import { filesLost, noQuorum, stopping } from "./failure.ts";
import type { Renewed } from "./leases/forwarded-keep-alives.ts";
import type { DiskSpace } from "./maintenance/disk-space.ts";
import type { HeldHistory } from "./maintenance/held-history.ts";
import type { MemorySpace } from "./maintenance/memory-space.ts";
import type { AdministeredChange, AdministeredDone } from "./members/administration.ts";
import type { Autopilot } from "./members/autopilot.ts";
import { handOver } from "./members/leadership/hand-over.ts";
import type { LeaderPreference } from "./members/leadership/leader-preference.ts";
import type { LeaderTracker } from "./members/leadership/leader-tracker.ts";
import type { MemberList } from "./members/member-list.ts";
import { CONFLICT_REASON } from "./members/rollback-report.ts";
import { PeerCalls } from "./peer-calls.ts";
import type { PeerRoundTrips } from "./peer-round-trips.ts";
import { tickMsOf } from "./raft-options.ts";
import type { Readiness, ReadinessState } from "./readiness.ts";
import { hasBacklog } from "./requests/held-proposals.ts";
import type { Done, SettledBatch } from "./requests/proposals.ts";
import type { ReadCallback } from "./requests/reads.ts";
import type { OperationTrace } from "./traces/operation-trace.ts";
import { during } from "./turn-shares.ts";
import type { Turns } from "./turns.ts";
import type { WatchHub } from "./watches/watch-hub.ts";

/**
 * A cluster node. Only this class acts on the output of Raft and the state machine. `assembly.ts` builds its
 * components, the parts, and `event-order.ts` defines which of them are notified of each event.
 *
 * Calls and messages schedule a turn of the main loop, which handles them as a batch. A turn (`#turn`):
 *
 * 1. Notifies the parts of elapsed ticks and of a new leader. A leader change fails the pending proposals, so
 *    it must be handled before new ones are made.
 * 2. Submits the queued proposals and linearizable reads.
 * 3. Takes at most one Ready, which is Raft's batch of work. It installs the Ready's snapshot, sends its
 *    messages and queues its log writes. Votes and acknowledgements wait until those writes are durable.
 * 4. Applies the committed entries. For each, it notifies watches before it completes proposals, so that a
 *    write's events are dispatched before its response.
 * 5. Handles the Ready's reads and outgoing snapshots, which need the applied state.
 * 6. Sends the messages that the parts have queued, and starts a write of the state if one is due.
 *
 * Step 4 must not block the event loop, or the node would miss heartbeats. So the generator `#processReady`
 * can pause inside a large entry and continue in a later iteration. Meanwhile `applyBarrier` queues all reads
 * of the state, and turns only keep Raft and keepalives running (`#turnWhileApplying`). Step 4 also stops
 * between entries if a tick is due, a snapshot has arrived, or writes of the state have fallen behind. The
 * remaining entries wait in `#unapplied`.
 */
export class Node {
  /** The interface that other nodes call. */
  readonly peerCalls: PeerCalls;
  /** How long writes to the log took. */
  readonly logWriteTimes: Durations;
  /** How long each write of the state took. */
  readonly stateWriteTimes: Durations;
  readonly roundTrips: Pick<PeerRoundTrips, "durations">;
  readonly watches: WatchHub;
  readonly memberList: MemberList;
  /** The history that is kept because somebody is still reading it. */
  readonly heldHistory: Pick<HeldHistory, "hold" | "holdForPaging">;
  /** Copies of the state, for physical backups. */
  readonly stateCopies: Pick<NodeAssembly["state"], "copyTo" | "checkCopy" | "checkReserve">;
  /** How long entries wait to be applied, and to become durable in the state. */
  readonly stateProgress: Pick<NodeAssembly["stateProgress"], "applyPendingMs" | "checkpointPendingMs">;
  /** The free space on the disk of the data directory. */
  readonly disk: DiskSpace;
  /** The memory left for the state. */
  readonly memory: MemorySpace;
  /** Whether this node's state is current. */
  readonly freshness: Pick<Readiness, "isCaughtUp" | "isJoining" | "afterNextRead">;
  /** The changes of leader. */
  readonly leadership: Pick<LeaderTracker, "changes" | "recent">;
  /** Counts leadership transfers from this node to a higher-priority node. */
  readonly preference: Pick<LeaderPreference, "transfers">;
  /** Membership changes that this node made automatically, as the leader. */
  readonly autopilot: Pick<Autopilot, "promotions" | "removals" | "replacements">;
  readonly #parts: NodeAssembly;
  readonly #turns: Turns;
  readonly #raft: Raft;
  /** The remaining work on a Ready, to be continued in a later turn. */
  #unfinished: Generator<void, void> | undefined;
  /** Committed entries that were taken from Raft, and wait for the storage or for a tick. */
  #unapplied: readonly LogEntry[] = [];
  /** The number of ticks of which the parts have yet to be notified. */
  #ticksDue = 0;
  /**
   * Ready batches taken from Raft while an entry was partly applied. Their reads and outgoing snapshots wait
   * until it is finished.
   */
  readonly #deferred: Ready[] = [];
  /** Why the node does not participate in the cluster yet; undefined once it does. */
  #waitReason: string | undefined = "this node is starting";
  readonly #stopListeners = new Set<() => void>();
  /** Called after a snapshot is installed, and after each entry is applied, before its results are sent. */
  onStateChange = (): void => undefined;

  private constructor(parts: NodeAssembly) {
    this.#parts = parts;
    this.peerCalls = new PeerCalls(parts, () => this.#waitReason);
    this.watches = parts.watches;
    this.memberList = parts.memberList;
    this.heldHistory = parts.heldHistory;
    this.logWriteTimes = parts.logQueue.writes;
    this.stateWriteTimes = parts.state.writes;
    this.roundTrips = parts.roundTrips;
    this.disk = parts.disk;
    this.memory = parts.memory;
    this.stateProgress = parts.stateProgress;
    this.stateCopies = parts.state;
    this.freshness = parts.readiness;
    this.leadership = parts.leadership;
    this.preference = parts.preference;
    this.autopilot = parts.autopilot;
    this.#turns = parts.turns;
    this.#raft = parts.raft;
  }

  /**
   * Builds a node from its data directory. The node does not participate in the cluster until `start` is
   * called.
   */
  static open(inputs: NodeInputs): Node {
    const node = new Node(assemble(inputs));
    node.#turns.begin(() => node.#turn());
    return node;
  }

  // ---- Main loop ----

  /** Runs one iteration of the main loop. */
  #turn(): void {
    const { proposalRoute, reads, outbox, maintenance, state, applyBarrier } = this.#parts;
    if (!applyBarrier.isOpen) {
      this.#turnWhileApplying();
      return;
    }
    if (this.#ticksDue > 0) this.#parts.events.tick(performance.now(), this.#ticksDue);
    this.#ticksDue = 0;
    // Check for a leader change before proposing. A change fails the pending batches, and must not affect the
    // new ones.
    this.#checkLeaderChange();
    const nowMs = performance.now();
    proposalRoute.propose(nowMs);
    reads.request(nowMs);
    // One Ready per turn, and the next only when this one is done: socket I/O is handled in between.
    const { isBehind } = state.flusher;
    if (this.#canTakeReady) {
      const catchUpFactor = hasBacklog(this.#raft) ? nodeBounds.applyCatchUpFactor : 1;
      const bytesMax = isBehind || this.#unapplied.length > 0 ? 0 : catchUpFactor * nodeBounds.applyBytesMax;
      this.#resumeWork(this.#processReady(this.#raft.ready(bytesMax), catchUpFactor));
    }
    if (isBehind || this.#raft.awaitsDisk) this.#renewBeforeApply();
    outbox.flush();
    if (!applyBarrier.isOpen) return;
    this.#checkLeaderChange();
    if (proposalRoute.resume() || this.#canTakeReady) this.#turns.schedule();
    state.flusher.flushIfDue();
    maintenance.compactEarlyIfDue(nowMs);
  }

  /**
   * Runs between two steps of an entry. Heartbeats, votes, replication and keepalives continue, because they
   * do not need the state. Everything else waits for the entry to finish, and no part receives events or
   * ticks. To the parts this looks like a process stall, so no lease expires before the keepalives of that
   * period are read.
   */
  #turnWhileApplying(): void {
    const raft = this.#raft;
    const { reads } = this.#parts;
    reads.requestUrgent(performance.now());
    // Do not take a Ready with a snapshot now: it would replace the state while an entry is partly applied.
    if (raft.hasReadyWithoutEntries && !raft.hasSnapshotToInstall) {
      const ready = raft.ready(0);
      this.#dispatch(ready);
      // Keep a Ready only if needed, because it also references the entries that it wrote.
      if (ready.reads.length > 0 || ready.snapshotsTo.length > 0) this.#deferred.push(ready);
    }
    this.#renewBeforeApply();
    this.#parts.outbox.flush();
  }

  /** Completes the keepalives that need not wait for entries to be applied. */
  #renewBeforeApply(): void {
    if (this.#parts.leases.renewBeforeApply()) this.#turns.schedule();
  }

  /** Whether the previous Ready is done, and there is a new one or entries are left to apply. */
  get #canTakeReady(): boolean {
    const raft = this.#raft;
    const { state, logQueue, snapshotInstallation } = this.#parts;
    if (this.#unfinished !== undefined) return false;
    // Installing a snapshot resets the log, so all queued log writes must finish first.
    if (raft.hasSnapshotToInstall) return logQueue.isEmpty && snapshotInstallation.isPrepared;
    return state.flusher.isBehind ? raft.hasReadyWithoutEntries : raft.hasReady || this.#unapplied.length > 0;
  }

  /**
   * Processes a Ready. Its committed entries are already durable, so this node never applies or acknowledges
   * an entry that it could lose in a crash.
   */
  *#processReady(ready: Ready, catchUpFactor: number): Generator<void, void> {
    this.#dispatch(ready);
    this.machine.beginStep(catchUpFactor * nodeBounds.applyStepKeysMax);
    // An installed snapshot already covers the entries that were waiting to be applied, so drop them.
    if (ready.committed.length > 0 || ready.persist?.snapshot !== undefined)
      this.#unapplied = ready.committed;
    const { flusher } = this.#parts.state;
    let applied = 0;
    for (const entry of this.#unapplied) {
      // Checked for each entry: its size in the log says nothing about the stored bytes that it changes.
      flusher.flushIfDue();
      if (flusher.isBehind || this.#ticksDue > 0 || this.#raft.hasSnapshotToInstall) break;
      yield* this.#applyEntry(entry);
      applied += 1;
    }
    this.#unapplied = this.#unapplied.slice(applied);
    this.#serveFromState(ready);
    for (const deferred of this.#deferred.splice(0)) this.#serveFromState(deferred);
  }

  /** Handles the work in a Ready that needs the state: reads and outgoing snapshots. */
  #serveFromState({ reads, snapshotsTo, term }: Ready): void {
    if (reads.length > 0) this.#parts.reads.receive(reads, this.machine.appliedIndex);
    for (const peer of snapshotsTo) this.#parts.outgoingSnapshots.send(peer, term);
  }

  /** Continues the work on a Ready until it yields, and leaves the rest to later turns. */
  #resumeWork(work: Generator<void, void>): void {
    this.#unfinished = work.next().done ? undefined : work;
    if (this.#unfinished !== undefined) this.#turns.defer(() => this.#resumeWork(work));
  }

  /**
   * Sends a Ready's messages and queues its log writes. The queue holds back votes and acknowledgements until
   * the data that they depend on is durable.
   */
  #dispatch(ready: Ready): void {
    const { membership, outbox, snapshotInstallation, logQueue, reads } = this.#parts;
    if (ready.persist?.snapshot !== undefined) {
      snapshotInstallation.install(ready.persist.snapshot);
      this.onStateChange();
    }
    membership.updateLinks();
    outbox.send(ready.messages);
    logQueue.add(ready.persist, ready.afterPersist);
    reads.reportIndexes(ready.reads);
  }

  /** Applies an entry, in steps if it is large, and then notifies the parts. */
  *#applyEntry({ index, term, kind, data }: LogEntry): Generator<void, void> {
    const { machine } = this;
    const { applyBarrier, watches, proposals, tracing, options, events } = this.#parts;
    const isConfiguration = kind === "configuration";
    const batch = kind === "commands" ? decodeBatch(data, options.commandFormat) : undefined;
    tracing?.committed(index);
    const isAwaited = batch !== undefined && proposals.beginApply(batch);
    const configuration = isConfiguration ? data : undefined;
    const entry = machine.begin(index, term, batch?.commands ?? [], configuration, isAwaited, batch?.stamp);
    let result = during("apply", () => entry.step());
    while (result === undefined) {
      applyBarrier.begin();
      yield;
      result = during("apply", () => entry.step());
    }
    if (result.hasImported === true) watches.installed();
    // Notify watches before completing proposals, so that events are dispatched before the writer gets its
    // response.
    const notifying = watches.dispatch(result.changes);
    while (during("watches", () => notifying.next()).done !== true) {
      applyBarrier.begin();
      yield;
    }
    this.onStateChange();
    this.#raft.applied(index);
    const { revision, hash } = machine;
    const { results, leasesGranted, leasesEnded } = result;
    events.applied({ index, revision, hash, batch, isConfiguration, results, leasesGranted, leasesEnded });
    if (!applyBarrier.isOpen) yield* applyBarrier.end();
  }

  #checkLeaderChange(): void {
    const { leadership, leases, events, tracing } = this.#parts;
    leadership.checkChanges(() => {
      tracing?.leaderChanged();
      events.leaderChanged();
    });
    if (this.#raft.isCaughtUpLeader) leases.lead();
  }

  /** Starts the ticks. Each advances Raft's clock; the parts are notified when the node wakes for one. */
  #startTicks(): void {
    const raft = this.#raft;
    const { logQueue, stateProgress, leases, survey, options } = this.#parts;
    const tickMs = tickMsOf(options);
    this.#turns.drive({
      tickMs,
      onTick: () => {
        if (raft.leader !== 0 || !logQueue.areVotesSyncing) raft.tick();
        stateProgress.measure();
      },
      onWake: (ticks) => {
        this.#ticksDue = ticks;
        this.#turn();
      },
      idleTicks: () => (survey.isRunning ? 1 : Math.min(raft.idleTicks, Math.ceil(leases.idleMs / tickMs))),
    });
  }

  // ---- Lifecycle ----

  /** Sets the reason why the node is not participating in the cluster yet. */
  setWaitReason(reason: string): void {
    if (this.#parts.outbox.peers === undefined) this.#waitReason = reason;
  }

  /** Starts participating in the cluster. */
  start(peers: Peers): void {
    const { outbox, membership } = this.#parts;
    this.#waitReason = undefined;
    outbox.open(peers);
    membership.updateLinks();
    this.#raft.reportStarted();
    this.#startTicks();
    this.#turns.schedule();
  }

  /**
   * Before a planned stop: hands leadership over if this node leads. Resolves, within a bounded time, to
   * whether another node took over.
   */
  async handOver(): Promise<boolean> {
    const turns = this.#turns;
    const raft = this.#raft;
    const { outbox, memberList, leadership, options, logger } = this.#parts;
    if (turns.isStopped || outbox.peers === undefined) return false;
    return await handOver({
      self: options.identity.memberId,
      raft,
      memberList,
      leadership,
      logger,
      schedule: () => turns.schedule(),
      timeoutMs: options.electionTimeoutMs / 2,
    });
  }

  /** Resolves once the node has all its files open, so that it can outlive their deletion. */
  openFiles(): Promise<void> {
    return this.#parts.state.openWriter();
  }

  /**
   * Stops participating in Raft, fails pending requests, and writes the state to disk.
   * @throws CorruptData if a lost segment of the log will prevent the next start.
   */
  async stop(): Promise<void> {
    if (!this.#turns.end()) return;
    this.#parts.events.stop();
    for (const listener of this.#stopListeners) listener();
    this.#parts.outbox.close();
    await this.#parts.log.committing;
    const failure = this.#parts.repairs.finish();
    await this.#parts.state.close();
    this.#parts.log.close();
    if (failure !== undefined) throw failure;
  }

  /** Registers a listener that runs when the node stops. Returns a function that removes it. */
  onStop(listener: () => void): () => void {
    this.#stopListeners.add(listener);
    return () => this.#stopListeners.delete(listener);
  }

  // ---- Client requests ----

  /**
   * Submits a mutation to the cluster. `done` is called once, with the result when this node has applied it,
   * or with a failure.
   */
  submit(command: Command, done: Done, trace?: OperationTrace): void {
    this.#parts.requests.submit(command, done, false, trace);
  }

  /** The batch whose results are being delivered: see {@link Proposals.settling}. */
  get settling(): SettledBatch | undefined {
    return this.#parts.proposals.settling;
  }

  /**
   * Calls `done` once this node has applied every write acknowledged before the call. Keepalive reads set
   * `isKeepAlive`, which exempts them from load shedding.
   */
  read(done: ReadCallback, isKeepAlive = false): void {
    this.#parts.requests.read(done, isKeepAlive);
  }

  /**
   * Calls `done` when this node's state has reached `revision`, with a failure if it does not within
   * `waitMs`.
   */
  readAt(revision: number, waitMs: number, done: ReadCallback): void {
    this.#parts.requests.readAt(revision, waitMs, done);
  }

  /**
   * Calls `read` once no entry is partly applied, which is usually immediately. Use it for all state access
   * outside `read` and `readAt`: direct access would run the entry's remaining steps synchronously and block
   * the node.
   */
  afterApply(read: ReadCallback): void {
    if (this.#turns.isStopped) read(stopping);
    else this.#parts.applyBarrier.add(read);
  }

  /** Resolves when no entry is partly applied, or the node has stopped. */
  async entryApplied(): Promise<void> {
    await new Promise<void>((resolve) => this.afterApply(() => resolve()));
  }

  /**
   * Renews leases on the leader or, with `peek`, only queries their remaining time. Responds only after a
   * leadership confirmation that started after this call.
   */
  renewLeases(ids: readonly LeaseId[], peek: boolean, done: Renewed): void {
    if (this.#turns.isStopped) done(stopping);
    // A stalled disk is not checked here, since forwarding a keepalive does not use the disk.
    else if (this.#raft.isContactLost || this.#raft.isStalled || this.leader === 0) done(noQuorum);
    else this.#parts.leases.renew(ids, peek, done);
  }

  /** Returns the milliseconds that a version of a key has left; undefined unless it has a TTL. */
  remainingMs(entry: Entry): number | undefined {
    return this.#parts.leases.remainingMs(entry);
  }

  /**
   * For an application's tests: takes `ms` off the remaining time of every lease whose ID is not in `renewed`.
   * Returns false and does nothing unless this node is the leader and has started the lease timers.
   */
  advanceLeases(ms: number, renewed: ReadonlySet<unknown>): boolean {
    const { leases, proposalRoute } = this.#parts;
    if (!leases.advance(ms, renewed)) return false;
    proposalRoute.advance(ms);
    this.#turns.schedule();
    return true;
  }

  /** Whether this node leads, and has leases that are due and not yet deleted. */
  get hasOverdueLeases(): boolean {
    return this.#parts.leases.hasOverdue;
  }

  /**
   * Changes the membership or the leader. `done` is called once, when this node has applied it, or with a
   * failure.
   */
  administer(change: AdministeredChange, done: AdministeredDone): void {
    if (this.#turns.isStopped) done(stopping);
    else this.#turns.guard(() => this.#parts.administration.change(change, done));
  }

  // ---- Status ----

  get machine(): StateMachine {
    return this.#parts.state.machine;
  }

  get status(): RaftStatus {
    return this.#raft.status();
  }

  /** The status of each follower. Empty unless this node is leader. */
  get followers(): readonly FollowerStatus[] {
    return this.#raft.status().role === "leader" ? this.#raft.followers() : [];
  }

  /**
   * Whether this node leads, or follows a leader that has confirmed that it receives this node's messages. If
   * the leader stops receiving them, this turns false within an election timeout.
   */
  get hasLeaderContact(): boolean {
    return !this.#turns.isStopped && this.#raft.hasLeaderContact;
  }

  /** See `LeaderTracker.leaderlessMs`. */
  get leaderlessMs(): number {
    return this.#parts.leadership.leaderlessMs(performance.now());
  }

  /** Milliseconds for which the oldest unsynced change of the log has waited; 0 if there is none. */
  get logPendingMs(): number {
    const sinceMs = this.#parts.logQueue.waitingSinceMs;
    return sinceMs === undefined ? 0 : performance.now() - sinceMs;
  }

  /** Id of the leader, 0 when unknown. */
  get leader(): number {
    return this.#raft.leader;
  }

  get name(): string {
    return this.#parts.options.identity.name;
  }

  /** Whether this node is a learner in its latest configuration, or is not in it. */
  get isLearner(): boolean {
    const { memberId } = this.#parts.options.identity;
    const own = this.#raft.configuration.members.find(({ id }) => id === memberId);
    return own?.role !== "voter";
  }

  /** The host:port at which peers dial this node, or "" if the configuration does not contain it yet. */
  get peerAddress(): string {
    return this.memberList.ownAddress(this.#raft.configuration);
  }

  /** The members that this node cannot connect to, and why. */
  get linkProblems(): { readonly peer: string; readonly address: string; readonly problem: string }[] {
    return this.#raft.configuration.members.flatMap(({ id, name }) => {
      const link = this.#parts.outbox.link(id);
      return link?.problem === undefined ? [] : { peer: name, address: link.address, problem: link.problem };
    });
  }

  /** Returns the member's name, or undefined if this node has never known a member with that ID. */
  memberName(id: number): string | undefined {
    return this.memberList.knownName(id);
  }

  /** Whether this node holds committed entries that the leader lacks. */
  get hasConflict(): boolean {
    return this.#raft.rollback?.kind === "conflict";
  }

  /** The files that the next start needs, and that this node has not repaired yet. */
  get fileWarnings(): NodeAssembly["repairs"]["warnings"] {
    return this.#parts.repairs.warnings;
  }

  /** Whether this node acknowledges no writes, because it has lost its state file or a part of its log. */
  get hasLostFiles(): boolean {
    return this.#parts.files.isLost;
  }

  /** Whether the node can serve: it knows a leader and has caught up with it. */
  get readiness(): ReadinessState {
    if (this.#turns.isStopped) return { ready: false, reason: "stopping" };
    if (this.#waitReason !== undefined) return { ready: false, reason: this.#waitReason };
    if (this.hasLostFiles) return { ready: false, reason: filesLost.message };
    if (this.hasConflict) return { ready: false, reason: CONFLICT_REASON };
    const { isStalled, isWriterStalled } = this.#parts.stateProgress;
    if (isWriterStalled) return { ready: false, reason: "a write of this node's state has stalled" };
    if (this.#raft.isDiskStalled) return { ready: false, reason: "a sync of this node's log has stalled" };
    if (isStalled) return { ready: false, reason: "applying committed entries has stalled" };
    const { state } = this.#parts.readiness;
    const { disk, memory } = this;
    const warning = disk.warning ?? memory.warning;
    // Still ready: taking the node out of service, or restarting it, would free no space.
    return warning === undefined || !state.ready ? state : { ready: true, reason: warning };
  }

  /** Client endpoint of the leader; "" when unknown. */
  get leaderEndpoint(): string {
    return this.#parts.leadership.endpoint;
  }

  /** Client endpoints of the members; the same object until they change. */
  get memberEndpoints(): readonly string[] {
    return this.#parts.leadership.memberEndpoints;
  }

  /** The value limit that this node sets for the cluster when it leads. */
  get valueBytesMax(): number | undefined {
    return this.#parts.options.valueBytesMax;
  }

  /**
   * Registers a listener for changes of the leader, term or endpoints. Returns a function that removes it.
   */
  onLeadershipChange(listener: () => void): () => void {
    return this.#parts.leadership.onChange(listener);
  }
}

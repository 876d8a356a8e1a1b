import type { PermissionHistory } from "../access/permission-history.ts";
import type { AppliedChecks } from "../invariants/applied-checks.ts";
import { EtcdHolders } from "../invariants/etcd-holders.ts";
import { HeldOwnerships } from "../invariants/held-ownerships.ts";
import type { Jobs } from "../invariants/jobs.ts";
import type { LeaseTimes } from "../invariants/lease-times.ts";
import { LockWaits } from "../invariants/lock-waits.ts";
import type { Messages } from "../invariants/messages.ts";
import { MutualExclusion } from "../invariants/mutual-exclusion.ts";
import type { Partitions } from "../invariants/partitions.ts";
import type { ReferenceHistory } from "../invariants/reference-history.ts";
import type { Registrations } from "../invariants/registrations.ts";
import type { Rounds } from "../invariants/rounds.ts";
import { SessionStates } from "../invariants/session-states.ts";
import type { SharedOwnership } from "../invariants/shared-ownership.ts";
import type { Transactions } from "../invariants/transactions.ts";
import type { ClientEvent } from "../observation.ts";
import { Copies } from "./copies.ts";
import { checkCode } from "./error-codes.ts";
import { checkLinearizability, type LinearizabilitySummary } from "./linearizability.ts";
import { OperationLog } from "./operation-log.ts";
import { RevisionOrder } from "./revision-order.ts";
import { WatchCheck } from "./watch-check.ts";
import { checkWrittenValues } from "./written-values.ts";

/** Counts of client activity in a run. */
export interface ClientSummary {
  readonly operationsOk: number;
  readonly operationsFailed: number;
  readonly operationsUnknown: number;
  readonly watches: number;
  readonly watchEvents: number;
  /** Number of events synthesized to replace compacted changes. */
  readonly watchEventsSynthesized: number;
  readonly watchMarks: number;
  /** How often caches and configurations were checked. */
  readonly copiesSeen: number;
  readonly locksGranted: number;
  /** Number of locks and leaderships granted to etcd clients. */
  readonly etcdGranted: number;
  /** Number of lock waits that failed with FENCED because their queue entries were deleted. */
  readonly lockWaitsFenced: number;
  /** How often the SDK confirmed to a lock holder that it was still the owner. */
  readonly stillOwned: number;
  readonly sharedGranted: number;
  /** Number of service instances that re-registered after losing their registration unintentionally. */
  readonly instancesRestored: number;
  /** Number of read-modify-write transactions. */
  readonly transactions: number;
  /** How often work on a partition ended. */
  readonly partitionsTaken: number;
  /** Number of message redeliveries. */
  readonly messagesRedelivered: number;
  readonly jobsBegun: number;
  /** Number of barrier rounds that a client saw complete. */
  readonly roundsEnded: number;
  readonly idsTaken: number;
  readonly proclamations: number;
  readonly sessionsExpired: number;
  /** Result of the linearizability check. Undefined until the run ends. */
  readonly linearizability: LinearizabilitySummary | undefined;
  /** Number of keys checked for linearizability, and of those for which the search hit its step limit. */
  readonly paths: number;
  readonly pathsUndecided: number;
}

/** The limits used by the checks at the end of a run: see ObserverOptions. */
export interface ClientBounds {
  readonly partitionStepsMax: number;
  readonly watchServedMsMax: number;
}

/** Checks the client-visible invariants of operations, watches, leases, locks and sessions. */
export class ClientChecks {
  readonly #history: ReferenceHistory;
  readonly #leases: LeaseTimes;
  readonly #operations = new OperationLog();
  readonly #revisionOrder: RevisionOrder;
  readonly #watches = new Map<number, WatchCheck>();
  readonly #mutualExclusion: MutualExclusion;
  readonly #lockWaits: LockWaits;
  readonly etcdHolders: EtcdHolders;
  readonly #shared: SharedOwnership;
  readonly #registrations: Registrations;
  readonly #partitions: Partitions;
  readonly #messages: Messages;
  readonly #jobs: Jobs;
  readonly #held: HeldOwnerships;
  readonly #transactions: Transactions;
  readonly #rights: PermissionHistory;
  readonly #rounds: Rounds;
  readonly #sessions = new SessionStates();
  readonly #copies: Copies;
  #watchCount = 0;
  #eventCount = 0;
  #synthesizedCount = 0;
  #markCount = 0;
  #linearizability: LinearizabilitySummary | undefined;

  constructor(applied: AppliedChecks) {
    const { history, leases, queues, queueEntries, shared, registrations, partitions, transactions } =
      applied;
    this.#registrations = registrations;
    this.#partitions = partitions;
    this.#messages = applied.messages;
    this.#jobs = applied.jobs;
    this.#held = new HeldOwnerships(history, leases);
    this.#transactions = transactions;
    this.#rights = applied.rights;
    this.#rounds = applied.rounds;
    this.#shared = shared;
    this.#history = history;
    this.#leases = leases;
    this.#copies = new Copies(history);
    this.#revisionOrder = new RevisionOrder(history);
    this.#mutualExclusion = new MutualExclusion(queues, (revision) => history.appliedMs(revision));
    this.#lockWaits = new LockWaits(queues, queueEntries);
    this.etcdHolders = new EtcdHolders(history, queues, leases);
  }

  event(event: ClientEvent): void {
    checkCode(event, this.#rights.wasOn);
    switch (event.kind) {
      case "invoked":
        if (event.call.f === "delete") this.etcdHolders.deleteRequested(event.call.path);
        this.#operations.event(event, this.#history.revision);
        return;
      case "failed":
      case "unknown":
        this.#operations.event(event, this.#history.revision);
        return;
      case "returned":
        this.#revisionOrder.check(this.#operations.event(event, this.#history.revision), event.answer);
        return;
      case "watchOpened":
        this.#watchCount += 1;
        this.#watches.set(event.watch, new WatchCheck(event, this.#history));
        return;
      case "watchDelivered":
        this.#eventCount += event.events.length;
        this.#synthesizedCount += event.events.filter(({ synthesized }) => synthesized).length;
        this.#watches.get(event.watch)?.delivered(event.events, event.trueMs);
        return;
      case "watchProgress":
        this.#markCount += 1;
        this.#watches.get(event.watch)?.progressed(event.revision);
        return;
      case "watchBookmark":
        this.#watches.get(event.watch)?.bookmarked(event.revision);
        return;
      case "watchEnded":
        this.#watches.get(event.watch)?.ended(event.code);
        this.#watches.delete(event.watch);
        return;
      case "cacheSeen":
        this.#copies.cache(event);
        return;
      case "configPublished":
        this.#copies.published(event);
        return;
      case "configSeen":
        this.#copies.config(event);
        return;
      case "copyEnded":
        this.#copies.ended(event.copy);
        return;
      case "leaseGranted":
      case "keepaliveAnswered":
      case "leaseLost":
      case "leaseRevoked":
      case "leaseLetGo":
        this.#leases.event(event);
        return;
      case "lockWaiting":
      case "lockGranted":
      case "lockLost":
      case "lockReleased":
      case "lockFailed":
      case "proclaimed":
        this.#mutualExclusion.event(event);
        this.#lockWaits.event(event);
        return;
      case "etcdContending":
      case "etcdGranted":
      case "etcdReleasing":
      case "etcdLeaderSeen":
        this.etcdHolders.event(event);
        return;
      case "stillOwned":
        this.#held.event(event);
        return;
      case "sharedGranted":
        this.#shared.event(event);
        return;
      case "partitionHeld":
      case "partitionLeft":
      case "workerJoined":
      case "workerLeaves":
      case "workerLeft":
        this.#partitions.event(event);
        return;
      case "jobBegun":
        this.#jobs.event(event);
        return;
      case "messageSent":
      case "messageDelivered":
      case "messageWorkedOn":
      case "messageDone":
        this.#messages.event(event);
        return;
      case "transacted":
      case "transactionRefused":
      case "balancesRead":
        this.#transactions.event(event);
        return;
      case "roundEntered":
      case "roundLeft":
      case "idTaken":
        this.#rounds.event(event);
        return;
      case "sessionState":
        this.#sessions.event(event);
        this.#leases.owns(event.client, event.session, event.trueMs);
        if (event.state === "closed") this.#leases.clientEnded(event.client, event.trueMs);
        return;
      case "instanceRegistered":
      case "instanceLeaves":
      case "instanceLeft":
      case "instancesFound":
        this.#registrations.event(event);
        return;
      case "killed":
        this.#registrations.killed(event.client, event.trueMs);
        this.#partitions.outOfReach(event.client);
        this.#leases.clientEnded(event.client, event.trueMs);
        this.#outOfReach(event.client);
        return;
      case "stranded":
        this.#registrations.stranded(event.client);
        this.#partitions.outOfReach(event.client);
        this.#outOfReach(event.client);
        return;
      case "resumed":
        this.#leases.clientResumed(event.client, event.trueMs);
        return;
      case "callFailed":
      case "ttlRenewed":
      case "sentinelOpened":
      case "sentinelHeard":
      case "sentinelEnded":
      case "waitBegan":
      case "waitEnded":
      case "paused":
        return;
    }
  }

  /** Records that the client can no longer receive events or responses. */
  #outOfReach(client: string): void {
    this.#mutualExclusion.outOfReach(client);
    this.#lockWaits.outOfReach(client);
    this.#copies.outOfReach(client);
    for (const [id, watch] of this.#watches) if (watch.client === client) this.#watches.delete(id);
  }

  /** Runs the end-of-run checks. The linearizability search is the slowest, so it comes last. */
  finish({ partitionStepsMax, watchServedMsMax }: ClientBounds, settledMs: number, trueMs: number): void {
    for (const watch of this.#watches.values()) watch.checkComplete(settledMs, watchServedMsMax);
    this.#copies.checkComplete();
    this.#mutualExclusion.finish(settledMs, trueMs);
    this.#lockWaits.finish(settledMs, trueMs);
    this.#rounds.finish(settledMs, trueMs);
    this.#registrations.finish(settledMs, trueMs);
    this.#partitions.finish(settledMs, trueMs);
    this.#messages.finish(settledMs, trueMs);
    checkWrittenValues(this.#operations.all(), this.#history);
    this.#linearizability = checkLinearizability(this.#operations.all(), partitionStepsMax);
  }

  summary(): ClientSummary {
    return {
      operationsOk: this.#operations.count("ok"),
      operationsFailed: this.#operations.count("failed"),
      operationsUnknown: this.#operations.count("unknown"),
      watches: this.#watchCount,
      watchEvents: this.#eventCount,
      watchEventsSynthesized: this.#synthesizedCount,
      watchMarks: this.#markCount,
      copiesSeen: this.#copies.count,
      locksGranted: this.#mutualExclusion.granted,
      etcdGranted: this.etcdHolders.granted,
      lockWaitsFenced: this.#lockWaits.fenced,
      stillOwned: this.#held.count,
      sharedGranted: this.#shared.granted,
      instancesRestored: this.#registrations.restored,
      partitionsTaken: this.#partitions.taken,
      messagesRedelivered: this.#messages.redelivered,
      jobsBegun: this.#jobs.begun,
      transactions: this.#transactions.applied,
      roundsEnded: this.#rounds.ended,
      idsTaken: this.#rounds.ids,
      proclamations: this.#mutualExclusion.proclamations,
      sessionsExpired: this.#sessions.expired,
      linearizability: this.#linearizability,
      paths: this.#linearizability?.paths ?? 0,
      pathsUndecided: this.#linearizability?.undecided.length ?? 0,
    };
  }
}

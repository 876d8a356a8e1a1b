import type { StateChange } from "#sdk";
import type { HardState, LogEntry, LogPosition, Role } from "../../server/src/raft/index.ts";
import type { Applied, Checkpoint, Command, StateMachine } from "../../server/src/state-machine/index.ts";
import type { Addition, ProbePlan } from "./workload/probe-plan.ts";
import type { Dial } from "./world/footprint.ts";

/** The members that take part in the consensus, as seen by one node. */
export interface Membership {
  readonly voters: readonly number[];
  readonly learners: readonly number[];
}

/** The current state of a node. May be a live view: it is only read during the call that it is passed to. */
export interface NodeView {
  readonly id: number;
  readonly name: string;
  /** How many times the node has started, including the current start. */
  readonly boot: number;
  readonly role: Role;
  readonly term: number;
  /** ID of the candidate that the node voted for in its current term, or 0. */
  readonly vote: number;
  /** ID of the node's current leader, or 0 if unknown. */
  readonly leader: number;
  readonly commitIndex: number;
  readonly appliedIndex: number;
  /** Index of the first log entry, or of the next entry if the log is empty. */
  readonly firstIndex: number;
  readonly lastIndex: number;
  /** Returns the term at `index`, or undefined if it is outside the range `firstIndex - 1` to `lastIndex`. */
  termAt(index: number): number | undefined;
  /**
   * Returns the latest configuration in the log. The same object is returned until the configuration changes.
   */
  configuration(): Membership;
  /** Log index of the latest configuration, or 0 for the initial one. */
  readonly configurationIndex: number;
  /** Whether the configuration's entry is still in the log, rather than compacted away. */
  readonly configurationHeld: boolean;
}

/** State that must be durable on a node's disk before it sends a message. */
export type NodePromise =
  /** The sender has entered this term. */
  | { readonly kind: "term"; readonly term: number }
  | { readonly kind: "vote"; readonly term: number; readonly candidate: number }
  /**
   * The sender is a candidate or the leader in this term, and so has voted for itself. Implies nothing about
   * its entries.
   */
  | { readonly kind: "ownVote"; readonly term: number }
  /**
   * The sender's log holds every entry up to `index`. The term of that entry is undefined if it is no longer
   * known.
   */
  | {
      readonly kind: "append";
      readonly term: number;
      readonly index: number;
      readonly entryTerm: number | undefined;
    };

/**
 * Receives every event of the simulation, in order. `trueMs` is the simulation's own time, which nodes and
 * clients cannot see, and never decreases. A call throws InvariantViolated when the event violates an
 * invariant.
 */
export interface Observer {
  /**
   * Called when a node has loaded its state from disk, before its first event. `hash` is the state hash at
   * its applied index, if computed. Follows a call of `died`, except on the first start.
   */
  booted(node: NodeView, hash: string | undefined, trueMs: number): void;
  /** Called when a node's process ends. If `power` is set, its unsynced data is lost too. */
  died(nodeId: number, power: boolean, trueMs: number): void;
  /** Called after a node's process has handled an event. */
  stepped(node: NodeView, trueMs: number): void;
  /**
   * Called when a log write becomes durable, before the node is notified. The entries replace the log from
   * the first entry's index on.
   */
  persisted(
    nodeId: number,
    hardState: HardState | undefined,
    entries: readonly LogEntry[],
    trueMs: number,
  ): void;
  /** Called when a node sends a message that requires some of its state to be durable. */
  promised(nodeId: number, promise: NodePromise, trueMs: number): void;
  /** Called when the node's state at `appliedIndex` becomes durable. */
  statePersisted(nodeId: number, appliedIndex: number, trueMs: number): void;
  /** Called when the node drops the on-disk log entries up to `start`. */
  logCut(nodeId: number, start: LogPosition, trueMs: number): void;
  /**
   * Called when a snapshot replaces the node's log and state, on disk and in memory. `hash` is the new
   * state's hash.
   */
  snapshotInstalled(nodeId: number, position: LogPosition, hash: string | undefined, trueMs: number): void;
  /** Called when a fault destroys the durable entries from `fromIndex` on. 0 means the whole disk. */
  lost(nodeId: number, fromIndex: number, trueMs: number): void;
  /**
   * Called when a node applies an entry, including on replay after a restart. `commands` is empty for a no-op
   * or configuration entry. `machine` holds the state immediately after the entry. `hash` is the state hash,
   * or undefined if it was not computed.
   */
  applied(
    node: NodeView,
    entry: LogEntry,
    commands: readonly Command[],
    outcome: Applied,
    hash: string | undefined,
    machine: StateMachine,
    trueMs: number,
  ): void;
  /** The highest commit index on any node. A linearizable read that starts now must reflect it. */
  readonly committedIndex: number;
  /** Called when a node requests a read index from Raft. `context` identifies the request. */
  readBegan(nodeId: number, context: number, trueMs: number): void;
  /** Called when a leader confirms the read index for a request from `nodeId`. */
  readConfirmed(leaderId: number, nodeId: number, context: number, index: number, trueMs: number): void;
  /** Called when a node serves a read. `committedIndex` is the commit index at the time of the request. */
  readServed(node: NodeView, committedIndex: number, trueMs: number): void;
  /** Called when a leader proposes to record or to reset the remaining time of leases. */
  checkpointProposed(checkpoint: Checkpoint, trueMs: number): void;
  /** A leader has appended an entry with commands to its log. */
  appended(position: LogPosition, append: Append): void;
  /** A node processed a response, or a message from its leader, that contains `term`. */
  termReceived(node: NodeView, term: number, trueMs: number): void;
  /** The node's removal was acknowledged to an administrator. */
  removalAcknowledged(nodeId: number, trueMs: number): void;
  /** Called for every client event. */
  clientEvent(event: ClientEvent): void;
}

/** When a leader appended an entry: by its wall clock, and in simulation time. */
export interface Append {
  readonly wallMs: number;
  readonly trueMs: number;
}

/** An entry as a client sees it; compatible with the SDK's `Entry`. */
export interface EntrySeen {
  readonly path: string;
  readonly value: Uint8Array;
  readonly createRevision: number;
  readonly modRevision: number;
  readonly version: number;
  readonly lease: number;
  /** Absent in etcd's API, which has no times. */
  readonly timeMs?: number | undefined;
  /** The user who wrote this version; "" or undefined for none. */
  readonly user?: string;
}

/** A fence, as passed by a client. */
export interface FenceSeen {
  readonly key: string;
  readonly token: number;
}

/**
 * A client's call. Paths are ASCII. Every written value is unique in a run, so that it identifies its
 * operation. Each path is used either as a string (get, put, delete, append) or as a register (get, put,
 * delete, cas, txn).
 */
export type Call =
  | {
      readonly f: "get";
      readonly path: string;
      /** Set for a serializable read: the `minRevision` requested, 0 for none. */
      readonly serializable: { readonly minRevision: number } | undefined;
      /** The revision to read at; 0 for the current one. */
      readonly revision: number;
    }
  /** Lists the direct children of a path. */
  | {
      readonly f: "list";
      readonly path: string;
      /** Set for a serializable read: the `minRevision` requested, 0 for none. */
      readonly serializable: { readonly minRevision: number } | undefined;
    }
  | {
      readonly f: "put";
      readonly path: string;
      readonly value: string;
      readonly fence: FenceSeen | undefined;
    }
  | { readonly f: "delete"; readonly path: string; readonly fence: FenceSeen | undefined }
  /** An atomic compare-and-swap. If `from` is undefined, the key must not exist. */
  | { readonly f: "cas"; readonly path: string; readonly from: string | undefined; readonly to: string }
  /**
   * Atomically appends a tag to a string, for example with a get and a put conditional on the mod revision. A
   * tag contains exactly one ";", at its end.
   */
  | { readonly f: "append"; readonly path: string; readonly tag: string }
  /**
   * A transaction that compares mod revisions, where 0 means that the key does not exist. It always reads,
   * and then writes if all comparisons match.
   */
  | {
      readonly f: "txn";
      readonly compares: readonly { readonly path: string; readonly modRevision: number }[];
      readonly reads: readonly string[];
      /**
       * The writes; an undefined value means a delete. A non-empty list must include a put, so that the
       * response has the transaction's own revision. No path is written twice, or both read and written.
       */
      readonly writes: readonly { readonly path: string; readonly value: string | undefined }[];
      readonly fence: FenceSeen | undefined;
    };

/** The result of a successful call. The `revision` of a write is that of its change. */
export type Answer =
  | {
      readonly f: "get";
      readonly entry: EntrySeen | undefined;
      /** The store's revision at the read; undefined where the client cannot know it. */
      readonly revision: number | undefined;
    }
  /** The direct children that have a value at `revision`. Pure directories are omitted. */
  | { readonly f: "list"; readonly revision: number; readonly entries: readonly EntrySeen[] }
  | {
      readonly f: "put";
      readonly revision: number;
      /** The previous entry: undefined if not requested, with `entry` undefined if there was none. */
      readonly previous: { readonly entry: EntrySeen | undefined } | undefined;
    }
  | { readonly f: "delete"; readonly revision: number; readonly deleted: number }
  | { readonly f: "cas"; readonly revision: number; readonly swapped: boolean }
  | { readonly f: "append"; readonly revision: number }
  | {
      readonly f: "txn";
      readonly revision: number;
      readonly succeeded: boolean;
      /** The results of the reads, in order. */
      readonly reads: readonly (EntrySeen | undefined)[];
    };

/** One event of a watch, as delivered by the SDK; compatible with its `WatchEvent`. */
export interface WatchEventSeen {
  readonly kind: "put" | "delete";
  readonly path: string;
  readonly entry: EntrySeen | undefined;
  readonly previous: EntrySeen | undefined;
  readonly revision: number;
  /** Absent in etcd's API, which has no times. */
  readonly timeMs?: number | undefined;
  /** The user who made the change; "" or undefined for none. */
  readonly user?: string;
  readonly initial: boolean;
  readonly synthesized: boolean;
}

interface AtClient {
  /** Name of the client, unique in the run: a restarted client gets a new one. */
  readonly client: string;
  readonly trueMs: number;
}

interface OperationFields extends AtClient {
  /** Id of the operation, unique in the run. */
  readonly operation: number;
}

interface WatchFields extends AtClient {
  /** Id of the watch, unique in the run. */
  readonly watch: number;
}

interface CopyFields extends AtClient {
  /** ID of the cache or configuration. It is unique in the run, and distinct from all watch IDs. */
  readonly copy: number;
}

interface ProbeFields extends AtClient {
  /** Id of the probe, unique in the run. */
  readonly probe: number;
}

/** What determines how long a probe may have to wait. */
export interface WaitTerms {
  /** When the probe started to wait, which may be before anything was due. */
  readonly sinceMs: number;
  /** Which probe waits, for the report of a violation. */
  readonly probe?: number;
  readonly plan?: ProbePlan;
  /** Whether the probe has one address for all nodes. */
  readonly isBalanced?: boolean;
  readonly addition?: Addition | undefined;
}

interface SentinelFields extends AtClient {
  /** Id of the watch, unique in the run. */
  readonly sentinel: number;
}

interface LeaseFields extends AtClient {
  /** Id of the lease; for a session, that of the session. */
  readonly lease: number;
}

interface LockFields extends AtClient {
  /** Id of the attempt to acquire the lock, unique in the run. */
  readonly attempt: number;
  /** The lock's path. */
  readonly path: string;
}

interface InstanceFields extends AtClient {
  /** Path of a service instance's key, unique in the run. */
  readonly path: string;
}

interface PartitionFields extends AtClient {
  readonly path: string;
  readonly token: number;
}

/** Events reported by clients. */
export type ClientEvent =
  | (OperationFields & { readonly kind: "invoked"; readonly call: Call })
  | (OperationFields & { readonly kind: "returned"; readonly answer: Answer })
  /** The operation definitely had no effect. */
  | (OperationFields & { readonly kind: "failed"; readonly code: string })
  /** The operation may have taken effect, or may still do so. */
  | (OperationFields & { readonly kind: "unknown"; readonly code: string })
  | (WatchFields & {
      readonly kind: "watchOpened";
      readonly path: string;
      readonly recursive: boolean;
      readonly initial: boolean;
      /** The first revision requested; undefined for "from now on". */
      readonly fromRevision: number | undefined;
      /** Whether the watch requested each key's previous entry. */
      readonly previous: boolean;
      /** The kinds of events requested; undefined for all. */
      readonly events: readonly WatchEventSeen["kind"][] | undefined;
      /** Whether the watch resynchronizes with the current state after compaction, instead of failing. */
      readonly relist: boolean;
      /** The paths that the client says existed at the revision before `fromRevision`. */
      readonly knownPaths: readonly string[] | undefined;
      /**
       * Whether the client takes each event as soon as the SDK has it, so that the events of a revision
       * arrive together.
       */
      readonly eager: boolean;
    })
  | (WatchFields & { readonly kind: "watchDelivered"; readonly events: readonly WatchEventSeen[] })
  /** The client received a progress notification: all changes up to `revision` have been delivered. */
  | (WatchFields & { readonly kind: "watchProgress"; readonly revision: number })
  /** The client read the revision from which a new watch could resume. */
  | (WatchFields & { readonly kind: "watchBookmark"; readonly revision: number | undefined })
  /** The watch failed with this error code, or was cancelled by the client if `code` is undefined. */
  | (WatchFields & { readonly kind: "watchEnded"; readonly code: string | undefined })
  /** The client read a cache and saw these contents. */
  | (CopyFields & {
      readonly kind: "cacheSeen";
      readonly path: string;
      readonly revision: number;
      readonly entries: readonly EntrySeen[];
      /** The revision that the cache reported having reached; 0 for none. */
      readonly reached: number;
    })
  /** The client read a configuration and saw these documents, keyed by name. */
  | (CopyFields & {
      readonly kind: "configSeen";
      readonly revision: number;
      readonly documents: Readonly<Record<string, unknown>>;
    })
  /**
   * A configuration was published, replacing the version at `ifRevision`, the newest that the publisher had
   * seen.
   */
  | (CopyFields & {
      readonly kind: "configPublished";
      readonly ifRevision: number;
      readonly revision: number;
      readonly documents: Readonly<Record<string, unknown>>;
    })
  | (CopyFields & { readonly kind: "copyEnded" })
  /** The cluster now owes a probe `what`. */
  | (AtClient & WaitTerms & { readonly kind: "waitBegan"; readonly wait: number; readonly what: string })
  | (AtClient & { readonly kind: "waitEnded"; readonly wait: number })
  | (ProbeFields & { readonly kind: "probeStarted"; readonly plan: ProbePlan })
  | (ProbeFields & { readonly kind: "probeState"; readonly state: StateChange })
  /** The probe's lease or watch has ended, because no node served it for `timeoutMs`. */
  | (ProbeFields & {
      readonly kind: "probeTimedOut";
      readonly what: "lease" | "watch";
      readonly timeoutMs: number;
    })
  /** The probe's activities have ended. */
  | (ProbeFields & { readonly kind: "probeStopped" })
  /** All dials of a probe, or of a client of the fleet, which has no plan. */
  | (AtClient & {
      readonly kind: "dialled";
      readonly dials: readonly Dial[];
      readonly plan: ProbePlan | undefined;
    })
  /** The timers, dials and connections that the probe's client has left `after` its last call or `close`. */
  | (ProbeFields & {
      readonly kind: "probeLeft";
      readonly after: string;
      readonly handles: readonly string[];
    })
  /** A watch with progress marks was opened. It ends when no node has served it for `unservedMs`. */
  | (SentinelFields & { readonly kind: "sentinelOpened"; readonly unservedMs: number })
  | (SentinelFields & { readonly kind: "sentinelHeard" })
  /**
   * The liveness-probe watch failed with this error code, or was cancelled by the client if `code` is
   * undefined.
   */
  | (SentinelFields & { readonly kind: "sentinelEnded"; readonly code: string | undefined })
  /** A lease was granted, or a session opened. `sentMs` is the simulation time of the request. */
  | (LeaseFields & { readonly kind: "leaseGranted"; readonly ttlMs: number; readonly sentMs: number })
  /**
   * A keepalive for `leases` leases, sent at `sentMs` in simulation time, got a response; `ttlMs` is 0 if
   * this lease is gone.
   */
  | (LeaseFields & {
      readonly kind: "keepaliveAnswered";
      readonly sentMs: number;
      readonly ttlMs: number;
      readonly leases: number;
    })
  /** The client's signal reports that the lease may have ended. */
  | (LeaseFields & { readonly kind: "leaseLost" })
  | (LeaseFields & { readonly kind: "leaseRevoked" })
  /** The client has stopped renewing the lease, and lets it expire. */
  | (LeaseFields & { readonly kind: "leaseLetGo" })
  /** A keepalive of the lease of a put with a TTL succeeded; `sentMs` is the simulation time of the request. */
  | (LeaseFields & { readonly kind: "ttlRenewed"; readonly sentMs: number })
  | (LockFields & { readonly kind: "lockWaiting" })
  | (LockFields & { readonly kind: "lockGranted"; readonly token: number })
  /** The lock's signal reports that the ownership has ended, or may have. */
  | (LockFields & { readonly kind: "lockLost" })
  | (LockFields & { readonly kind: "lockReleased" })
  /** The leader announced a new value; `sentMs` is the simulation time of the request. */
  | (LockFields & { readonly kind: "proclaimed"; readonly token: number; readonly sentMs: number })
  /** The wait ended without the lock. */
  | (LockFields & { readonly kind: "lockFailed"; readonly code: string })
  /** An etcd client is about to use this lock or election. */
  | (AtClient & { readonly kind: "etcdContending"; readonly path: string })
  /** An etcd client was granted a lock or leadership. `sentMs` is the simulation time of its request. */
  | (AtClient & {
      readonly kind: "etcdGranted";
      readonly path: string;
      /** The key of the client's queue entry. */
      readonly key: string;
      /** The node that decided the grant; undefined if the client did. */
      readonly nodeId?: number | undefined;
      /** The fencing token; undefined if the response has none. */
      readonly token: number | undefined;
      readonly sentMs: number;
    })
  /** An etcd client is about to release the lock or leadership that it holds through this key. */
  | (AtClient & { readonly kind: "etcdReleasing"; readonly key: string })
  /** An etcd client observed the leader with this token. `sentMs` is the simulation time of its request. */
  | (AtClient & {
      readonly kind: "etcdLeaderSeen";
      readonly path: string;
      readonly token: number;
      readonly sentMs: number;
    })
  /** The SDK confirmed that the client is still the exclusive owner. */
  | (AtClient & { readonly kind: "stillOwned"; readonly path: string; readonly token: number })
  /** A read-write lock or semaphore permit was granted, with this queue path and token. */
  | (AtClient & { readonly kind: "sharedGranted"; readonly path: string; readonly token: number })
  /** A service instance was registered. It must be discoverable until it deregisters or its client dies. */
  | (InstanceFields & { readonly kind: "instanceRegistered" })
  | (InstanceFields & { readonly kind: "instanceLeaves" })
  /**
   * The instance deregistered or failed to register, so its key must be removed. `deleted`: the deletion was
   * acknowledged to the client.
   */
  | (InstanceFields & { readonly kind: "instanceLeft"; readonly deleted: boolean })
  /** The instances that the client currently sees. */
  | (AtClient & { readonly kind: "instancesFound"; readonly paths: readonly string[] })
  /**
   * The client is processing a partition, identified by its lock path, and has not been signalled to stop.
   */
  | (PartitionFields & { readonly kind: "partitionHeld" })
  /**
   * Work on the partition has ended. `code` is the reason for losing ownership; undefined if it is still
   * owned.
   */
  | (PartitionFields & { readonly kind: "partitionLeft"; readonly code: string | undefined })
  | (AtClient & { readonly kind: "workerJoined" })
  | (AtClient & { readonly kind: "workerLeaves" })
  /** The worker finished leaving the group, so all of its work must have ended. */
  | (AtClient & { readonly kind: "workerLeft" })
  /** The job that was scheduled for this wall-clock time began. */
  | (AtClient & { readonly kind: "jobBegun"; readonly atMs: number })
  /** The send of a message was acknowledged. */
  | (AtClient & { readonly kind: "messageSent"; readonly text: string })
  /** A message was delivered. Its text is unique. */
  | (AtClient & {
      readonly kind: "messageDelivered";
      readonly text: string;
      readonly delivery: number;
      readonly token: number;
    })
  /** The message was processed successfully, so it may be deleted. */
  | (AtClient & { readonly kind: "messageWorkedOn"; readonly text: string })
  /** The permanent deletion of a message was acknowledged. */
  | (AtClient & { readonly kind: "messageDone"; readonly text: string })
  /** A read-modify-write transaction with this unique tag was committed. */
  | (AtClient & { readonly kind: "transacted"; readonly tag: string })
  /** A transaction failed with an error that guarantees it was not applied. */
  | (AtClient & { readonly kind: "transactionRefused"; readonly tag: string })
  /** A transaction read the balances of all accounts. */
  | (AtClient & { readonly kind: "balancesRead"; readonly total: number })
  /** The client passed the barrier, in this round. */
  | (AtClient & { readonly kind: "roundEntered"; readonly round: number })
  /** The client was notified that all parties have left the barrier round. */
  | (AtClient & { readonly kind: "roundLeft"; readonly round: number })
  /** The client allocated an ID, which must be unique and greater than the allocator's earlier IDs. */
  | (AtClient & { readonly kind: "idTaken"; readonly id: number; readonly allocator: number })
  /** A call other than a key-value operation failed, such as opening a session. */
  | (AtClient & { readonly kind: "callFailed"; readonly what: string; readonly code: string })
  | (AtClient & {
      readonly kind: "sessionState";
      readonly session: number;
      readonly state: "connected" | "suspended" | "resumed" | "expired" | "closed";
    })
  /** All of the client's initial endpoints are permanently gone, so it may never reach the cluster again. */
  | (AtClient & { readonly kind: "stranded" })
  | (AtClient & { readonly kind: "paused" | "resumed" | "killed" });

// The public API. Everything else is internal.
export { type ErrorDefinition, errorDefinitions } from "@quorate/proto";
export type { LoadCounts } from "#common/load-counts";
export type { ConfigVersion } from "#common/recipes/config-versions";
export type { QueueCount } from "#common/recipes/queue-count";
export { wholeStore } from "./arguments/whole-store.js";
export type {
  Auth,
  CheckOptions,
  Decision,
  EnableOptions,
  Identity,
  LoginOptions,
  RestoreAuthOptions,
  Right,
  RoleOptions,
  RoleRule,
  SaveAuthOptions,
  SavedAuth,
  SetPasswordOptions,
  Token,
  TokenOptions,
  User,
  UserOptions,
  UserRole,
} from "./auth/auth.js";
export { connect } from "./client/connect.js";
export type { Quorate } from "./client/quorate.js";
export type { AuditedChange, AuditGap, AuditOptions, AuditPage } from "./cluster/audit-page.js";
export type {
  Cluster,
  LogLevel,
  RaiseRevisionOptions,
  SnapshotPiece,
  TimelineMark,
} from "./cluster/cluster.js";
export type { ImportBatch, ImportedChange, ImportedLease, ImportedPut } from "./cluster/import-batch.js";
export type { Member } from "./cluster/member.js";
export type { NodeLoad, SourceLoad } from "./cluster/node-load.js";
export type {
  BackupStatus,
  DurationCounts,
  LeadershipChange,
  NodeReport,
} from "./cluster/node-report.js";
export type { NodeRole, NodeStatus } from "./cluster/node-status.js";
export type { SurveyedMember, SurveyOptions } from "./cluster/surveyed-member.js";
export type { TlsOptions, TlsProvider } from "./endpoints/tls-source.js";
export type { LockContender, LockWait } from "./errors/lock-wait.js";
export * from "./errors/quorate-error.js";
export { compare } from "./kv/compare.js";
export { CompareFailed } from "./kv/compare-failed.js";
export type { Entry } from "./kv/entry.js";
export type { HistoryOptions, Version } from "./kv/history.js";
export type { LeaseId } from "./kv/lease-id.js";
export { op } from "./kv/op.js";
export type {
  DeleteOptions,
  GetOptions,
  JointOwnership,
  LeaseChoice,
  ListOptions,
  MutationOptions,
  NotInTxn,
  Ownership,
  PutOptions,
  ReadOptions,
} from "./kv/options.js";
export type {
  DeleteOutcome,
  GetOutcome,
  ListedNode,
  Listing,
  PutOutcome,
  TxnOutcome,
  TxnResult,
} from "./kv/outcome.js";
export type { TxnBranches, TxnCompare, TxnOp, TxnSpec } from "./kv/txn.js";
export type { Walk, WalkOptions } from "./kv/walk.js";
export type { Lease } from "./lease/lease.js";
export type {
  LeaseInfo,
  LeaseStatus,
  LeaseStatusOptions,
  Leases,
  SavedLease,
  SaveLeasesOptions,
} from "./lease/leases.js";
export type { ClientInfo } from "./options/client-info.js";
export type { ConnectionState, ConnectOptions, StateChange } from "./options/options.js";
export type { BackoffOptions } from "./process/backoff.js";
export type { CallOptions } from "./process/call-options.js";
export type { Barrier } from "./recipes/barriers/barrier.js";
export type { Condition } from "./recipes/barriers/until.js";
export type { Cache } from "./recipes/cache/cache.js";
export type { CacheIndex, KeysOf } from "./recipes/cache/cache-index.js";
export type { CacheOptions, FallbackOptions } from "./recipes/cache/cache-options.js";
export type { CacheChange, CacheUpdate } from "./recipes/cache/cache-update.js";
export type { Config, ConfigDifference } from "./recipes/config/config.js";
export type { ConfigOptions, PublishOptions } from "./recipes/config/config-options.js";
export type { ConfigState } from "./recipes/config/config-reader.js";
export type { Documents, JsonSchema, PublishedDocuments, Schemas } from "./recipes/config/schemas.js";
export type { DiscoveredService } from "./recipes/discovery/discovered-service.js";
export type { Check } from "./recipes/discovery/health-check.js";
export type { InstanceStatus, ServiceInstance } from "./recipes/discovery/instance.js";
export type {
  DiscoverOptions,
  InstanceUpdate,
  LeaveOptions,
  RegisterOptions,
} from "./recipes/discovery/options.js";
export type { PickOptions } from "./recipes/discovery/pick.js";
export type { Registration } from "./recipes/discovery/registration.js";
export type { CampaignOptions, Leadership } from "./recipes/election/leadership.js";
export type { Leader, ObserveOptions } from "./recipes/election/observe.js";
export type { DetachedLock, DetachedLockId } from "./recipes/locks/detached-lock.js";
export type { Lock } from "./recipes/locks/lock.js";
export type { MultiLock } from "./recipes/locks/multi-lock.js";
export type { Permit } from "./recipes/locks/semaphore.js";
export type { FencedWrites } from "./recipes/ownership/fenced-writes.js";
export type {
  AcquireOptions,
  DetachedLockOptions,
  LockOptions,
  ReleaseRequestOptions,
  RunLockedOptions,
  RunOptions,
  WithLockOptions,
} from "./recipes/ownership/options.js";
export type { OwnedWork } from "./recipes/ownership/run-while-owned.js";
export type { LockContenders } from "./recipes/ownership/who.js";
export type { PartitionsOptions } from "./recipes/partitions/options.js";
export type { Partition } from "./recipes/partitions/partition.js";
export type { PartitionWorker } from "./recipes/partitions/partition-worker.js";
export { fenceGate } from "./recipes/postgres-gate/fence-gate.js";
export type { GateOptions } from "./recipes/postgres-gate/gated-transaction.js";
export type { SqlClient, SqlPool } from "./recipes/postgres-gate/sql-connection.js";
export type { DeadLetter, DeadLetters } from "./recipes/queues/dead-letters.js";
export type { Message } from "./recipes/queues/message.js";
export type { MessageQueue } from "./recipes/queues/message-queue.js";
export type {
  ConsumeFailure,
  ConsumeOptions,
  DeadLetterOptions,
  MessageOptions,
  QueueOptions,
  RedriveOptions,
  RetryOptions,
  SendOptions,
} from "./recipes/queues/options.js";
export type { CronRun, CronWork } from "./recipes/schedule/every-cron.js";
export type { CronOptions } from "./recipes/schedule/options.js";
export type { IdAllocator } from "./recipes/stm/id-allocator.js";
export type { IdOptions, TransactionPutOptions } from "./recipes/stm/options.js";
export type { TransactionWork } from "./recipes/stm/transact.js";
export type { Transaction } from "./recipes/stm/transaction.js";
export type { LockManager, WebLock, WebLockInfo, WebLockSnapshot } from "./recipes/web-locks/lock-manager.js";
export type { WebLockMode, WebLockOptions } from "./recipes/web-locks/web-lock-request.js";
export type { MutationOutcome, MutationResult } from "./session/mutation-outcome.js";
export type { ListNamesOptions, Names, Quota, QuotaLimits, Quotas, SubtreeStat } from "./space/space.js";
export type {
  DeleteEvent,
  ProgressWatchOptions,
  PutEvent,
  Watch,
  WatchEvent,
  WatchOptions,
  WatchProgress,
} from "./watch/watch-event.js";

// The public API. Everything else is internal.

export type { LoadCounts } from "#common/load-counts";
export type { ConfigVersion } from "#common/recipes/config-versions";
export type { QueueCount } from "#common/recipes/queue-count";
export { type ErrorDefinition, errorDefinitions } from "#proto";
export { wholeStore } from "./arguments/whole-store.ts";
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
} from "./auth/auth.ts";
export { connect } from "./client/connect.ts";
export type { Quorate } from "./client/quorate.ts";
export type { AuditedChange, AuditGap, AuditOptions, AuditPage } from "./cluster/audit-page.ts";
export type {
  Cluster,
  LogLevel,
  RaiseRevisionOptions,
  SnapshotPiece,
  TimelineMark,
} from "./cluster/cluster.ts";
export type { ImportBatch, ImportedChange, ImportedLease, ImportedPut } from "./cluster/import-batch.ts";
export type { Member } from "./cluster/member.ts";
export type { NodeLoad, SourceLoad } from "./cluster/node-load.ts";
export type {
  BackupStatus,
  DurationCounts,
  LeadershipChange,
  NodeReport,
} from "./cluster/node-report.ts";
export type { NodeRole, NodeStatus } from "./cluster/node-status.ts";
export type { SurveyedMember, SurveyOptions } from "./cluster/surveyed-member.ts";
export type { TlsOptions, TlsProvider } from "./endpoints/tls-source.ts";
export type { LockContender, LockWait } from "./errors/lock-wait.ts";
export * from "./errors/quorate-error.ts";
export { compare } from "./kv/compare.ts";
export { CompareFailed } from "./kv/compare-failed.ts";
export type { Entry } from "./kv/entry.ts";
export type { HistoryOptions, Version } from "./kv/history.ts";
export type { LeaseId } from "./kv/lease-id.ts";
export { op } from "./kv/op.ts";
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
} from "./kv/options.ts";
export type {
  DeleteOutcome,
  GetOutcome,
  ListedNode,
  Listing,
  PutOutcome,
  TxnOutcome,
  TxnResult,
} from "./kv/outcome.ts";
export type { TxnBranches, TxnCompare, TxnOp, TxnSpec } from "./kv/txn.ts";
export type { Walk, WalkOptions } from "./kv/walk.ts";
export type { Lease } from "./lease/lease.ts";
export type {
  LeaseInfo,
  LeaseStatus,
  LeaseStatusOptions,
  Leases,
  SavedLease,
  SaveLeasesOptions,
} from "./lease/leases.ts";
export type { ClientInfo } from "./options/client-info.ts";
export type { ConnectionState, ConnectOptions, StateChange } from "./options/options.ts";
export type { BackoffOptions } from "./process/backoff.ts";
export type { CallOptions } from "./process/call-options.ts";
export type { Barrier } from "./recipes/barriers/barrier.ts";
export type { Condition } from "./recipes/barriers/until.ts";
export type { Cache } from "./recipes/cache/cache.ts";
export type { CacheIndex, KeysOf } from "./recipes/cache/cache-index.ts";
export type { CacheOptions, FallbackOptions } from "./recipes/cache/cache-options.ts";
export type { CacheChange, CacheUpdate } from "./recipes/cache/cache-update.ts";
export type { Config, ConfigDifference } from "./recipes/config/config.ts";
export type { ConfigOptions, PublishOptions } from "./recipes/config/config-options.ts";
export type { ConfigState } from "./recipes/config/config-reader.ts";
export type { Documents, JsonSchema, PublishedDocuments, Schemas } from "./recipes/config/schemas.ts";
export type { DiscoveredService } from "./recipes/discovery/discovered-service.ts";
export type { Check } from "./recipes/discovery/health-check.ts";
export type { InstanceStatus, ServiceInstance } from "./recipes/discovery/instance.ts";
export type {
  DiscoverOptions,
  InstanceUpdate,
  LeaveOptions,
  RegisterOptions,
} from "./recipes/discovery/options.ts";
export type { PickOptions } from "./recipes/discovery/pick.ts";
export type { Registration } from "./recipes/discovery/registration.ts";
export type { CampaignOptions, Leadership } from "./recipes/election/leadership.ts";
export type { Leader, ObserveOptions } from "./recipes/election/observe.ts";
export type { DetachedLock, DetachedLockId } from "./recipes/locks/detached-lock.ts";
export type { Lock } from "./recipes/locks/lock.ts";
export type { MultiLock } from "./recipes/locks/multi-lock.ts";
export type { Permit } from "./recipes/locks/semaphore.ts";
export type { FencedWrites } from "./recipes/ownership/fenced-writes.ts";
export type {
  AcquireOptions,
  DetachedLockOptions,
  LockOptions,
  ReleaseRequestOptions,
  RunLockedOptions,
  RunOptions,
  WithLockOptions,
} from "./recipes/ownership/options.ts";
export type { OwnedWork } from "./recipes/ownership/run-while-owned.ts";
export type { LockContenders } from "./recipes/ownership/who.ts";
export type { PartitionsOptions } from "./recipes/partitions/options.ts";
export type { Partition } from "./recipes/partitions/partition.ts";
export type { PartitionWorker } from "./recipes/partitions/partition-worker.ts";
export { fenceGate } from "./recipes/postgres-gate/fence-gate.ts";
export type { GateOptions } from "./recipes/postgres-gate/gated-transaction.ts";
export type { SqlClient, SqlPool } from "./recipes/postgres-gate/sql-connection.ts";
export type { DeadLetter, DeadLetters } from "./recipes/queues/dead-letters.ts";
export type { Message } from "./recipes/queues/message.ts";
export type { MessageQueue } from "./recipes/queues/message-queue.ts";
export type {
  ConsumeFailure,
  ConsumeOptions,
  DeadLetterOptions,
  MessageOptions,
  QueueOptions,
  RedriveOptions,
  RetryOptions,
  SendOptions,
} from "./recipes/queues/options.ts";
export type { CronRun, CronWork } from "./recipes/schedule/every-cron.ts";
export type { CronOptions } from "./recipes/schedule/options.ts";
export type { IdAllocator } from "./recipes/stm/id-allocator.ts";
export type { IdOptions, TransactionPutOptions } from "./recipes/stm/options.ts";
export type { TransactionWork } from "./recipes/stm/transact.ts";
export type { Transaction } from "./recipes/stm/transaction.ts";
export type { LockManager, WebLock, WebLockInfo, WebLockSnapshot } from "./recipes/web-locks/lock-manager.ts";
export type { WebLockMode, WebLockOptions } from "./recipes/web-locks/web-lock-request.ts";
export type { MutationOutcome, MutationResult } from "./session/mutation-outcome.ts";
export type { ListNamesOptions, Names, Quota, QuotaLimits, Quotas, SubtreeStat } from "./space/space.ts";
export type {
  DeleteEvent,
  ProgressWatchOptions,
  PutEvent,
  Watch,
  WatchEvent,
  WatchOptions,
  WatchProgress,
} from "./watch/watch-event.ts";

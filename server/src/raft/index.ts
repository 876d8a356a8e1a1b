export type { RaftConfig } from "./config.ts";
export type { ElectionCause, Role } from "./core.ts";
export type { HardState, LogEntry, LogPosition } from "./entry.ts";
export { InvariantViolation } from "./invariant.ts";
export type { LogStorage } from "./log-storage.ts";
export {
  type Configuration,
  type ConfigurationAt,
  decodeConfiguration,
  encodeConfiguration,
  InvalidConfiguration,
  type Member,
  type MembershipChange,
} from "./members/configuration.ts";
export { idText } from "./members/member-id.ts";
export type { MembershipChangeResult } from "./members/membership-change.ts";
export type {
  AppendEntries,
  AppendEntriesResult,
  Heartbeat,
  HeartbeatResult,
  InstallSnapshot,
  Message,
  Outgoing,
  ReadIndexRequest,
  ReadIndexResult,
  RequestVote,
  RequestVoteResult,
  TimeoutNow,
} from "./message.ts";
export { type FollowerStatus, type Proposal, Raft, type RaftStatus } from "./raft.ts";
export type { Persist, ReadState, Ready } from "./ready.ts";
export type { Rollback } from "./rollback.ts";
export type { TransferResult } from "./transfer.ts";

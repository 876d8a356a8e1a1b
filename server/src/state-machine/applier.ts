import type { Auth } from "./auth/auth.ts";
import type {
  Checkpoint,
  Command,
  CommandBody,
  Compact,
  Expire,
  Grant,
  Import,
  Put,
  Raise,
  Revoke,
  SetAlarm,
  SetHistoryId,
  SetLimits,
  SetMember,
  SetQuota,
} from "./command.ts";
import { checkFence } from "./fence.ts";
import type { HistoryId } from "./history-id.ts";
import { applyImport } from "./import.ts";
import { subtreeEnd, subtreeStart } from "./keys/key.ts";
import type { Mvcc } from "./keys/mvcc.ts";
import { firstLeaseIdFrom } from "./leases/derived-first-id.ts";
import type { ElapsedTime } from "./leases/elapsed-time.ts";
import type { Lease, LeaseTable } from "./leases/lease.ts";
import { endLease } from "./leases/lease-end.ts";
import type { LeaseId } from "./leases/lease-id.ts";
import type { Session } from "./leases/session.ts";
import { checkPredecessor, isOvertaken } from "./leases/write-order.ts";
import {
  type LeaseBounds,
  QUOTA_COUNTED_KEYS_MAX,
  RAISED_REVISION_MAX,
  SESSION_RESERVE_LEVEL,
  SESSION_RESERVED_BYTES,
} from "./limits.ts";
import { placeEntry } from "./lock-standing.ts";
import type { MemberTable } from "./members.ts";
import { withdrawnResult } from "./mutation-withdrawal.ts";
import type { Predecessors } from "./predecessors.ts";
import { measureSubtreeInSteps } from "./reads/subtree-measure.ts";
import { reject } from "./results/rejection.ts";
import type { DoneResult, ErrorResult, PutResult, Result } from "./results/result.ts";
import { boundedResult } from "./results/result-bytes.ts";
import { ResultLoader, storedBytes } from "./results/result-loading.ts";
import type { AgreedLimits } from "./space/agreed-limits.ts";
import { checkAlarms, withAlarm } from "./space/alarms.ts";
import type { QuotaTable } from "./space/quota.ts";
import type { SpaceGuard } from "./space/space-guard.ts";
import type { StepBudget } from "./step-budget.ts";
import type { Steps } from "./steps.ts";
import { applyTxn } from "./txn/txn.ts";
import { Writer } from "./writer.ts";

/** The tables of the state, which commands change. */
export interface StateTables {
  readonly mvcc: Mvcc;
  readonly leases: LeaseTable;
  readonly leaseBounds: LeaseBounds;
  readonly members: MemberTable;
  readonly quotas: QuotaTable;
  readonly limits: AgreedLimits;
  readonly historyId: HistoryId;
  readonly predecessors: Predecessors;
  readonly elapsed: ElapsedTime;
  readonly spaceGuard: SpaceGuard;
  readonly auth: Auth;
}

/** The result of a command, or the steps that compute it if the work grows with the stored data. */
export type Execution = Result | Steps<Result>;

/** Applies commands to the state, or rejects them. */
export class Applier {
  readonly #mvcc: Mvcc;
  readonly #leases: LeaseTable;
  readonly #leaseBounds: LeaseBounds;
  readonly #members: MemberTable;
  readonly #quotas: QuotaTable;
  readonly #limits: AgreedLimits;
  readonly #historyId: HistoryId;
  readonly #predecessors: Predecessors;
  readonly #elapsed: ElapsedTime;
  readonly #spaceGuard: SpaceGuard;
  readonly #auth: Auth;
  readonly #writer: Writer;
  // The position of the entry being applied.
  #index = 0;
  #term = 0;
  #timeMs: number | undefined;
  /** The user of the command being applied. */
  #user = "";
  #isAwaited = true;
  #loader: ResultLoader | undefined;
  readonly #budget: StepBudget;
  /** Ids of the leases granted by the current entry. */
  leasesGranted: LeaseId[] = [];
  /** Ids of the leases ended by the current entry. */
  leasesEnded: LeaseId[] = [];
  /** Whether the current entry has imported keys. */
  hasImported = false;

  /** `budget` limits the work done in each step. */
  constructor(tables: StateTables, budget: StepBudget) {
    this.#budget = budget;
    this.#mvcc = tables.mvcc;
    this.#leases = tables.leases;
    this.#leaseBounds = tables.leaseBounds;
    this.#members = tables.members;
    this.#quotas = tables.quotas;
    this.#limits = tables.limits;
    this.#historyId = tables.historyId;
    this.#predecessors = tables.predecessors;
    this.#elapsed = tables.elapsed;
    this.#spaceGuard = tables.spaceGuard;
    this.#auth = tables.auth;
    this.#writer = new Writer(tables, (ttlMs) => this.#grantToPut(ttlMs));
  }

  /** Begins the entry at `index`, created by the leader of `term`. Its changes get the time `timeMs`. */
  beginEntry(index: number, term: number, isAwaited: boolean, timeMs: number | undefined): void {
    this.#timeMs = timeMs;
    this.#isAwaited = isAwaited;
    this.#index = index;
    this.#term = term;
    this.leasesGranted = [];
    this.leasesEnded = [];
    this.hasImported = false;
  }

  /** Releases the values that the results of the entry have loaded. */
  endEntry(): void {
    this.#loader = undefined;
  }

  /**
   * Applies a command of the current entry after checking the exactly-once rules, the user's permissions and
   * the fence. If execution is incremental, it must run to completion before the next command.
   */
  apply(command: Command): Execution {
    this.#mvcc.beginCommand(command.attributed === true && this.#auth.isOn ? command.user : "", this.#timeMs);
    this.#user = command.user ?? "";
    const { sessionId, sequence } = command;
    if (sessionId === 0) return this.#loadBounded(this.#applyAllowed(command));
    const lease = this.#leases.get(sessionId);
    const session = lease?.session;
    if (lease === undefined || session === undefined) {
      return reject("SESSION_EXPIRED", `session ${sessionId} does not exist`);
    }
    // Check ownership before returning a retained result. Other users are told that the session does not
    // exist.
    if (this.#auth.checkLease(command.user ?? "", sessionId) !== undefined) {
      return reject(
        "SESSION_EXPIRED",
        `session ${sessionId} does not belong to ${command.user || "an unauthenticated client"}`,
      );
    }
    if (sequence < 1)
      return reject("INVALID_ARGUMENT", "the sequence of a session's mutation must be at least 1");
    if (sequence < session.lowestPending) {
      return reject(
        "SEQUENCE_FORGOTTEN",
        `the result of sequence ${sequence} was acknowledged and forgotten`,
      );
    }
    // Cap the acknowledgement at this mutation's sequence number, because the client still needs its result.
    this.#leases.acknowledge(lease, session, Math.min(command.lowestPending, sequence));
    const kept = session.results.get(sequence);
    if (kept !== undefined) return kept.result;
    if (command.body.kind === "acknowledge") return unapplied();
    const full = session.fullness(this.#limits.current.sessionResultBytesMax);
    if (full !== undefined) {
      return reject(
        "SESSION_FULL",
        `the session has reached its limit of ${full} retained for retries: acknowledge results by raising its lowest pending sequence`,
      );
    }
    if (this.#leases.isFull && !endsItsSession(command) && !this.#isWithinReserve(session)) {
      return reject(
        "SESSION_FULL",
        `the cluster has reached its limit of ${this.#leaseBounds.resultBytesMax} bytes of results retained for retries: acknowledge results, or close sessions that retain many`,
      );
    }
    if (command.after !== undefined) {
      if (isOvertaken(session, sequence)) return this.#keep(lease, session, sequence, withdrawnResult());
      const gap = checkPredecessor(session, command.after);
      if (gap !== undefined) return gap;
    }
    const outcome = this.#applyAllowed(command);
    return "kind" in outcome && storedBytes(outcome) === 0
      ? this.#keep(lease, session, sequence, boundedResult(outcome))
      : this.#loadAndKeep(lease, session, sequence, outcome);
  }

  /**
   * Ends one lease whose last key the command has removed, and returns whether there was one. This waits for
   * the end of the command, because a transaction may attach another key to that lease.
   */
  endEmptiedLease(): boolean {
    const lease = this.#leases.takeEmptied();
    if (lease === undefined) return false;
    this.#leases.remove(lease);
    this.leasesEnded.push(lease.id);
    return true;
  }

  /** Whether a session retains so little that it may write, whatever the others retain. */
  #isWithinReserve({ resultBytes }: Session): boolean {
    return this.#members.clusterLevel >= SESSION_RESERVE_LEVEL && resultBytes < SESSION_RESERVED_BYTES;
  }

  #loadBounded(outcome: Execution): Execution {
    return "kind" in outcome && storedBytes(outcome) === 0 ? outcome : this.#loadBoundedInSteps(outcome);
  }

  *#loadBoundedInSteps(outcome: Execution): Steps<Result> {
    const result = "kind" in outcome ? outcome : yield* outcome;
    return storedBytes(result) === 0 ? result : yield* this.#resultLoader.loadBounded(result);
  }

  *#loadAndKeep(lease: Lease, session: Session, sequence: number, outcome: Execution): Steps<Result> {
    const bounded = boundedResult("kind" in outcome ? outcome : yield* outcome);
    const result = storedBytes(bounded) === 0 ? bounded : yield* this.#resultLoader.loadAll(bounded);
    return this.#keep(lease, session, sequence, result);
  }

  get #resultLoader(): ResultLoader {
    this.#loader ??= new ResultLoader(this.#budget, this.#isAwaited ? undefined : 0);
    return this.#loader;
  }

  /** Keeps the result of a session's mutation, and returns it. */
  #keep(lease: Lease, session: Session, sequence: number, result: Result): Result {
    // Do not keep the result if the command ended its own session.
    if (this.#leases.get(lease.id) === lease) this.#leases.keep(lease, session, sequence, result);
    return result;
  }

  #applyAllowed(command: Command): Execution {
    const { user = "", fence } = command;
    // Resolve lease aliases again: the proposing node may have been lagging, and not known all of them.
    const body =
      this.#members.clusterLevel === 0 ? command.body : this.#leases.aliases.resolveIn(command.body);
    if (command.byOperator !== true) {
      const rejection = this.#auth.check(user, body, fence) ?? this.#auth.checkRevoke(command);
      if (rejection !== undefined) return rejection;
    }
    const fenced = fence === undefined ? undefined : checkFence(this.#mvcc, fence);
    return fenced ?? checkAlarms(body, this.#limits.current) ?? this.#applyBody(body, user);
  }

  #applyBody(body: CommandBody, user: string): Execution {
    switch (body.kind) {
      case "put":
        return this.#put(body);
      case "delete":
        return this.#writer.delete(body, this.#budget);
      case "txn":
        return applyTxn(this.#mvcc, this.#writer, this.#spaceGuard, body, this.#budget);
      case "grant":
        return this.#grant(body, user);
      case "revoke":
        return this.#revoke(body);
      case "expire":
        return this.#expire(body);
      case "checkpoint":
        return this.#checkpoint(body);
      case "compact":
        return this.#compact(body);
      case "member":
        return this.#setMember(body);
      case "quota":
        return this.#setQuota(body);
      case "limits":
        return this.#setLimits(body);
      case "alarm":
        return this.#setAlarm(body);
      case "historyId":
        return this.#setHistoryId(body);
      case "import":
        return this.#applyImport(body);
      case "raise":
        return this.#raise(body);
      case "acknowledge":
        return unapplied();
    }
  }

  #put(put: Put): Result {
    if (put.lock === undefined) return this.#write(put);
    return placeEntry(this.#mvcc, put, put.lock, (entry) => this.#write(entry));
  }

  #write(put: Put): PutResult | ErrorResult {
    return this.#writer.checkPut(put) ?? this.#spaceGuard.checkPut(put) ?? this.#writer.put(put);
  }

  /**
   * A member is permanently tied to one data directory, because a different one would lack its votes and
   * acknowledged entries. The member's first record in the log sets the directory's ID (`incarnation`). Every
   * node rejects later records with a different ID.
   */
  #setMember(member: SetMember): Result {
    const claimed = this.#members.get(member.memberId)?.incarnation;
    if (claimed !== undefined && claimed !== member.incarnation) {
      return reject(
        "MEMBERSHIP_REFUSED",
        `member ${member.name} belongs to another data directory (incarnation ${claimed}, not ${member.incarnation}): remove the member and add it again`,
      );
    }
    const { clusterLevel } = this.#members;
    if (member.format > 0 && member.format < clusterLevel) {
      return reject(
        "MEMBERSHIP_REFUSED",
        `member ${member.name} is below feature level ${clusterLevel}: upgrade it`,
      );
    }
    this.#members.set(member);
    return this.#done();
  }

  *#setQuota(quota: SetQuota): Steps<Result> {
    const mvcc = this.#mvcc;
    const isNew = this.#quotas.get(quota.key) === undefined;
    const keys = isNew ? mvcc.live.count(subtreeStart(quota.key), subtreeEnd(quota.key)) : 0;
    if (keys > QUOTA_COUNTED_KEYS_MAX) {
      return reject(
        "INVALID_ARGUMENT",
        `cannot set a quota on a subtree with more than ${QUOTA_COUNTED_KEYS_MAX} keys; this one has ${keys}`,
      );
    }
    const measure = () => measureSubtreeInSteps(mvcc, quota.key, this.#budget);
    return (yield* this.#quotas.set(quota, measure)) ?? this.#done();
  }

  #setAlarm(alarm: SetAlarm): Result {
    const limits = withAlarm(this.#limits.current, alarm);
    if ("kind" in limits) return limits;
    this.#limits.set(limits);
    return this.#done();
  }

  #setLimits({ kind: _, ...limits }: SetLimits): Result {
    const { alarms } = this.#limits.current;
    this.#limits.set({ ...limits, ...(alarms && { alarms }) });
    return this.#done();
  }

  #setHistoryId({ id }: SetHistoryId): Result {
    this.#historyId.begin(id);
    return this.#done();
  }

  #grant(grant: Grant, user: string): Result {
    const existing = this.#leases.get(grant.lease);
    // Restoring is idempotent: a repeated restore accepts the leases that the first one created.
    if (
      existing?.isSession === false &&
      existing.owner === grant.restored?.owner &&
      existing.ttlMs === grant.ttlMs
    ) {
      return { kind: "grant", lease: existing.id, ttlMs: existing.ttlMs };
    }
    const lease = this.#leases.grant(grant, this.#index, user, this.#elapsed.nowMs);
    if ("kind" in lease) return lease;
    this.leasesGranted.push(lease.id);
    return { kind: "grant", lease: lease.id, ttlMs: lease.ttlMs };
  }

  #grantToPut(ttlMs: number): number {
    const leases = this.#leases;
    // No grant has brought a random start yet. The IDs of the members' data directories are random too.
    if (!leases.hasRandomIds)
      leases.renewIds(firstLeaseIdFrom(this.#members.all().map((each) => each.incarnation)));
    const id = leases.grantToPut(ttlMs, this.#index, this.#user, this.#elapsed.nowMs);
    this.leasesGranted.push(id);
    return id;
  }

  *#revoke(revoke: Revoke): Steps<Result> {
    if (revoke.lease === 0) return withdrawnResult();
    const lease = this.#leases.get(revoke.lease);
    if (lease === undefined) return reject("LEASE_NOT_FOUND", `lease ${revoke.lease} does not exist`);
    yield* endLease(lease, this.#leases, this.#writer, this.#budget);
    this.leasesEnded.push(lease.id);
    return this.#done();
  }

  *#expire(expire: Expire): Steps<Result> {
    // A deposed leader may have missed renewals, so its expiries are valid only in its own term.
    if (expire.term !== this.#term) return this.#done();
    for (const id of expire.leases) {
      const lease = this.#leases.get(id);
      // A lease granted later with the same id is a different lease, with its own deadline.
      if (lease === undefined || lease.grantedIndex > expire.asOfIndex) continue;
      yield* endLease(lease, this.#leases, this.#writer, this.#budget);
      this.leasesEnded.push(id);
    }
    return this.#done();
  }

  #checkpoint(checkpoint: Checkpoint): Result {
    // Like an expiry, a checkpoint is valid only in its term: another leader may have renewed the leases.
    if (checkpoint.term !== this.#term) return this.#done();
    for (const { id, remainingMs } of checkpoint.leases) {
      const lease = this.#leases.get(id);
      if (lease === undefined || lease.grantedIndex > checkpoint.asOfIndex) continue;
      this.#leases.checkpoint(lease, remainingMs, this.#elapsed.nowMs);
    }
    return this.#done();
  }

  *#compact(compact: Compact): Steps<Result> {
    const { revision } = compact;
    const mvcc = this.#mvcc;
    if (revision < 0) return reject("INVALID_ARGUMENT", "the revision must not be negative");
    if (revision > mvcc.revision) {
      return reject("FUTURE_REVISION", `revision ${revision} has not happened yet`, mvcc.revision);
    }
    if (revision <= mvcc.compactedRevision) {
      return reject("COMPACTED", `revision ${revision} was compacted`, mvcc.compactedRevision);
    }
    yield* mvcc.compact(revision, this.#budget);
    return this.#done();
  }

  /**
   * Invariant: all earlier revisions become unreadable, and no later revision has been used before. So a
   * cluster restored from a backup reports the old cluster's revisions as compacted, and issues higher
   * fencing tokens than the old cluster did.
   */
  *#raise({ revision, continues = [] }: Raise): Steps<Result> {
    if (revision < 0 || revision > RAISED_REVISION_MAX) {
      return reject("INVALID_ARGUMENT", `the revision must be from 0 to ${RAISED_REVISION_MAX}`);
    }
    if (revision > this.#mvcc.revision) yield* this.#mvcc.raiseTo(revision, this.#budget);
    this.#predecessors.add(continues);
    return this.#done();
  }

  *#applyImport(batch: Import): Steps<Result> {
    const tables = {
      mvcc: this.#mvcc,
      leases: this.#leases,
      writer: this.#writer,
      spaceGuard: this.#spaceGuard,
    };
    const rejection = yield* applyImport(tables, batch, this.#index, this.#budget);
    if (rejection !== undefined) return rejection;
    this.hasImported = true;
    for (const { id } of batch.leases) this.leasesGranted.push(id);
    return this.#done();
  }

  #done(): DoneResult {
    return { kind: "done", revision: this.#mvcc.revision };
  }
}

/** Whether the command ends its own session. Such a command retains no result, and frees space. */
function endsItsSession({ sessionId, fence, body }: Command): boolean {
  return fence === undefined && body.kind === "revoke" && body.lease === sessionId;
}

/** The result of an acknowledgement whose sequence number has no result. */
function unapplied(): Result {
  return reject("OVERLOADED", "the write has not been applied: retry it");
}

import { bounds } from "../../bounds.js";
import { IdTable, type LeaseId } from "../../state-machine/index.js";
import type { Settlement } from "../requests/requests.js";
import { PendingRenewals } from "./pending-renewals.js";
import { type Queued, TimerQueue } from "./timer-queue.js";

/** The lease fields that the timers need. */
export interface TimedLease {
  readonly id: LeaseId;
  readonly ttlMs: number;
  /** Its remaining time according to the log, in milliseconds; 0 for its full TTL. */
  readonly remainingMs: number;
  /** The number of keys attached to the lease. */
  readonly keyCount: number;
}

/** The stored leases, for which a new leader starts timers. */
export interface StoredLeases {
  /** Iterates over all leases. Leases may be granted and revoked during the iteration. */
  all(): Iterable<TimedLease>;
  get(id: LeaseId): TimedLease | undefined;
}

interface Inherited {
  readonly leases: StoredLeases;
  /** Leases that may not have a timer yet. */
  readonly rest: Iterator<TimedLease, unknown>;
  /** When this leadership began. */
  readonly sinceMs: number;
}

/** The expiries and checkpoints to propose now. */
export interface DueLeases {
  /** Leases whose time is up. Each is returned only once until `expirySettled`. */
  readonly expired: readonly LeaseId[];
  /** Leases nobody has renewed for a while, with their remaining time. */
  readonly unrenewed: readonly { readonly id: LeaseId; readonly remainingMs: number }[];
}

/** A queued check of a lease. `dueMs` may be too early, since a renewal does not update it. */
interface ScheduledCheck extends Queued {
  readonly timer: Timer;
}

interface Timer {
  readonly lease: TimedLease;
  /** When it was last renewed in this leadership, or its timer started. */
  sinceMs: number;
  deadlineMs: number;
  /**
   * When the remaining time is next written to the log; never for a lease that was granted or renewed in this
   * leadership.
   */
  checkpointMs: number;
  expiry: Expiry;
  /**
   * The log may hold a checkpoint with less than the full TTL: a renewal must first clear it through the log.
   */
  checkpointed: boolean;
  /** Proposals to clear the checkpoint that are under way. */
  resets: number;
  checks: readonly [expiry: ScheduledCheck, checkpoint: ScheduledCheck] | undefined;
}

/**
 * State of this leadership's proposals to expire a lease. `proposed`: one is under way. `lost`: the outcome
 * of one is unknown, and the refusal of a later one does not change that. In both states, only the log can
 * tell whether the lease ends.
 */
type Expiry = "none" | "proposed" | "lost";

const NOTHING_DUE: DueLeases = { expired: [], unrenewed: [] };

/**
 * The leader's view of when leases expire, on its monotonic clock; no other node has one. It checks only
 * leases that may be due: a renewal changes the deadline of a lease, but not its place in the queue.
 *
 * Invariant: no lease expires while this leader is still confirming a renewal that it has received. The
 * exception is a renewal that is not confirmed within the time after which reads are given up: it no longer
 * delays the expiry, however many more follow. A renewal counts from when it was received, even if the clock
 * of that leadership was started later.
 *
 * Invariant: a lease never expires before its TTL has passed since its last answered renewal was sent. A
 * leader whose process stalled first reads the keepalives that piled up. A new leader does not know its
 * predecessor's renewals, so it gives a lease its full TTL, unless the log has a checkpoint with the
 * remaining time. Such a checkpoint exists only for a lease that an earlier new leader gave its full TTL, and
 * that was not renewed since. This is safe because a leader renews a lease with a checkpoint only by an entry
 * that clears the checkpoint, and answers once that is applied; and it never proposes a checkpoint while such
 * an entry is under way.
 *
 * Invariant: a lease of the state without a timer is one that this leadership began with, and whose turn has
 * not come. It gets its timer as soon as somebody asks for it, so no lease that exists is ever reported as
 * gone.
 *
 * Invariant: a lease that nobody renews expires, however often leaders change: each one that leads for
 * `bounds.leaseCheckpointFirstMs` or longer takes at least half of its time in office off the lease. Stalls
 * delay an expiry by at most `bounds.leaseStalledTicksMax` ticks, however many of them follow each other.
 */
export class LeaseTimers {
  #timers = new IdTable<Timer>();
  /** The leases that this leadership began with, until all have a timer. */
  #inherited: Inherited | undefined;
  #expiries = new TimerQueue<ScheduledCheck>();
  #checkpoints = new TimerQueue<ScheduledCheck>();
  #running = false;
  #leaderTerm = 0;
  #lastTickMs = 0;
  /** The times of the latest consecutive ticks that each followed a process stall. */
  #stalledTicksMs: number[] = [];
  #expiryUnderWay = false;
  #checkpointUnderWay = false;
  readonly #renewals = new PendingRenewals();
  readonly #stallMs: number;

  /** Ticks more than `stallMs` apart mean that the process stalled. */
  constructor(stallMs: number) {
    this.#stallMs = stallMs;
  }

  get isRunning(): boolean {
    return this.#running;
  }

  /**
   * The term of the leadership that the clock was started in: the expiries it finds are valid in that term
   * only.
   */
  get term(): number {
    return this.#leaderTerm;
  }

  /** This node now leads in `term` and has applied all of its predecessors' entries. */
  start(leases: StoredLeases, nowMs: number, term: number): void {
    this.#clear();
    this.#running = true;
    this.#leaderTerm = term;
    this.#lastTickMs = nowMs;
    this.#inherited = { leases, rest: leases.all()[Symbol.iterator](), sinceMs: nowMs };
    this.#inherit();
  }

  stop(): void {
    this.#running = false;
    this.#clear();
  }

  #clear(): void {
    this.#timers = new IdTable();
    this.#inherited = undefined;
    this.#stalledTicksMs = [];
    this.#expiries = new TimerQueue();
    this.#checkpoints = new TimerQueue();
    this.#expiryUnderWay = false;
    this.#checkpointUnderWay = false;
  }

  /** Starts the timers of the next inherited leases. Their TTL counts from the start of this leadership. */
  #inherit(): void {
    if (this.#inherited === undefined) return;
    const { rest, sinceMs } = this.#inherited;
    for (let checks = 0; checks < bounds.leasesInheritedMax; checks++) {
      const { done, value } = rest.next();
      if (done) {
        this.#inherited = undefined;
        return;
      }
      // A lease already has a timer if it was accessed or newly granted.
      if (this.#timers.get(value.id) === undefined) this.#takeOver(value, sinceMs);
    }
  }

  /**
   * Returns a lease's timer, starting it first for an inherited lease without one; undefined if the lease
   * does not exist.
   */
  #timerOf(id: LeaseId): Timer | undefined {
    const timer = this.#timers.get(id);
    if (timer !== undefined || this.#inherited === undefined) return timer;
    const lease = this.#inherited.leases.get(id);
    if (lease !== undefined) this.#takeOver(lease, this.#inherited.sinceMs);
    return this.#timers.get(id);
  }

  /**
   * Nobody knows yet whether a client still renews the lease: until one does, its remaining time is
   * checkpointed in the log.
   */
  #takeOver(lease: TimedLease, nowMs: number): void {
    const { ttlMs, remainingMs } = lease;
    const timeMs = remainingMs === 0 ? ttlMs : Math.min(ttlMs, remainingMs);
    this.#add(lease, nowMs, timeMs, Math.min(ttlMs / 2, bounds.leaseCheckpointFirstMs));
  }

  granted(lease: TimedLease, nowMs: number): void {
    if (!this.#running) return;
    // A lease from a backup starts with the time that it had left.
    if (lease.remainingMs > 0) this.#takeOver(lease, nowMs);
    else this.#add(lease, nowMs, lease.ttlMs, Number.POSITIVE_INFINITY);
  }

  #add(lease: TimedLease, sinceMs: number, timeMs: number, checkpointAfterMs: number): void {
    this.ended(lease.id);
    const timer: Timer = {
      lease,
      sinceMs,
      deadlineMs: sinceMs + timeMs,
      checkpointMs: sinceMs + checkpointAfterMs,
      expiry: "none",
      checkpointed: lease.remainingMs > 0,
      resets: 0,
      checks: undefined,
    };
    const expiry: ScheduledCheck = { timer, dueMs: 0, at: -1 };
    const checkpoint: ScheduledCheck = { timer, dueMs: 0, at: -1 };
    timer.checks = [expiry, checkpoint];
    this.#timers.set(lease.id, timer);
    this.#expiries.schedule(expiry, timer.deadlineMs);
    if (checkpointAfterMs < Number.POSITIVE_INFINITY)
      this.#checkpoints.schedule(checkpoint, timer.checkpointMs);
  }

  ended(id: LeaseId): void {
    const timer = this.#timers.get(id);
    if (timer?.checks === undefined) return;
    this.#timers.delete(id);
    const [expiry, checkpoint] = timer.checks;
    this.#expiries.remove(expiry);
    this.#checkpoints.remove(checkpoint);
  }

  /** The leases among these that only a log entry can renew, because the log has a checkpoint of them. */
  checkpointed(ids: readonly LeaseId[]): LeaseId[] {
    return ids.filter((id) => this.#timerOf(id)?.checkpointed === true);
  }

  /**
   * Records renewals received as leader of `term`, possibly before the timers start. They take effect only
   * after leadership is confirmed.
   */
  renewalBegins(ids: readonly LeaseId[], term: number, nowMs: number): void {
    this.#renewals.begin(ids, term, nowMs);
  }

  /** Records that renewals received in `term` were confirmed or failed. */
  renewalEnded(ids: readonly LeaseId[], term: number): void {
    this.#renewals.end(ids, term);
  }

  /** An entry that clears checkpoints is about to be proposed. */
  resetBegins(ids: readonly LeaseId[]): void {
    for (const id of ids) {
      const timer = this.#timerOf(id);
      if (timer !== undefined) timer.resets += 1;
    }
  }

  /** Called when the entry that clears checkpoints was applied, or its outcome is unknown. */
  resetEnded(ids: readonly LeaseId[], term: number, applied: boolean): void {
    if (term !== this.#leaderTerm) return;
    for (const id of ids) {
      const timer = this.#timers.get(id);
      if (timer === undefined || timer.resets === 0) continue;
      timer.resets -= 1;
      if (applied) timer.checkpointed = false;
    }
  }

  /**
   * Whether one of the leases may be about to end: its expiry may take effect, or be lost with this leader.
   */
  undecided(ids: readonly LeaseId[]): boolean {
    return ids.some((id) => (this.#timers.get(id)?.expiry ?? "none") !== "none");
  }

  /** Whether the lease has a timer, and neither an expiry under way nor a checkpoint to clear. */
  isPlainlyAlive(id: LeaseId): boolean {
    const timer = this.#timers.get(id);
    return timer?.expiry === "none" && !timer.checkpointed;
  }

  /**
   * Renews the leases for their full TTL. Returns the TTL of each in milliseconds, 0 for one that is gone;
   * undefined when one of them is undecided, since it can be reported neither as alive nor as gone (the
   * others are renewed all the same). If a lease has a checkpoint, its renewal counts in this leadership
   * only: it must not be answered before the checkpoint is cleared.
   */
  renew(ids: readonly LeaseId[], nowMs: number): number[] | undefined {
    const ttlsMs = ids.map((id) => {
      const timer = this.#timerOf(id);
      if (timer === undefined) return 0;
      const { ttlMs } = timer.lease;
      if (timer.expiry !== "none") return ttlMs;
      timer.sinceMs = nowMs;
      timer.deadlineMs = nowMs + ttlMs;
      // Stop checkpointing a renewed lease. The next leader grants it one full TTL.
      timer.checkpointMs = Number.POSITIVE_INFINITY;
      return ttlMs;
    });
    return this.undecided(ids) ? undefined : ttlsMs;
  }

  /**
   * Milliseconds since the lease was last renewed, as far as this leader knows: at most since it began to
   * lead.
   */
  silentMs(id: LeaseId, nowMs: number): number {
    const timer = this.#timers.get(id);
    return timer === undefined ? 0 : Math.round(nowMs - timer.sinceMs);
  }

  /** Milliseconds the lease still has, 0 when it is gone. */
  remaining(id: LeaseId, nowMs: number): number {
    const timer = this.#timerOf(id);
    return timer === undefined ? 0 : Math.max(1, Math.ceil(timer.deadlineMs - nowMs));
  }

  /**
   * What should be proposed now, within bounds: the rest follows in later ticks, once the expiries and
   * checkpoints returned before are settled. Without `checkpoints` it returns none of these. Renewals under
   * way delay the expiry of a lease by at most `heldMsMax` milliseconds after its deadline, or after the
   * first of them came in if that was later.
   */
  tick(tickMs: number, checkpoints: boolean, heldMsMax: number): DueLeases {
    if (!this.#running) return NOTHING_DUE;
    this.#inherit();
    const nowMs = this.#readUpTo(tickMs);
    if (nowMs === undefined) return NOTHING_DUE;
    const due = new DueBatch();
    if (!this.#expiryUnderWay) this.#collectExpired(nowMs, due, heldMsMax);
    if (checkpoints && !this.#checkpointUnderWay) this.#collectUnrenewed(nowMs, due);
    if (due.expired.length > 0) this.#expiryUnderWay = true;
    if (due.unrenewed.length > 0) this.#checkpointUnderWay = true;
    return due;
  }

  /**
   * The time up to which keepalives count as read at a tick. After a stall they may still be in the sockets.
   * If stalls follow each other, as on a slow disk, the sockets are read between them, so time advances with
   * a delay of a few ticks. Undefined until that many have passed.
   */
  #readUpTo(tickMs: number): number | undefined {
    const stalled = tickMs - this.#lastTickMs > this.#stallMs;
    this.#lastTickMs = tickMs;
    if (!stalled) {
      this.#stalledTicksMs = [];
      return tickMs;
    }
    this.#stalledTicksMs.push(tickMs);
    return this.#stalledTicksMs.length > bounds.leaseStalledTicksMax
      ? this.#stalledTicksMs.shift()
      : undefined;
  }

  #collectExpired(nowMs: number, due: DueBatch, heldMsMax: number): void {
    for (let checks = 0; checks < bounds.leaseChecksMax; checks++) {
      const check = this.#expiries.first;
      if (check === undefined || check.dueMs > nowMs) return;
      const { timer } = check;
      if (timer.deadlineMs > nowMs) {
        this.#expiries.schedule(check, timer.deadlineMs);
        continue;
      }
      if (this.#isHeld(timer, nowMs, heldMsMax) || timer.resets > 0) {
        // A keepalive came in time and waits for leadership to be confirmed, or for its log entry.
        this.#expiries.schedule(check, nowMs + 1);
        continue;
      }
      if (!due.expire(timer.lease)) return;
      if (timer.expiry === "none") timer.expiry = "proposed";
      this.#expiries.remove(check);
    }
  }

  /** Whether a renewal under way keeps the lease from expiring. */
  #isHeld({ lease, deadlineMs }: Timer, nowMs: number, heldMsMax: number): boolean {
    const sinceMs = this.#renewals.since(lease.id, this.#leaderTerm);
    return sinceMs !== undefined && nowMs < Math.max(deadlineMs, sinceMs) + heldMsMax;
  }

  #collectUnrenewed(nowMs: number, due: DueBatch): void {
    for (let checks = 0; checks < bounds.leaseChecksMax; checks++) {
      const check = this.#checkpoints.first;
      if (check === undefined || check.dueMs > nowMs) return;
      const { timer } = check;
      if (timer.checkpointMs === Number.POSITIVE_INFINITY) {
        this.#checkpoints.remove(check);
        continue;
      }
      if (timer.checkpointMs <= nowMs) {
        if (due.unrenewed.length >= bounds.leaseBatchMax) return;
        const remainingMs = Math.ceil(timer.deadlineMs - nowMs);
        if (timer.resets === 0 && timer.expiry === "none" && remainingMs > 0) {
          timer.checkpointed = true;
          due.unrenewed.push({ id: timer.lease.id, remainingMs });
        }
        // Checkpoint again when the time since the last renewal has doubled. This is cheap, and a leader
        // change loses at most half of the elapsed time.
        timer.checkpointMs = 2 * nowMs - timer.sinceMs;
      }
      this.#checkpoints.schedule(check, timer.checkpointMs);
    }
  }

  /**
   * Called when a proposal to expire these leases completes. Leases that still exist become due again. They
   * can be renewed only once no expiry proposal from this term can still be applied, since an acknowledged
   * keepalive must not be followed by an expiry proposed before it. An applied proposal rules out all earlier
   * ones, because a leader's proposals enter the log in order.
   */
  expirySettled(ids: readonly LeaseId[], term: number, settlement: Settlement): void {
    if (term !== this.#leaderTerm) return;
    this.#expiryUnderWay = false;
    for (const id of ids) {
      const timer = this.#timers.get(id);
      if (timer?.checks === undefined || timer.expiry === "none") continue;
      if (settlement === "unknown") timer.expiry = "lost";
      else if (settlement === "applied" || timer.expiry === "proposed") timer.expiry = "none";
      this.#expiries.schedule(timer.checks[0], timer.deadlineMs);
    }
  }

  /** The proposal of checkpoints was applied or refused, or is lost. */
  checkpointSettled(term: number): void {
    if (term === this.#leaderTerm) this.#checkpointUnderWay = false;
  }
}

/** The expiries and checkpoints collected in one tick. */
class DueBatch implements DueLeases {
  readonly expired: LeaseId[] = [];
  readonly unrenewed: { readonly id: LeaseId; readonly remainingMs: number }[] = [];
  #keys = 0;

  /**
   * Adds a lease unless the batch is full. The first always fits, however many keys it has, since they must
   * be deleted together.
   */
  expire({ id, keyCount }: TimedLease): boolean {
    const full =
      this.expired.length >= bounds.leaseBatchMax || this.#keys + keyCount > bounds.leaseBatchKeysMax;
    if (full && this.expired.length > 0) return false;
    this.expired.push(id);
    this.#keys += keyCount;
    return true;
  }
}

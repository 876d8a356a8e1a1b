import type { LogEntry } from "../../../server/src/raft/index.ts";
import type { Checkpoint } from "../../../server/src/state-machine/index.ts";
import type { ClientEvent } from "../observation.ts";
import type { CommandEffect } from "./command-effect.ts";
import type { ElectionSafety } from "./election-safety.ts";
import { earliestEndMs, type LeaseBounds, latestEndMs } from "./lease-ends.ts";
import { LeaseOwners } from "./lease-owners.ts";
import { LogRenewals } from "./lease-renewals.ts";
import { violated } from "./violation.ts";

/**
 * Minimum number of election timeouts for which a proposed renewal entry prevents its lease from expiring.
 * After four election timeouts, the keepalive fails with an unknown outcome, and the lease may expire.
 */
const RENEWAL_HELD_TIMEOUTS_MIN = 2;

/** Maximum delay and granularity of a client's timers, in milliseconds. */
const TIMER_MS_MAX = 5;

/**
 * Maximum milliseconds between a lease's expiry on the client's clock and the client's notification: a few
 * timer callbacks.
 */
const NOTIFY_MS_MAX = 1_000;

interface LeaseRecord {
  readonly id: number;
  readonly ttlMs: number;
  readonly session: boolean;
  readonly grantedIndex: number;
  readonly grantedMs: number;
  /** When the latest successful keepalive was sent. */
  renewedMs: number;
  /**
   * The last checkpoint of the remaining TTL. Leaders of terms after `term` use `remainingMs`; earlier ones
   * use `beforeMs`.
   */
  checkpoint: { readonly term: number; readonly remainingMs: number; readonly beforeMs: number };
  end: { readonly kind: "expired" | "revoked"; readonly trueMs: number } | undefined;
}

type LeaseEvent = Exclude<Extract<ClientEvent, { lease: number }>, { kind: "ttlRenewed" }>;

/**
 * LEASE:
 *
 * - A lease ends only by revocation, or by an expiry proposed by the leader of the entry's own term.
 * - It lasts at least a TTL from its grant, from the sending of its last acknowledged keepalive, and from a
 *   timely renewal entry. It also lasts a TTL, or the remaining time recorded in the log, from that leader's
 *   election.
 * - No keepalive sent after its end succeeds. No earlier keepalive reports it as ended, or as having more
 *   than its TTL.
 * - If only one node fails at a time, and only by hanging, no lease that its client keeps alive expires.
 * - An abandoned lease ends in time, however often the leader changes, and a client whose lease expired is
 *   notified.
 */
export class LeaseTimes {
  readonly #bounds: LeaseBounds;
  readonly #elections: ElectionSafety;
  readonly #records = new Map<number, LeaseRecord>();
  readonly #alive = new Set<number>();
  readonly #owners = new LeaseOwners();
  readonly #renewals = new LogRenewals();
  // The leases ended by the entry being applied.
  #ended: number[] = [];
  #expired = 0;
  #checkpoints = 0;
  #sharedKeepalives = 0;

  constructor(bounds: LeaseBounds, elections: ElectionSafety) {
    this.#bounds = bounds;
    this.#elections = elections;
  }

  /** Number of expired leases. */
  get expired(): number {
    return this.#expired;
  }

  /** Number of logged checkpoints of a lease's remaining TTL. */
  get checkpoints(): number {
    return this.#checkpoints;
  }

  /** Number of leases renewed through a log entry. */
  get renewedInLog(): number {
    return this.#renewals.count;
  }

  /** Number of renewed leases that could have expired before their renewal entry was applied. */
  get renewedOverdue(): number {
    return this.#renewals.overdue;
  }

  /** Number of leases renewed by batched keepalives. */
  get renewedTogether(): number {
    return this.#sharedKeepalives;
  }

  /** Whether a lease exists, as of the last command. */
  alive(id: number): boolean {
    return this.#alive.has(id);
  }

  /** Whether the lease exists and is a session. */
  sessionAlive(id: number): boolean {
    return this.#alive.has(id) && this.#records.get(id)?.session === true;
  }

  /** Processes a checkpoint when a leader proposes it. */
  proposed(checkpoint: Checkpoint, trueMs: number): void {
    this.#renewals.proposed(checkpoint, trueMs);
  }

  /** Processes a command when its entry is first applied on any node. */
  applied({ command, result }: CommandEffect, entry: LogEntry, trueMs: number): void {
    if (result.kind === "error") return;
    const { body } = command;
    switch (body.kind) {
      case "grant":
        if (result.kind === "grant")
          this.#grant(Number(result.lease), result.ttlMs, body.session, entry.index, trueMs);
        return;
      case "revoke":
        if (this.#alive.has(Number(body.lease))) this.#end(Number(body.lease), "revoked", trueMs);
        return;
      case "expire":
        // An expiry proposed in another term must have no effect. `settle` reports any lease that ends
        // anyway.
        if (body.term !== entry.term) return;
        for (const id of body.leases.map(Number)) {
          const record = this.#records.get(id);
          if (record === undefined || record.end !== undefined || record.grantedIndex > body.asOfIndex)
            continue;
          this.#checkDue(record, entry.term, trueMs);
          this.#checkLetGo(record, trueMs);
          this.#end(id, "expired", trueMs);
        }
        return;
      case "checkpoint":
        if (body.term !== entry.term) return;
        for (const { id, remainingMs } of body.leases) {
          const record = this.#records.get(Number(id));
          if (record === undefined || record.end !== undefined || record.grantedIndex > body.asOfIndex)
            continue;
          if (remainingMs === 0 && this.#isAwaited(body, trueMs))
            this.#renewals.applied(Number(id), this.#mayEndMs(record, entry.term), trueMs);
          this.#checkpoint(record, entry.term, remainingMs === 0 ? record.ttlMs : remainingMs);
        }
        return;
      default:
        return;
    }
  }

  /**
   * Checks, after an entry is fully applied, that exactly the leases revoked or expired by its commands have
   * ended.
   */
  settle(entry: LogEntry, leasesEnded: readonly number[]): void {
    const ended = this.#ended;
    this.#ended = [];
    if (ended.length === leasesEnded.length && ended.every((id, at) => id === leasesEnded[at])) return;
    violated("LEASE", `entry ${entry.index} ended leases that it may not, or not those that it must`, {
      index: entry.index,
      term: entry.term,
      expected: ended,
      ended: leasesEnded,
    });
  }

  event(event: LeaseEvent): void {
    const record = this.#records.get(event.lease);
    if (record === undefined) {
      violated("LEASE", `client ${event.client} knows of lease ${event.lease}, which was never granted`, {
        ...event,
      });
    }
    this.#owners.event(event);
    switch (event.kind) {
      case "keepaliveAnswered":
        if (event.leases > 1 && event.ttlMs > 0) this.#sharedKeepalives += 1;
        this.#answered(record, event.sentMs, event.ttlMs, event.trueMs);
        return;
      case "leaseRevoked":
        if (record.end === undefined)
          violated("LEASE", `lease ${record.id} was revoked and lives on`, { ...event });
        return;
      case "leaseLost":
        this.#checkToldInTime(record, event.trueMs);
        return;
      case "leaseGranted":
      case "leaseLetGo":
        return;
    }
  }

  /**
   * Returns when a lease expired, and the time by which its client must have noticed the expiry by its own
   * clock. Returns undefined if the lease has not expired.
   */
  expiry(id: number): { readonly trueMs: number; readonly knownMs: number } | undefined {
    const record = this.#records.get(id);
    if (record?.end?.kind !== "expired") return undefined;
    return { trueMs: record.end.trueMs, knownMs: record.end.trueMs + this.#driftMs(record) + TIMER_MS_MAX };
  }

  /** Records that a client owns a lease or session. */
  owns(client: string, lease: number, trueMs: number): void {
    this.#owners.holds(client, lease, trueMs);
  }

  /** Records that a client resumed from a pause. */
  clientResumed(client: string, trueMs: number): void {
    this.#owners.resumed(client, trueMs);
  }

  /** Records that a client died or closed, and so no longer renews its leases. */
  clientEnded(client: string, trueMs: number): void {
    this.#owners.ended(client, trueMs);
  }

  /** Returns the abandoned leases that still exist in a healed cluster, and checks that none is overdue. */
  ownerless(healedMs: number, trueMs: number): number[] {
    const lingering: number[] = [];
    for (const id of this.#alive) {
      const record = this.#records.get(id);
      const sinceMs = this.#owners.ownerlessSinceMs(id);
      if (record === undefined || sinceMs === undefined) continue;
      lingering.push(id);
      const fromMs = Math.max(sinceMs, healedMs, record.grantedMs);
      const latestMs = latestEndMs(this.#bounds, fromMs, record.ttlMs);
      if (trueMs <= latestMs) continue;
      violated("LEASE", `lease ${id}, which nobody keeps alive, lives on`, {
        ...record,
        sinceMs,
        latestMs,
        trueMs,
      });
    }
    return lingering;
  }

  /**
   * Checks at the end of a run that no lease is overdue, and that every client that lost one was notified, by
   * its own timer or by a server.
   */
  checkEnded(healedMs: number, trueMs: number): void {
    this.ownerless(healedMs, trueMs);
    const { clockDriftMax } = this.#bounds;
    for (const { id, ttlMs, end } of this.#records.values()) {
      const client = this.#owners.unaware(id);
      if (end?.kind !== "expired" || client === undefined) continue;
      // The client notices either a TTL after its last acknowledged keepalive, or from the response to the
      // next one.
      const latestMs = Math.max(end.trueMs, healedMs) + ttlMs * (1 + clockDriftMax) + NOTIFY_MS_MAX;
      if (trueMs <= latestMs) continue;
      violated("LEASE", `lease ${id} of ${client} expired, and its client was never told`, {
        lease: id,
        client,
        end,
        latestMs,
        trueMs,
      });
    }
  }

  /**
   * Whether a renewal entry was proposed so recently that the leader must still be waiting for it to commit.
   * The leader's timeout also runs while the entry is on no disk yet, which can take seconds on slow nodes.
   */
  #isAwaited(renewal: Checkpoint, trueMs: number): boolean {
    const waitsMs = RENEWAL_HELD_TIMEOUTS_MIN * this.#bounds.electionTimeoutMs;
    return trueMs - this.#renewals.proposedMs(renewal) < waitsMs;
  }

  #grant(id: number, ttlMs: number, session: boolean, grantedIndex: number, trueMs: number): void {
    const checkpoint = { term: 0, remainingMs: ttlMs, beforeMs: ttlMs };
    const record = {
      id,
      ttlMs,
      session,
      grantedIndex,
      grantedMs: trueMs,
      renewedMs: 0,
      checkpoint,
      end: undefined,
    };
    this.#records.set(id, record);
    this.#alive.add(id);
  }

  #end(id: number, kind: "expired" | "revoked", trueMs: number): void {
    const record = this.#records.get(id);
    if (record !== undefined) record.end = { kind, trueMs };
    this.#alive.delete(id);
    this.#ended.push(id);
    if (kind === "expired") this.#expired += 1;
  }

  #checkpoint(record: LeaseRecord, term: number, remainingMs: number): void {
    const before = record.checkpoint;
    const beforeMs = before.term < term ? before.remainingMs : before.beforeMs;
    record.checkpoint = { term, remainingMs, beforeMs };
    if (remainingMs < record.ttlMs) this.#checkpoints += 1;
  }

  #checkDue(record: LeaseRecord, term: number, trueMs: number): void {
    const mayEndMs = this.#mayEndMs(record, term);
    if (trueMs >= mayEndMs) return;
    const fromMs = Math.max(record.grantedMs, record.renewedMs);
    violated("LEASE", `lease ${record.id} expired after ${trueMs - fromMs} of ${record.ttlMs} ms`, {
      ...record,
      term,
      leaderSinceMs: this.#elections.leaderOf(term)?.sinceMs ?? 0,
      renewedInLogMs: this.#renewals.lastMs(record.id),
      mayEndMs,
      trueMs,
    });
  }

  #checkLetGo({ id, ttlMs, renewedMs, grantedMs }: LeaseRecord, trueMs: number): void {
    const client = this.#owners.keeper(id);
    if (!this.#bounds.leasesKept || client === undefined) return;
    violated("LEASE", `lease ${id} expired, which ${client} kept alive and could reach a majority for`, {
      lease: id,
      ttlMs,
      grantedMs,
      renewedMs,
      trueMs,
    });
  }

  /**
   * Returns the earliest simulation time at which a term's leader may expire the lease, given the known
   * renewals.
   */
  #mayEndMs({ id, ttlMs, grantedMs, renewedMs, checkpoint }: LeaseRecord, term: number): number {
    const leaderSinceMs = this.#elections.leaderOf(term)?.sinceMs ?? 0;
    const givenMs = checkpoint.term < term ? checkpoint.remainingMs : checkpoint.beforeMs;
    const fromMs = Math.max(grantedMs, renewedMs, this.#renewals.lastMs(id));
    return Math.max(
      earliestEndMs(this.#bounds, fromMs, ttlMs),
      earliestEndMs(this.#bounds, leaderSinceMs, givenMs),
    );
  }

  /**
   * Checks that a client that was not paused detected the possible expiry of its lease in time, using its own
   * clock. Allows for clock drift.
   */
  #checkToldInTime(record: LeaseRecord, trueMs: number): void {
    const { id, ttlMs, end } = record;
    if (end?.kind !== "expired") return;
    const latestMs =
      Math.max(end.trueMs + this.#driftMs(record), this.#owners.attentiveSinceMs(id)) + TIMER_MS_MAX;
    if (trueMs <= latestMs) return;
    violated("LEASE", `lease ${id} expired, and its client was told ${trueMs - end.trueMs} ms later`, {
      lease: id,
      ttlMs,
      end,
      latestMs,
      trueMs,
    });
  }

  /** Returns the maximum drift between a client's clock and the leader's over one TTL. */
  #driftMs({ ttlMs }: LeaseRecord): number {
    const { clockDriftMax } = this.#bounds;
    return ttlMs / (1 - clockDriftMax) - ttlMs / (1 + clockDriftMax);
  }

  #answered(record: LeaseRecord, sentMs: number, ttlMs: number, trueMs: number): void {
    if (ttlMs > record.ttlMs) {
      violated(
        "LEASE",
        `a keepalive of lease ${record.id} was answered with ${ttlMs} of ${record.ttlMs} ms`,
        {
          ...record,
          sentMs,
          ttlMs,
        },
      );
    }
    if (ttlMs > 0) return this.#renewed(record, sentMs);
    // Reporting the lease as ended is wrong until the expiry is applied, because the leader may fail to
    // commit it.
    if (record.end !== undefined) return;
    violated("LEASE", `a keepalive of lease ${record.id} was answered as if it were over, and it is not`, {
      ...record,
      sentMs,
      trueMs,
    });
  }

  #renewed(record: LeaseRecord, sentMs: number): void {
    const { end } = record;
    if (end !== undefined && sentMs > end.trueMs) {
      violated(
        "LEASE",
        `a keepalive of lease ${record.id} was answered well after the lease had ${end.kind}`,
        {
          ...record,
          sentMs,
        },
      );
    }
    if (end?.kind === "expired" && end.trueMs < earliestEndMs(this.#bounds, sentMs, record.ttlMs)) {
      violated("LEASE", `lease ${record.id} expired ${end.trueMs - sentMs} ms after an answered keepalive`, {
        ...record,
        sentMs,
      });
    }
    record.renewedMs = Math.max(record.renewedMs, sentMs);
  }
}

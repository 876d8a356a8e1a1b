import type { Raft } from "../../raft/index.ts";

/** Election timeouts for which a node that has lost its leader still counts as part of a working majority. */
const LEADERLESS_TIMEOUTS = 5;
/** Milliseconds for which a peer's rejection counts. A rejected link dials again every second. */
const REJECTION_KEPT_MS = 5_000;

/** The dependencies of `Rejections`. */
export interface RejectionsParts {
  readonly raft: Pick<Raft, "hasLeaderContact" | "configuration">;
  /** See `LeaderTracker.sinceContactMs`. */
  readonly sinceContactMs: (nowMs: number) => number;
  readonly electionTimeoutMs: number;
}

/**
 * Decides whether to act on a peer's report that this member was removed, or runs on a stale directory. The
 * node then stops permanently, but the peer may itself be a stale node, or belong to a copy of the cluster.
 *
 * Invariant: a member of a working majority stops only if so many voters reject it that the others are no
 * quorum. Any other node stops at the first rejection, before it can vote with a log that lacks entries.
 */
export class Rejections {
  readonly #parts: RejectionsParts;
  /** When each peer last rejected this node. */
  readonly #atMs = new Map<number, number>();

  constructor(parts: RejectionsParts) {
    this.#parts = parts;
  }

  /** Records a permanent rejection by a peer, and returns whether this node must stop. */
  isDecisive(peer: number, nowMs: number): boolean {
    for (const [id, atMs] of this.#atMs) if (nowMs - atMs > REJECTION_KEPT_MS) this.#atMs.delete(id);
    this.#atMs.set(peer, nowMs);
    const voters = this.#parts.raft.configuration.members.filter(({ role }) => role === "voter");
    const others = voters.filter(({ id }) => !this.#atMs.has(id));
    return 2 * others.length <= voters.length || !this.#isWorking(nowMs);
  }

  #isWorking(nowMs: number): boolean {
    const { raft, sinceContactMs, electionTimeoutMs } = this.#parts;
    const withoutMs = sinceContactMs(nowMs);
    return raft.hasLeaderContact || (withoutMs > 0 && withoutMs < LEADERLESS_TIMEOUTS * electionTimeoutMs);
  }
}

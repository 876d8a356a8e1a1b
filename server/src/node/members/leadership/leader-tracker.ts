import type { Logger } from "pino";
import type { ElectionCause, Raft } from "../../../raft/index.ts";
import { filesLost } from "../../failure.ts";
import type { Part } from "../../part.ts";
import type { MemberList } from "../member-list.ts";

/** Dependencies of {@link LeaderTracker}. */
export interface LeaderTrackerParts {
  /** This node's member ID. */
  readonly self: number;
  readonly raft: Raft;
  readonly memberList: Pick<MemberList, "nameOf" | "clientEndpointOf" | "clientEndpoints">;
  /** Whether this node has lost its log or its state file. */
  readonly files: { readonly isLost: boolean };
  readonly logger: Logger;
}

/** A change of leader, as this node saw it. */
export interface LeaderChange {
  /** Wall-clock time, in milliseconds since 1970. */
  readonly timeMs: number;
  readonly term: number;
  /** Name of the leader; "" for none. */
  readonly leader: string;
  /** Why the previous leadership ended. */
  readonly cause: ElectionCause;
  /** The cause as a human-readable sentence. */
  readonly reason: string;
}

/** Number of leader changes to remember, chosen to fit on a screen. */
const RECENT_CHANGES_MAX = 8;

const DISK_STALLED =
  "a write to this node's disk has stalled: rejecting writes and linearizable reads. See `quorate runbook slow-disk`";

const reasons: Readonly<Record<ElectionCause, string>> = {
  start: "this node has just started, and did not know a leader",
  silence: "this node received nothing from the leader for an election timeout",
  disconnection: "the leader closed its connections",
  transfer: "leadership was handed over",
  isolation: "this node was the leader, and lost contact with a majority for an election timeout",
  stall: "this node was the leader, and its log entries did not reach a majority",
  rival: "another node lost contact with the leader and was elected",
};

/**
 * Tracks the leader and the members' client endpoints, from Raft and the members' records, and notifies
 * listeners of changes.
 */
export class LeaderTracker implements Part {
  readonly #parts: LeaderTrackerParts;
  readonly #listeners = new Set<() => void>();
  #seenTerm = 0;
  #seenLeader = 0;
  #seenDetached = false;
  /** The last known leader, and the number of leader changes. */
  #lastLeader = 0;
  #leaderChanges = 0;
  #seenEndpoint = "";
  #members: readonly string[] = [];
  #seenMembers = this.#members;
  #recentChanges: readonly LeaderChange[] = [];
  /** When this node last had a leader that received its messages, in monotonic milliseconds; 0 for never. */
  #ledAtMs = 0;
  /** When this node learned of its first leader, in monotonic milliseconds; 0 for never. */
  #firstLeaderAtMs = 0;

  constructor(parts: LeaderTrackerParts) {
    this.#parts = parts;
  }

  /** The number of leader changes that this node has observed. A re-election does not count. */
  get changes(): number {
    return this.#leaderChanges;
  }

  /** Client endpoint of the leader; "" when unknown. */
  get endpoint(): string {
    return this.#parts.memberList.clientEndpointOf(this.#parts.raft.leader);
  }

  /** Client endpoints of the members; the same object until they change. */
  get memberEndpoints(): readonly string[] {
    return this.#members;
  }

  /** Refreshes the members' endpoints. They rarely change, so polling is enough. */
  tick(): void {
    const endpoints = this.#parts.memberList.clientEndpoints();
    if (endpoints.join() !== this.#members.join()) this.#members = endpoints;
  }

  /**
   * Registers a listener for changes of the leader, term or endpoints. Returns a function that removes it.
   */
  onChange(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /**
   * Checks Raft for changes. Calls `changed` when the leader or term changed, or this node detached from or
   * reattached to the leader. Calls the listeners in the same cases, and when an endpoint changed.
   */
  checkChanges(changed: () => void): void {
    const { term, leader, isDetached } = this.#parts.raft;
    const { endpoint } = this;
    const isNewLeadership = term !== this.#seenTerm || leader !== this.#seenLeader;
    const another = isNewLeadership || isDetached !== this.#seenDetached;
    if (!another && endpoint === this.#seenEndpoint && this.#members === this.#seenMembers) return;
    if (leader !== 0 && leader !== this.#lastLeader) {
      if (this.#lastLeader === 0) this.#firstLeaderAtMs = performance.now();
      this.#lastLeader = leader;
      this.#leaderChanges += 1;
    }
    this.#seenTerm = term;
    this.#seenLeader = leader;
    this.#seenDetached = isDetached;
    this.#seenEndpoint = endpoint;
    this.#seenMembers = this.#members;
    if (another) {
      this.#log(isNewLeadership);
      changed();
    }
    for (const listener of this.#listeners) listener();
  }

  #log(isNewLeadership: boolean): void {
    const { term, leader, isContactLost, isStalled, isDiskStalled, electionCause } = this.#parts.raft;
    const name = this.#parts.memberList.nameOf(leader);
    const reason = reasons[electionCause];
    const facts = { term, leader: name, self: leader === this.#parts.self };
    // Check the disk first: a node that cannot sync a new term does not respond, so it also loses contact
    // with the leader.
    if (isDiskStalled)
      this.#parts.logger.warn(facts, this.#parts.files.isLost ? filesLost.message : DISK_STALLED);
    else if (isContactLost) this.#parts.logger.warn(facts, "this node's messages do not reach the leader");
    else if (isStalled) this.#parts.logger.warn(facts, "the leader's log entries do not reach this node");
    else if (isNewLeadership) this.#parts.logger.info({ ...facts, reason }, "leadership changed");
    else this.#parts.logger.info(facts, "this node follows the leader again");
    const entry = {
      timeMs: Date.now(),
      term,
      leader: leader === 0 ? "" : name,
      cause: electionCause,
      reason,
    };
    if (this.#recentChanges[0]?.term === term && this.#recentChanges[0]?.leader === entry.leader) return;
    this.#recentChanges = [entry, ...this.#recentChanges].slice(0, RECENT_CHANGES_MAX);
  }

  /** The latest changes, the newest first. */
  get recent(): readonly LeaderChange[] {
    return this.#recentChanges;
  }

  /**
   * Milliseconds since this node last had two-way contact with a leader; 0 if it has contact now or never had
   * any. A new leader counts only once it confirms that it receives this node's messages. Otherwise every
   * election would reset the time, even for a node that cannot send.
   */
  sinceContactMs(nowMs: number): number {
    if (this.#parts.raft.hasLeaderContact) this.#ledAtMs = nowMs;
    return this.#ledAtMs === 0 ? 0 : nowMs - this.#ledAtMs;
  }

  /**
   * Like `sinceContactMs`, but a node that never had contact counts from when it learned of its first leader:
   * it accepts watches from then on, and may lose that leader before it has confirmed the contact.
   */
  leaderlessMs(nowMs: number): number {
    const sinceContactMs = this.sinceContactMs(nowMs);
    return this.#ledAtMs === 0 && this.#firstLeaderAtMs !== 0
      ? nowMs - this.#firstLeaderAtMs
      : sinceContactMs;
  }
}

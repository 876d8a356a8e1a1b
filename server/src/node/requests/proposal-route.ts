import type { PeerMessage, Propose } from "#proto";
import { batchIdOf, stamped } from "../../codec/command-codec.ts";
import type { Proposal, Raft } from "../../raft/index.ts";
import { reportedTimeMs } from "../advanced-time.ts";
import { type Failure, filesLost, handingOver, leaderOverloaded, noQuorum } from "../failure.ts";
import type { PeerOutbox } from "../peer-outbox.ts";
import { type TracedEntries, tracesOf } from "../traces/traced-entries.ts";
import { HeldProposals } from "./held-proposals.ts";
import type { Proposals } from "./proposals.ts";

/**
 * Milliseconds for which proposals wait for the new leader during a transfer: many times a transfer's
 * duration, but short enough for callers with short timeouts.
 */
const HAND_OVER_MS = 250;

type RejectionReason = Extract<Proposal, { accepted: false }>["reason"];

/** The dependencies of `ProposalRoute`. */
export interface ProposalRouteParts {
  /** This node's member ID. */
  readonly self: number;
  readonly raft: Raft;
  readonly proposals: Proposals;
  /** Whether this node has lost its log or its state file. */
  readonly files: { readonly isLost: boolean };
  readonly outbox: Pick<PeerOutbox, "queue">;
  /** Undefined when tracing is off. */
  readonly tracing?: TracedEntries | undefined;
}

/**
 * Proposes batches directly if this node is leader. Otherwise forwards them to the leader, which may reject
 * them.
 */
export class ProposalRoute {
  readonly #held: HeldProposals;
  readonly #parts: ProposalRouteParts;
  /**
   * When this node's outgoing leadership transfer was first observed. Cleared once a leader is known again.
   */
  #handingOverSinceMs: number | undefined;
  /** The last term in which this node led, and when it first noticed that. */
  #led = { term: 0, sinceMs: 0 };

  constructor(parts: ProposalRouteParts) {
    this.#parts = parts;
    this.#held = new HeldProposals(parts.raft);
  }

  /** Proposes the mutations that were collected in this turn. */
  propose(nowMs: number): void {
    const { raft, proposals } = this.#parts;
    this.#noteTerm();
    if (this.#isHandingOver(nowMs) || !proposals.hasCollected) return;
    const batches = proposals.takeBatches(nowMs);
    // Treat a leader that does not receive this node's messages as absent.
    const leader = raft.isLed ? raft.leader : 0;
    if (this.#parts.files.isLost) {
      for (const { id } of batches) proposals.fail(id, filesLost);
    } else if (leader === this.#parts.self) {
      for (const { id, bytes, hasLeaseCommands, traces } of batches) {
        const proposal = raft.propose(this.#stamped(bytes), hasLeaseCommands);
        if (!proposal.accepted) proposals.fail(id, failureOf(proposal.reason));
        else if (traces !== undefined) {
          const commits = traces.map((trace) => trace.step("commit"));
          this.#parts.tracing?.appended(proposal.index, commits);
        }
      }
    } else if (leader === 0) {
      for (const { id } of batches) proposals.fail(id, noQuorum);
    } else {
      // A message for each batch: together they could be too large to be sent.
      for (const { bytes, traces } of batches) {
        const proposed = traces?.map((trace) => trace.step("propose"));
        const beside = proposed === undefined ? {} : { traces: tracesOf(proposed) };
        this.#parts.outbox.queue(leader, { case: "propose", value: { batches: [bytes], ...beside } });
      }
    }
  }

  /** Adds `ms` to the time for which this node has led, and thereby to the cluster's elapsed time. */
  advance(ms: number): void {
    this.#noteTerm();
    this.#led.sinceMs -= ms;
  }

  #noteTerm(): void {
    const { isLeader, term } = this.#parts.raft;
    if (isLeader && term !== this.#led.term) this.#led = { term, sinceMs: performance.now() };
  }

  /** Adds this leader's time to a batch. */
  #stamped(batch: Uint8Array): Uint8Array {
    this.#noteTerm();
    const ledMs = Math.floor(performance.now() - this.#led.sinceMs);
    // 0 means that a batch has no stamp.
    return stamped(batch, { timeMs: Math.max(1, reportedTimeMs()), ledMs });
  }

  /**
   * Whether this node is transferring leadership, or has done so and does not know the new leader yet.
   * Returns false after a timeout.
   */
  #isHandingOver(nowMs: number): boolean {
    const { raft } = this.#parts;
    const wasHandingOver = this.#handingOverSinceMs !== undefined;
    if (!raft.isTransferring && (raft.leader !== 0 || !wasHandingOver)) {
      this.#handingOverSinceMs = undefined;
      return false;
    }
    this.#handingOverSinceMs ??= nowMs;
    return nowMs - this.#handingOverSinceMs < HAND_OVER_MS;
  }

  /** Proposes forwarded batches that waited for this node's backlog. Returns whether there were any. */
  resume(): boolean {
    return this.#held.release();
  }

  /** Handles batches forwarded by a node that considers this one the leader. */
  proposed(from: number, message: Pick<Propose, "batches" | "traces">): void {
    const bytes = message.batches.reduce((sum, { length }) => sum + length, 0);
    this.#held.add(bytes, () => this.#proposeFor(from, message));
  }

  #proposeFor(from: number, { batches, traces }: Pick<Propose, "batches" | "traces">): void {
    for (const [at, bytes] of batches.entries()) {
      const proposal: Proposal = this.#parts.files.isLost
        ? { accepted: false, reason: "notLeader" }
        : this.#parts.raft.propose(this.#stamped(bytes));
      if (proposal.accepted) {
        if (traces !== undefined && at === 0) this.#parts.tracing?.appendedFor(proposal.index, traces);
        continue;
      }
      // Batches are appended without decoding. A rejected batch is decoded only to get its ID.
      const batchIds = [batchIdOf(bytes)];
      const overloaded = proposal.reason === "overloaded";
      const transferring = proposal.reason === "transferring";
      this.#parts.outbox.queue(from, {
        case: "proposeRejected",
        value: { batchIds, overloaded, transferring },
      });
    }
  }

  /** Handles the leader's rejection of forwarded batches, which are known not to have been applied. */
  rejected({ value }: Extract<PeerMessage["message"], { case: "proposeRejected" }>): void {
    const reason = value.overloaded ? "overloaded" : value.transferring ? "transferring" : "notLeader";
    for (const id of value.batchIds) this.#parts.proposals.fail(Number(id), failureOf(reason));
  }
}

function failureOf(reason: RejectionReason): Failure {
  switch (reason) {
    case "notLeader":
      return noQuorum;
    case "overloaded":
      return leaderOverloaded;
    case "transferring":
      return handingOver;
  }
}

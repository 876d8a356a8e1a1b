import { nodeBounds } from "../bounds.ts";
import type { Part, StatePosition } from "../part.ts";
import { StateDivergence } from "../state-divergence.ts";
import { StateHashes } from "./state-hashes.ts";

/** The messages by which nodes compare their states. */
export type AgreementMessage =
  | { readonly case: "stateSample" | "stateAnswer"; readonly value: HashAt }
  | { readonly case: "stateVerdict"; readonly value: HashAt & { readonly majority: boolean } };

type HashAt = { readonly index: bigint; readonly hash: string };

/** The dependencies of `StateAgreement`. */
export interface AgreementParts {
  readonly self: number;
  /** Returns the current leader's ID, which may be this node's, or 0 if there is none. */
  readonly leader: () => number;
  /** Returns the voters in the latest configuration. */
  readonly voters: () => readonly number[];
  /** The other members that understand these messages. */
  readonly others: () => readonly number[];
  readonly send: (to: number, message: AgreementMessage) => void;
  /** Milliseconds between two comparisons. */
  readonly intervalMs: number;
  /**
   * Milliseconds after which a follower whose hash differs from the leader's is stopped, if no hash has a
   * majority.
   */
  readonly timeoutMs: number;
}

/** The members' state hashes at one index, as collected by the leader. */
interface Round {
  readonly index: number;
  readonly hashes: Map<number, string>;
}

/**
 * Continuously compares the states of all nodes. The leader sends its state hash at some index, each other
 * node responds with its own hash once it has applied that index, and the leader tallies the results. A
 * process's hash at an index never changes, so a member that has agreed is asked again only for another
 * index, or after it has opened a new stream.
 *
 * Invariant: nodes that applied the same index have the same state. On a mismatch, every node that may be
 * wrong stops. If a majority of voters agrees on a hash, all nodes with a different hash stop, even the
 * leader. Otherwise the nodes that differ from the leader stop, so that the remaining nodes can serve only a
 * state that they agree on.
 */
export class StateAgreement implements Part {
  readonly #parts: AgreementParts;
  readonly #own = new StateHashes(nodeBounds.stateHashesKept);
  // Hash requests for indexes that this node has not applied yet. Maps each index to the requesting member.
  readonly #awaited = new Map<number, number>();
  // The leader's newest rounds, by index.
  readonly #rounds = new Map<number, Round>();
  /** A round whose hashes differ and have no majority yet, and when the mismatch was detected. */
  #dispute: { readonly round: Round; readonly sinceMs: number } | undefined;
  #nextMs = 0;

  constructor(parts: AgreementParts) {
    this.#parts = parts;
  }

  /** Records this node's state hash at an index that it has applied or started from. */
  applied({ index, hash }: Pick<StatePosition, "index" | "hash">): void {
    this.#own.record(index, hash);
    if (this.#awaited.size === 0) return;
    for (const [awaited, from] of this.#awaited) {
      if (awaited > index) continue;
      this.#awaited.delete(awaited);
      this.#sendHash(from, awaited);
    }
  }

  installed(state: Pick<StatePosition, "index" | "hash">): void {
    this.applied(state);
  }

  /** @throws StateDivergence when this node leads and must stop. */
  tick(nowMs: number): void {
    if (this.#parts.leader() !== this.#parts.self) {
      this.#rounds.clear();
      this.#dispute = undefined;
      return;
    }
    this.#settleDispute(nowMs);
    if (nowMs < this.#nextMs) return;
    this.#nextMs = nowMs + this.#parts.intervalMs;
    this.#sample();
  }

  /** @throws StateDivergence when this node must stop. */
  receive(from: number, message: AgreementMessage, nowMs: number): void {
    const [index, { hash }] = [Number(message.value.index), message.value];
    switch (message.case) {
      case "stateSample":
        return this.#sampled(from, index);
      case "stateAnswer":
        return this.#receiveHash(from, index, hash, nowMs);
      case "stateVerdict":
        return this.#judged(from, index, hash, message.value.majority);
    }
  }

  /** Called when a member opens a stream. It may have restarted with another state at the same index. */
  greeted(member: number): void {
    this.#rounds.get(this.#own.newestIndex)?.hashes.delete(member);
  }

  #sample(): void {
    const index = this.#own.newestIndex;
    const hash = this.#own.at(index);
    if (hash === undefined) return;
    if (!this.#rounds.has(index)) {
      this.#rounds.set(index, { index, hashes: new Map([[this.#parts.self, hash]]) });
      for (const oldest of this.#rounds.keys()) {
        if (this.#rounds.size <= nodeBounds.stateSamplesKept) break;
        this.#rounds.delete(oldest);
      }
    }
    for (const to of this.#parts.others()) {
      if (this.#rounds.get(index)?.hashes.get(to) !== hash)
        this.#parts.send(to, { case: "stateSample", value: { index: BigInt(index), hash } });
    }
  }

  #sampled(from: number, index: number): void {
    if (index <= this.#own.newestIndex) {
      this.#sendHash(from, index);
      return;
    }
    this.#awaited.set(index, from);
    for (const oldest of this.#awaited.keys()) {
      if (this.#awaited.size <= nodeBounds.stateSamplesKept) break;
      this.#awaited.delete(oldest);
    }
  }

  #sendHash(to: number, index: number): void {
    const hash = this.#own.at(index);
    // The hash is missing if a snapshot skipped this index or the request came too late. In that case, wait
    // for the next round.
    if (hash !== undefined)
      this.#parts.send(to, { case: "stateAnswer", value: { index: BigInt(index), hash } });
  }

  #receiveHash(from: number, index: number, hash: string, nowMs: number): void {
    const round = this.#rounds.get(index);
    if (round === undefined || this.#parts.leader() !== this.#parts.self) return;
    round.hashes.set(from, hash);
    const own = round.hashes.get(this.#parts.self);
    if ([...round.hashes.values()].every((each) => each === own)) return;
    if (!this.#decide(round)) this.#dispute ??= { round, sinceMs: nowMs };
  }

  /**
   * Stops every node whose hash differs from that of a majority of the voters. Returns whether there is a
   * majority.
   */
  #decide(round: Round): boolean {
    const right = majorityOf(round, this.#parts.voters());
    if (right === undefined) return false;
    this.#accuse(round, right, true);
    const own = round.hashes.get(this.#parts.self);
    if (own !== undefined && own !== right) throw new StateDivergence(round.index, own, right, true);
    return true;
  }

  #settleDispute(nowMs: number): void {
    if (this.#dispute === undefined) return;
    const { round, sinceMs } = this.#dispute;
    const own = round.hashes.get(this.#parts.self);
    if (this.#decide(round)) this.#dispute = undefined;
    else if (nowMs - sinceMs >= this.#parts.timeoutMs && own !== undefined) {
      this.#dispute = undefined;
      this.#accuse(round, own, false);
    }
  }

  #accuse({ index, hashes }: Round, right: string, majority: boolean): void {
    const value = { index: BigInt(index), hash: right, majority };
    for (const [member, hash] of hashes) {
      if (hash === right || member === this.#parts.self) continue;
      this.#parts.send(member, { case: "stateVerdict", value });
    }
  }

  #judged(from: number, index: number, hash: string, majority: boolean): void {
    if (from !== this.#parts.leader()) return;
    const own = this.#own.at(index);
    if (own !== undefined && own !== hash) throw new StateDivergence(index, own, hash, majority);
  }
}

/** Returns the hash shared by a majority of the voters, or undefined if there is none. */
function majorityOf({ hashes }: Round, voters: readonly number[]): string | undefined {
  const counts = new Map<string, number>();
  for (const voter of voters) {
    const hash = hashes.get(voter);
    if (hash === undefined) continue;
    const count = (counts.get(hash) ?? 0) + 1;
    if (count > voters.length / 2) return hash;
    counts.set(hash, count);
  }
  return undefined;
}

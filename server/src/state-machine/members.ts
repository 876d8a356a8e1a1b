import type { SetMember } from "./command.ts";
import { Digest, MEMBER_TAG, type StateHash } from "./hash.ts";

/** The records published by the members, by member ID. */
export class MemberTable {
  readonly #members = new Map<number, SetMember>();
  readonly #hash: StateHash;
  readonly #digest = new Digest();
  #changed = false;
  #clusterLevel = 0;

  constructor(hash: StateHash) {
    this.#hash = hash;
  }

  get(memberId: number): SetMember | undefined {
    return this.#members.get(memberId);
  }

  /**
   * The highest cluster feature level that any member has recorded; 0 before level 14, the first to be
   * recorded. A server that does not support the level stops at that record, so later entries can safely use
   * newer rules.
   *
   * Invariant: the level never decreases. Records of removed members are kept, and a replacement record
   * inherits the level.
   */
  get clusterLevel(): number {
    return this.#clusterLevel;
  }

  /** Sets or replaces a member's record. */
  set(record: SetMember): void {
    const before = this.#members.get(record.memberId);
    const clusterLevel = Math.max(before?.clusterLevel ?? 0, record.clusterLevel ?? 0);
    const member = clusterLevel === 0 ? record : { ...record, clusterLevel };
    this.#clusterLevel = Math.max(this.#clusterLevel, clusterLevel);
    if (before !== undefined) {
      this.#feed(before);
      this.#hash.remove(this.#digest.a, this.#digest.b);
    }
    this.#members.set(member.memberId, member);
    this.#feed(member);
    this.#hash.add(this.#digest.a, this.#digest.b);
    this.#changed = true;
  }

  /** All member records, in id order. */
  all(): SetMember[] {
    return [...this.#members.values()].sort((left, right) => left.memberId - right.memberId);
  }

  /** All member records, if any changed since the last call. */
  takeChanged(): SetMember[] | undefined {
    if (!this.#changed) return undefined;
    this.#changed = false;
    return this.all();
  }

  /** Restores the members of a saved state. */
  restore(members: Iterable<SetMember>): void {
    for (const member of members) this.set(member);
    this.#changed = false;
  }

  #feed(member: SetMember): void {
    const digest = this.#digest;
    digest.start(MEMBER_TAG);
    digest.number(member.memberId);
    digest.text(member.name);
    digest.text(member.peerAddress);
    digest.text(member.clientEndpoint);
    digest.number(member.format);
    digest.text(member.incarnation);
    if (member.placement !== undefined) {
      digest.text(member.placement.zone);
      digest.number(member.placement.leaderPriority);
      digest.number(member.placement.seeksVote ? 1 : 0);
    }
    if (member.clusterLevel !== undefined) digest.number(member.clusterLevel);
    digest.finish();
  }
}

import { hostOf } from "@quorate/proto";
import { LEADER_PRIORITY_USUAL } from "../../options/server-options.js";
import {
  type Configuration,
  type ConfigurationAt,
  decodeConfiguration,
  idText,
  type Member,
} from "../../raft/index.js";
import type { SetMember, StateMachine } from "../../state-machine/index.js";
import type { Identity } from "../../storage/identity/identity-file.js";
import type { KnownPeers } from "../../storage/identity/known-peers.js";
import type { PeerAddress } from "../../transport/peers.js";
import {
  isAcceptedStart,
  parseLineage,
  type StartLineage,
  startText,
} from "../../transport/start-lineage.js";
import type { StateKeeper } from "../state/state-keeper.js";
import { formatInUse } from "./format-in-use.js";

/**
 * Process starts of unknown peers are persisted while fewer than this many starts are on disk. Beyond that,
 * up to this many are kept in memory. A cluster never adds this many members at once.
 */
const UNKNOWN_PEERS_MAX = 64;

/** A member and the record that it published; undefined until it first joined. */
export interface KnownMember extends Member {
  readonly record: SetMember | undefined;
}

/** What the member list needs. */
export interface MemberListParts {
  readonly identity: Identity;
  readonly state: Pick<StateKeeper, "machine">;
  /** Peer addresses by name from this node's options, which override those in the configuration. */
  readonly addressBook: ReadonlyMap<string, string>;
  readonly knownPeers: KnownPeers;
}

/** The members of the cluster as of this node's applied index, and what it knows about them. */
export class MemberList {
  readonly #self: number;
  readonly #machine: () => StateMachine;
  /** The cluster's first configuration; without members when this node was not one of them. */
  readonly #founding: Configuration;
  readonly #addressBook: ReadonlyMap<string, string>;
  readonly #notes: KnownPeers;
  /** The latest process starts of peers that are not members as of the applied index, least recent first. */
  readonly #unknownPeers = new Map<number, StartLineage>();
  #decodedFrom: Uint8Array | undefined;
  #decoded: ConfigurationAt;

  constructor({ identity, state, addressBook, knownPeers }: MemberListParts) {
    this.#self = identity.memberId;
    this.#machine = () => state.machine;
    this.#founding = { members: identity.founders.map((founder) => ({ ...founder, role: "voter" })) };
    this.#addressBook = addressBook;
    this.#notes = knownPeers;
    this.#decoded = { index: 0, configuration: this.#founding };
  }

  /** The configuration as of the applied index: committed, so it is never rolled back. */
  get applied(): ConfigurationAt {
    const { configuration, configurationIndex } = this.#machine();
    if (configuration !== this.#decodedFrom) {
      this.#decodedFrom = configuration;
      this.#decoded =
        configurationIndex === 0
          ? { index: 0, configuration: this.#founding }
          : { index: configurationIndex, configuration: decodeConfiguration(configuration) };
    }
    return this.#decoded;
  }

  /** Whether this node belongs to the cluster, as of the applied index. */
  get includesSelf(): boolean {
    return this.find(this.#self) !== undefined;
  }

  /** The members as of the applied index, in name order. */
  members(): KnownMember[] {
    return this.applied.configuration.members
      .map((member) => ({ ...member, record: this.#machine().member(member.id) }))
      .sort((a, b) => (a.name < b.name ? -1 : 1));
  }

  /**
   * Returns a member that could have announced support for this format but has not; undefined if there is
   * none.
   *
   * An initial member without a record is ignored if it never registered its incarnation here, because then
   * it has not participated. A node that joined later cannot know that, and waits for it. Also ignored are
   * the unreachable member `unreachableId`, learners that have not announced a format, and learners too old
   * for the state. A voter that joined was promoted because it had the log, so it will announce its format
   * eventually.
   */
  lacking(format: number, unreachableId?: number): Member | undefined {
    const { members } = this.applied.configuration;
    const inUse = formatInUse(this.#machine(), members);
    return members.find(({ id, role }) => {
      const told = this.#machine().member(id)?.format;
      if (told === undefined) {
        return id === this.#self || (id !== unreachableId && role === "voter" && this.#mayTakePart(id));
      }
      if (told >= format) return false;
      return told >= inUse || role === "voter";
    });
  }

  /** Whether a first member may have taken part, as far as this node knows. */
  #mayTakePart(id: number): boolean {
    return !this.#isFirst(this.#self) || this.incarnationOf(id) !== undefined;
  }

  /**
   * Whether every member is known to support this command format, as of the applied index. A learner that has
   * not announced its format is ignored: it may never start, and if it is older than every voter it will stop
   * whatever is proposed. A learner too old for the state's current format is ignored too, since it stops
   * when it reads the log or a snapshot.
   */
  understands(format: number): boolean {
    return format <= this.#machine().clusterLevel || format <= this.level;
  }

  /** The cluster's feature level: the newest format that it `understands`; 0 while that is unknown. */
  get level(): number {
    const { members } = this.applied.configuration;
    const inUse = formatInUse(this.#machine(), members);
    const isCounted = ({ id, role }: Member): boolean => role === "voter" || this.formatOf(id) >= inUse;
    const formats = members.filter(isCounted).map(({ id }) => this.formatOf(id));
    return Math.max(this.#machine().clusterLevel, formats.length === 0 ? 0 : Math.min(...formats));
  }

  /**
   * Whether this learner's format is older than that of every voter that has announced one. The log may then
   * already contain entries that the learner cannot read, since an entry's format need only be supported by
   * the voters at the time and those promoted since.
   */
  isOlderThanVoters(id: number): boolean {
    const told = this.applied.configuration.members.filter(
      (member) => member.role === "voter" && this.formatOf(member.id) > 0,
    );
    return told.length > 0 && told.every((voter) => this.formatOf(voter.id) > this.formatOf(id));
  }

  /** The newest command format that the member understands; 0 until it first joined. */
  formatOf(id: number): number {
    return this.#machine().member(id)?.format ?? 0;
  }

  /** The member's leader priority, from 0 to 100. */
  priorityOf(id: number): number {
    return this.#machine().member(id)?.placement?.leaderPriority ?? LEADER_PRIORITY_USUAL;
  }

  /** Whether the member should get a vote as soon as it is ready. */
  seeksVote(id: number): boolean {
    return this.#machine().member(id)?.placement?.seeksVote === true;
  }

  /** A member as of the applied index. */
  find(id: number): Member | undefined {
    return this.applied.configuration.members.find((member) => member.id === id);
  }

  /**
   * Whether the member belonged to the cluster and was removed by a committed entry. Ids are never reused.
   * The first configuration in the log holds every first member, so one that the applied configuration lacks
   * was removed, even if it never published a record.
   */
  isRemoved(id: number): boolean {
    if (this.applied.index === 0 || this.find(id) !== undefined) return false;
    return this.#isFirst(id) || this.incarnationOf(id) !== undefined;
  }

  /**
   * Whether it is one of the members that the cluster began with; always false on a node that joined later.
   */
  #isFirst(id: number): boolean {
    return this.#founding.members.some((founder) => founder.id === id);
  }

  /** The ID of the member's data directory, as recorded in the log or during bootstrap. */
  incarnationOf(id: number): string | undefined {
    return this.#machine().member(id)?.incarnation ?? this.#notes.incarnationOf(id);
  }

  /**
   * Returns a recorded data directory ID of the member that differs from the given one, if any. Checks both
   * the log and this node's bootstrap records: until an initial member's record is in the log, only the
   * latter show that it may have voted.
   */
  otherIncarnationOf(id: number, incarnation: string): string | undefined {
    const known = [this.#machine().member(id)?.incarnation, this.#notes.incarnationOf(id)];
    return known.find((each) => each !== undefined && each !== incarnation);
  }

  /**
   * Durably records a new node's data directory ID, unless one is already recorded. Returns the recorded ID.
   */
  acquaint(id: number, incarnation: string): string {
    return this.otherIncarnationOf(id, incarnation) ?? this.#notes.note(id, incarnation);
  }

  /**
   * Durably records a member's process start, or returns the newer start that supersedes it. An unknown peer
   * may be a member that this node has not learned of yet, so a stale copy of it must be rejected after a
   * restart too. But any host can connect, so beyond a limit the starts of unknown peers are only cached in
   * memory.
   */
  meet(id: number, lineage: StartLineage): StartLineage | undefined {
    const text = startText(lineage);
    const noted = this.#notes.lineageOf(id);
    if (noted === text) return undefined;
    const known = noted === undefined ? this.#unknownPeers.get(id) : parseLineage(noted);
    if (known !== undefined && !isAcceptedStart(lineage, known)) return known;
    this.#unknownPeers.delete(id);
    const isKept = noted !== undefined || this.find(id) !== undefined;
    if (isKept || this.#notes.lineageCount < UNKNOWN_PEERS_MAX) {
      this.#noteLineage(id, text);
      return undefined;
    }
    this.#unknownPeers.set(id, lineage);
    const [oldest] = this.#unknownPeers.keys();
    if (this.#unknownPeers.size > UNKNOWN_PEERS_MAX && oldest !== undefined)
      this.#unknownPeers.delete(oldest);
    return undefined;
  }

  /**
   * Called after a configuration is applied. Persists the process starts of new members that connected before
   * they were known.
   */
  noteNewMembers(): void {
    for (const [id, lineage] of [...this.#unknownPeers]) {
      if (this.find(id) === undefined) continue;
      this.#unknownPeers.delete(id);
      this.#noteLineage(id, startText(lineage));
    }
  }

  #noteLineage(id: number, text: string): void {
    this.#notes.noteLineage(id, text, (other) => !this.isRemoved(other));
  }

  /** The ID of the cluster's history; "" until this node has applied it. */
  get historyId(): string {
    return this.#machine().historyId;
  }

  /** The IP address at which a member was last reached, by this process or an earlier one. */
  ipOf(id: number): string | undefined {
    return this.#notes.ipOf(id);
  }

  noteIp(id: number, ip: string): void {
    // A node that is still catching up knows the other members only as callers.
    this.#notes.noteIp(
      id,
      ip,
      (other) => this.find(other) !== undefined || this.#notes.lineageOf(other) !== undefined,
    );
  }

  /** The member's name for messages, or its id if the name is unknown. */
  nameOf(id: number): string {
    if (id === 0) return "none";
    return this.knownName(id) ?? idText(id);
  }

  /** The member's name; undefined when there never was a member with that id, as far as this node knows. */
  knownName(id: number): string | undefined {
    return this.find(id)?.name ?? this.#machine().member(id)?.name;
  }

  /** "" when unknown. */
  clientEndpointOf(id: number): string {
    return this.#machine().member(id)?.clientEndpoint ?? "";
  }

  /** The client endpoints of the members, as far as they are known. */
  clientEndpoints(): string[] {
    const { members } = this.applied.configuration;
    return members.map(({ id }) => this.clientEndpointOf(id)).filter((endpoint) => endpoint !== "");
  }

  /**
   * The other members of a configuration with the addresses at which this node dials them: the current one,
   * and earlier ones. A member's process may still be at an earlier one, or be there again if a change that
   * is not applied yet is rolled back.
   */
  peersOf({ members }: Configuration): PeerAddress[] {
    return members
      .filter(({ id }) => id !== this.#self)
      .map((member) => {
        const { id, name } = member;
        const address = this.#addressOf(member);
        const applied = this.find(id);
        const until = applied === undefined ? address : this.#addressOf(applied);
        // The address from before any change: this node's own list may have overridden the configuration.
        const first = this.#addressOf({ id, name, address: member.address, role: member.role });
        const former = [until, first, ...(member.movedFrom ?? [])];
        const before = [...new Set(former)].filter((each) => each !== address);
        return { id, name, address, ...(before.length === 0 ? {} : { before }) };
      });
  }

  /**
   * The names that the member's certificate may be for: its own, and the hosts at which this node dials it.
   * Undefined for a non-member.
   */
  certifiedNamesOf(id: number): string[] | undefined {
    const peer = this.peersOf(this.applied.configuration).find((each) => each.id === id);
    if (peer === undefined) return undefined;
    const { name, address, before = [] } = peer;
    return [...new Set([name, ...[address, ...before].map(hostOf)])];
  }

  /** The address at which peers dial this node; "" while its configuration does not say. */
  ownAddress({ members }: Configuration): string {
    const own = members.find(({ id }) => id === this.#self);
    return own === undefined ? "" : this.#addressOf(own);
  }

  /** Whether this node's address was set by a membership change. */
  isReaddressed({ members }: Configuration): boolean {
    return members.find(({ id }) => id === this.#self)?.readdressed === true;
  }

  /**
   * The address at which to dial a member. An address set by a membership change takes precedence, since it
   * is newer than this node's options. Otherwise the options apply, because the initial configuration has the
   * first leader's addresses, which may differ from this node's. On an initial member, the options apply only
   * to other initial members, since a later member may reuse a removed member's name.
   */
  #addressOf({ id, name, address, readdressed }: Member): string {
    if (readdressed === true) return address;
    const founders = this.#founding.members;
    if (founders.length > 0 && !founders.some((founder) => founder.id === id)) return address;
    return this.#addressBook.get(name) ?? address;
  }
}

import type { Logger } from "pino";
import type { Configuration, Raft } from "../../raft/index.ts";
import type { AppliedEntry, Part } from "../part.ts";
import type { PeerOutbox } from "../peer-outbox.ts";
import type { PeerRoundTrips } from "../peer-round-trips.ts";
import type { Decommission } from "./decommission.ts";
import type { MemberList } from "./member-list.ts";

/** Dependencies of {@link ConfigurationFollower}. */
export interface ConfigurationFollowerParts {
  readonly raft: Raft;
  readonly memberList: MemberList;
  readonly outbox: Pick<PeerOutbox, "peers">;
  readonly roundTrips: Pick<PeerRoundTrips, "keep">;
  readonly decommission: Decommission;
  readonly logger: Logger;
}

/**
 * Acts on changes of the cluster's configuration: updates the links to its members, and stops this node if it
 * was removed.
 */
export class ConfigurationFollower implements Part {
  readonly #parts: ConfigurationFollowerParts;
  /** The configuration that the current peer links reflect. */
  #linkedFor: Configuration | undefined;
  /** The applied configuration when the links were last updated. */
  #appliedThen: Configuration | undefined;
  /** Whether this node belonged to the cluster as of the configuration that was applied last. */
  #wasMember: boolean;

  constructor(parts: ConfigurationFollowerParts) {
    this.#parts = parts;
    this.#wasMember = parts.memberList.includesSelf;
  }

  /**
   * Links follow the configuration in effect, committed or not (thesis, section 4.1). A joining node has no
   * configuration yet, and learns of its peers from their calls.
   */
  updateLinks(): void {
    const { raft, memberList, outbox } = this.#parts;
    const { peers } = outbox;
    if (peers === undefined) return;
    const { configuration } = raft;
    const applied = memberList.applied.configuration;
    if (configuration === this.#linkedFor && applied === this.#appliedThen) return;
    this.#linkedFor = configuration;
    this.#appliedThen = applied;
    const ownAddress = memberList.ownAddress(configuration);
    peers.update(memberList.peersOf(configuration), ownAddress, memberList.isReaddressed(configuration));
  }

  applied({ isConfiguration }: Pick<AppliedEntry, "isConfiguration">): void {
    if (isConfiguration) this.installed();
  }

  /**
   * Called when a new configuration is applied. A node that is catching up also applies configurations from
   * before it was added, so its absence means removal only if the previous configuration included it.
   */
  installed(): void {
    const { memberList, roundTrips, decommission, logger } = this.#parts;
    const wasMember = this.#wasMember;
    this.#wasMember = memberList.includesSelf;
    memberList.recordNewMembers();
    const { members } = memberList.applied.configuration;
    roundTrips.keep(new Set(members.map(({ id }) => id)));
    logger.info(
      { members: members.map(({ name, role }) => (role === "learner" ? `${name} (learner)` : name)) },
      "cluster membership",
    );
    if (wasMember && !this.#wasMember) decommission.begin("its removal was committed to the log");
  }
}

import type {
  Configuration,
  Member,
  MembershipChangeResult,
  Raft,
  TransferResult,
} from "../../raft/index.ts";
import type { AdministeredChange } from "../../transport/administration.ts";
import { nodeBounds } from "../bounds.ts";
import { changeRejected, type Failure, handingOver, leaderOverloaded, noQuorum } from "../failure.ts";
import { newMemberId } from "./first-members.ts";
import { type PriorityOf, successorOf } from "./leadership/successor.ts";

/** An accepted change, which is either in progress or a no-op. */
export interface Decision {
  readonly kind: "decided";
  /** The member to change, or the next leader. */
  readonly memberId: number;
  /** Index of the log entry that makes the change; 0 when there is none. */
  readonly index: number;
}

/**
 * The member is not in the leader's latest configuration. That configuration may never commit, so this does
 * not prove that the member is unknown or removed.
 */
export interface Missing {
  readonly kind: "missing";
  readonly named: string;
}

/** The part of Raft that `decide` uses. */
export type DecidingRaft = Pick<
  Raft,
  | "isLeader"
  | "configuration"
  | "configurationIndex"
  | "changeMembership"
  | "transferLeadership"
  | "followers"
  | "isSilent"
>;

/**
 * Validates a membership change or leadership transfer on the leader. Passes it to Raft, or returns the
 * reason for rejecting it.
 */
export function decide(
  raft: DecidingRaft,
  self: number,
  change: AdministeredChange,
  priorityOf: PriorityOf,
): Decision | Missing | Failure {
  if (!raft.isLeader) return noQuorum;
  switch (change.case) {
    case "add":
      return add(raft, change.value.name, change.value.peerAddress);
    case "promote":
      return promote(raft, self, change.value.member);
    case "update":
      return update(raft, self, change.value.member, change.value.peerAddress);
    case "remove":
      return remove(raft, self, change.value.member);
    case "replace":
      return replace(raft, self, change.value.member);
    case "transfer":
      return transfer(raft, self, change.value.member, priorityOf);
  }
}

function add(raft: DecidingRaft, name: string, address: string): Decision | Missing | Failure {
  const { members } = raft.configuration;
  const namesake = members.find((member) => member.name === name);
  // An unpromoted member with the same name and address means that this is a retry after a lost response.
  if (namesake?.address === address && namesake.role === "learner") {
    return { kind: "decided", memberId: namesake.id, index: raft.configurationIndex };
  }
  if (namesake !== undefined) {
    return changeRejected(
      `a member "${name}" already exists at ${namesake.address}: remove it first (\`quorate member remove ${name}\`), or choose another name`,
    );
  }
  const neighbour = members.find((member) => member.address === address);
  if (neighbour !== undefined) return addressTaken(neighbour);
  if (members.length >= nodeBounds.membersMax) {
    return changeRejected(`a cluster is limited to ${nodeBounds.membersMax} members`);
  }
  const id = newMemberId(name);
  return decided(raft.changeMembership({ kind: "addLearner", id, name, address }), id, name);
}

function promote(raft: DecidingRaft, self: number, named: string): Decision | Missing | Failure {
  const member = findMember(raft.configuration, named);
  if (member === undefined) return missing(named);
  if (member.role === "voter") {
    return { kind: "decided", memberId: member.id, index: raft.configurationIndex };
  }
  const { members } = raft.configuration;
  const voters = members.filter(({ id, role }) => role === "voter" || id === member.id);
  // Raft itself checks whether the learner is up and has caught up.
  const short = shortage(raft, [self, member.id], voters);
  if (short !== undefined) {
    return changeRejected(
      `after promoting "${member.name}", ${short}: restart the voters that are down first`,
    );
  }
  return decided(raft.changeMembership({ kind: "promote", id: member.id }), member.id, member.name);
}

/**
 * An address change does not affect the voter set or existing connections. But after a restart, a member with
 * a mistyped address is unreachable until the address is corrected, which requires a quorum. The other voters
 * must therefore form a majority on their own. The check is skipped with one or two voters, where they never
 * can.
 */
function update(
  raft: DecidingRaft,
  self: number,
  named: string,
  address: string,
): Decision | Missing | Failure {
  const { members } = raft.configuration;
  const member = findMember(raft.configuration, named);
  if (member === undefined) return missing(named);
  // Treat a repeated request as a no-op. An address from the initial configuration must still be replicated,
  // since some nodes may dial the member elsewhere.
  if (member.address === address && member.readdressed === true) {
    return { kind: "decided", memberId: member.id, index: raft.configurationIndex };
  }
  const neighbour = members.find((other) => other !== member && other.address === address);
  if (neighbour !== undefined) return addressTaken(neighbour);
  const voters = members.filter(({ role }) => role === "voter");
  const short =
    member.role === "voter" && voters.length > 2 ? shortage(raft, [self], voters, member.id) : undefined;
  if (short !== undefined) {
    return changeRejected(`while "${member.name}" moves, ${short}: restart the voters that are down first`);
  }
  const { id, name } = member;
  return decided(raft.changeMembership({ kind: "readdress", id, address }), id, name);
}

function addressTaken({ name, address }: Member): Failure {
  return changeRejected(`member "${name}" already has the peer address ${address}`);
}

function remove(raft: DecidingRaft, self: number, named: string): Decision | Missing | Failure {
  const member = findMember(raft.configuration, named);
  if (member === undefined) return missing(named);
  const { id, name } = member;
  return (
    removalProblem(raft, self, member) ?? decided(raft.changeMembership({ kind: "remove", id }), id, name)
  );
}

function replace(raft: DecidingRaft, self: number, named: string): Decision | Missing | Failure {
  const member = findMember(raft.configuration, named);
  if (member === undefined) return missing(named);
  const { id, name } = member;
  if (!raft.isSilent(id)) {
    return changeRejected(`"${name}" is running, or was a moment ago: stop its node before you replace it`);
  }
  const newId = newMemberId(name);
  return (
    removalProblem(raft, self, member) ??
    decided(raft.changeMembership({ kind: "replace", id, newId }), newId, name)
  );
}

function removalProblem(raft: DecidingRaft, self: number, member: Member): Failure | undefined {
  const { members } = raft.configuration;
  const voters = members.filter(({ id, role }) => role === "voter" && id !== member.id);
  const short = member.role === "voter" && voters.length > 0 ? shortage(raft, [self], voters) : undefined;
  if (short === undefined) return undefined;
  return changeRejected(
    `without "${member.name}", ${short}: restart the voters that are down, or promote learners, first`,
  );
}

function transfer(
  raft: DecidingRaft,
  self: number,
  named: string,
  priorityOf: PriorityOf,
): Decision | Missing | Failure {
  const id = named === "" ? successorOf(raft, priorityOf) : findMember(raft.configuration, named)?.id;
  if (id === undefined) {
    return named === ""
      ? changeRejected("there is no other voter to transfer leadership to")
      : missing(named);
  }
  if (id === self) return { kind: "decided", memberId: id, index: 0 };
  const name = raft.configuration.members.find((member) => member.id === id)?.name ?? named;
  if (raft.followers().some((each) => each.id === id && each.standing === "voter" && !each.active)) {
    return changeRejected(`"${name}" is not responding: restart it first, or choose another voter`);
  }
  const result = raft.transferLeadership(id);
  if (result.accepted) return { kind: "decided", memberId: id, index: 0 };
  return transferRejection(result.reason, name);
}

/**
 * Returns an error unless a majority of these voters is in `live` or has responded recently. `away` counts as
 * a voter that is down. A membership change takes effect as soon as it is in the log, so one that leaves no
 * live majority could never be reverted.
 */
function shortage(
  raft: DecidingRaft,
  live: readonly number[],
  voters: readonly Member[],
  away?: number,
): string | undefined {
  const active = new Set([...live, ...raft.followers().flatMap(({ id, active }) => (active ? [id] : []))]);
  const up = voters.filter(({ id }) => active.has(id) && id !== away).length;
  const quorum = Math.floor(voters.length / 2) + 1;
  if (up >= quorum) return undefined;
  return `only ${up} of ${voters.length} voters would be up, and ${quorum} are needed`;
}

/**
 * Finds a member by its id in hexadecimal digits, or by name. An id takes precedence over a name that looks
 * like it.
 */
export function findMember({ members }: Configuration, named: string): Member | undefined {
  const id = /^[0-9a-f]{16}$/i.test(named) ? Number.parseInt(named, 16) : undefined;
  const byId = id === undefined ? undefined : members.find((member) => member.id === id);
  return byId ?? members.find(({ name }) => name === named);
}

function missing(named: string): Missing {
  return { kind: "missing", named };
}

/**
 * The error for an unknown member. Use it only if the committed configuration lacks the member: an operator
 * who gets it for a removal may shut the machine down.
 */
export function unknown(named: string): Failure {
  return changeRejected(`there is no member "${named}"; \`quorate member list\` lists all members`);
}

/**
 * The error for a member that is in the committed configuration, but not in the leader's newest one, which
 * may be rolled back.
 */
export function unsettled(named: string): Failure {
  return changeRejected(
    `a change of member "${named}" is not committed yet: retry once it has been committed`,
  );
}

function decided(
  result: MembershipChangeResult,
  memberId: number,
  name: string,
): Decision | Missing | Failure {
  if (result.accepted) return { kind: "decided", memberId, index: result.index };
  switch (result.reason) {
    case "notLeader":
    case "termNotCommitted":
      return noQuorum;
    case "overloaded":
      return leaderOverloaded;
    case "transferring":
      return handingOver;
    case "pendingChange":
      return changeRejected(
        "the previous membership change is not committed yet: retry once it has been committed",
      );
    case "learnerBehind":
      return learnerBehind(name);
    case "lastVoter":
      return changeRejected(`"${name}" is the last voter: promote another member first`);
    case "memberExists":
      return changeRejected(`a member "${name}" already exists`);
    case "addressTaken":
      return changeRejected(`a member other than "${name}" already has that peer address`);
    case "unknownMember":
      return missing(name);
    case "notALearner":
      return changeRejected(`"${name}" is not a learner`);
  }
}

/**
 * Returns the failure for a learner that has not caught up, or whose member record this node has not applied
 * yet.
 */
export function learnerBehind(name: string): Failure {
  return changeRejected(
    `learner "${name}" has not caught up with the log yet, or is not running: retry once it has caught up`,
  );
}

function transferRejection(
  reason: Extract<TransferResult, { accepted: false }>["reason"],
  name: string,
): Missing | Failure {
  switch (reason) {
    case "notLeader":
      return noQuorum;
    case "transferring":
      return changeRejected("a leadership transfer is already in progress: retry after a moment");
    case "notAVoter":
      return changeRejected(`"${name}" is a learner: promote it first`);
    case "unknownMember":
      return missing(name);
    case "alreadyLeader":
      return changeRejected(`"${name}" is already the leader`);
  }
}

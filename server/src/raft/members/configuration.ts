import { invariant } from "../invariant.ts";

/** A member of the cluster. */
export interface Member {
  /** A positive number, never reused for another node. */
  readonly id: number;
  readonly name: string;
  /** host:port of its peer port. */
  readonly address: string;
  /** A voter counts for elections, commits and reads; a learner only receives the log. */
  readonly role: "voter" | "learner";
  /**
   * Set once a membership change has updated the address, which then overrides any address in a node's
   * startup options.
   */
  readonly readdressed?: true;
  /**
   * The member's former addresses, newest first; only with `readdressed`. The member keeps listening at an
   * old address until it restarts, so nodes that start in the meantime need these. There can be several if a
   * mistyped address was corrected. Addresses now used by another member are excluded.
   */
  readonly movedFrom?: readonly string[];
}

/** The members of the cluster, sorted by id. Never changed in place. */
export interface Configuration {
  readonly members: readonly Member[];
}

/**
 * A configuration and the index of the log entry that holds it; 0 for the initial one, which has no entry.
 */
export interface ConfigurationAt {
  readonly index: number;
  readonly configuration: Configuration;
}

/** One step from a configuration to the next: one server at a time (thesis, section 4.1). */
export type MembershipChange =
  | { readonly kind: "addLearner"; readonly id: number; readonly name: string; readonly address: string }
  /** A learner that has caught up becomes a voter. */
  | { readonly kind: "promote"; readonly id: number }
  /** Changes a member's address. The voters stay, so any two majorities overlap as before. */
  | { readonly kind: "readdress"; readonly id: number; readonly address: string }
  /**
   * Removes a member, and adds a learner with its name and address. The voters change as in a removal. One
   * entry does both, so that a change of leader cannot leave a replacement half done.
   */
  | { readonly kind: "replace"; readonly id: number; readonly newId: number }
  | { readonly kind: "remove"; readonly id: number };

/** Why a change cannot be applied to a configuration. */
export type ImpossibleChange =
  "unknownMember" | "memberExists" | "notALearner" | "lastVoter" | "addressTaken";

/** Thrown when a log entry or snapshot contains a configuration that this version cannot decode. */
export class InvalidConfiguration extends Error {
  override readonly name = "InvalidConfiguration";
}

/**
 * The newest encoding version. A node that reads a newer one stops, because it cannot determine the voters.
 */
const CONFIGURATION_FORMAT = 2;

/** Encodes a configuration for the log as deterministic ASCII JSON. */
export function encodeConfiguration({ members }: Configuration): Uint8Array {
  invariant(areMembersValid(members), "a configuration is not sorted by id, or a member has no name");
  const text = JSON.stringify({
    format: CONFIGURATION_FORMAT,
    // Write the fields in a fixed order, so that equal configurations encode identically.
    members: members.map(({ id, name, address, role, readdressed, movedFrom }) => ({
      id,
      name,
      address,
      role,
      readdressed,
      movedFrom,
    })),
  });
  // Escape non-ASCII characters, so that every character is one byte and no text encoder is needed.
  const ascii = text.replace(
    /[^ -~]/g,
    (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`,
  );
  return Uint8Array.from(ascii, (character) => character.charCodeAt(0));
}

/** @throws InvalidConfiguration when the bytes are of an unknown format, or invalid. */
export function decodeConfiguration(bytes: Uint8Array): Configuration {
  let text = "";
  for (const byte of bytes) text += String.fromCharCode(byte);
  let decoded: unknown;
  try {
    decoded = JSON.parse(text);
  } catch (cause) {
    throw new InvalidConfiguration("a configuration is not JSON", { cause });
  }
  if (!isRecord(decoded) || (decoded.format !== 1 && decoded.format !== CONFIGURATION_FORMAT)) {
    const format = isRecord(decoded) ? String(decoded.format) : "none";
    throw new InvalidConfiguration(
      `a configuration is of format ${format}; this version knows ${CONFIGURATION_FORMAT}`,
    );
  }
  const encoded: unknown = decoded.members;
  if (!Array.isArray(encoded)) throw new InvalidConfiguration("the Raft configuration has no members");
  const members = encoded.map(toMember);
  if (!areMembersValid(members)) throw new InvalidConfiguration("a configuration's members are not in order");
  return { members };
}

function toMember(encoded: unknown): Member {
  if (isRecord(encoded)) {
    const { id, name, address, role, readdressed, movedFrom } = encoded;
    if (
      typeof id === "number" &&
      typeof name === "string" &&
      typeof address === "string" &&
      (role === "voter" || role === "learner") &&
      (readdressed === undefined || readdressed === true) &&
      (movedFrom === undefined || (readdressed === true && areAddresses(movedFrom)))
    ) {
      return {
        id,
        name,
        address,
        role,
        ...(readdressed === true ? { readdressed } : {}),
        ...(movedFrom === undefined ? {} : { movedFrom }),
      };
    }
  }
  throw new InvalidConfiguration("a configuration's member is incomplete");
}

function areAddresses(value: unknown): value is readonly string[] {
  return Array.isArray(value) && value.length > 0 && value.every((each) => typeof each === "string");
}

function isRecord(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

function areMembersValid(members: readonly Member[]): boolean {
  let previous = 0;
  for (const { id, name } of members) {
    if (!Number.isSafeInteger(id) || id <= previous || name === "") return false;
    previous = id;
  }
  return true;
}

/**
 * Maximum number of former addresses kept per member, enough for several corrections of a mistyped address.
 */
const FORMER_ADDRESSES_MAX = 4;

/** Removes `address` from every member's former addresses, because it is now in use. */
function withoutFormerAddress(members: readonly Member[], address: string): Member[] {
  return members.map((member) =>
    member.movedFrom?.includes(address) === true ? movedFrom(member, member.movedFrom, address) : member,
  );
}

/** Returns the member with the given former addresses, excluding `taken`, which is now in use. */
function movedFrom(member: Member, former: readonly string[], taken: string): Member {
  const { movedFrom: _, ...rest } = member;
  const left = former.filter((address) => address !== taken).slice(0, FORMER_ADDRESSES_MAX);
  return left.length === 0 ? rest : { ...rest, movedFrom: left };
}

/** Returns the configuration that results from a change, or the reason why the change is invalid. */
export function applyChange(
  { members }: Configuration,
  change: MembershipChange,
): { readonly configuration: Configuration } | { readonly reason: ImpossibleChange } {
  const member = members.find(({ id }) => id === change.id);
  switch (change.kind) {
    case "addLearner": {
      const { id, name, address } = change;
      const taken = members.some(
        (other) => other.id === id || other.name === name || other.address === address,
      );
      if (taken) return { reason: "memberExists" };
      const added: Member = { id, name, address, role: "learner" };
      const others = withoutFormerAddress(members, address);
      return { configuration: { members: [...others, added].sort((a, b) => a.id - b.id) } };
    }
    case "promote": {
      if (member === undefined) return { reason: "unknownMember" };
      if (member.role !== "learner") return { reason: "notALearner" };
      const promoted: Member = { ...member, role: "voter" };
      return { configuration: { members: members.map((other) => (other === member ? promoted : other)) } };
    }
    case "readdress": {
      if (member === undefined) return { reason: "unknownMember" };
      const { id, address } = change;
      if (members.some((other) => other !== member && other.address === address)) {
        return { reason: "addressTaken" };
      }
      const former = [member.address, ...(member.movedFrom ?? [])];
      const readdressed = movedFrom({ ...member, address, readdressed: true }, former, address);
      const others = withoutFormerAddress(members, address);
      return { configuration: { members: others.map((other) => (other.id === id ? readdressed : other)) } };
    }
    case "replace": {
      if (member === undefined) return { reason: "unknownMember" };
      if (members.some(({ id }) => id === change.newId)) return { reason: "memberExists" };
      const removed = applyChange({ members }, { kind: "remove", id: member.id });
      if ("reason" in removed) return removed;
      const learner: Member = { ...member, id: change.newId, role: "learner" };
      return {
        configuration: { members: [...removed.configuration.members, learner].sort((a, b) => a.id - b.id) },
      };
    }
    case "remove": {
      if (member === undefined) return { reason: "unknownMember" };
      const left = members.filter((other) => other !== member);
      if (!left.some(({ role }) => role === "voter")) return { reason: "lastVoter" };
      return { configuration: { members: left } };
    }
  }
}

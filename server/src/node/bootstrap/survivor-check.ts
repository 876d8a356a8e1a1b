import { existsSync, readFileSync } from "node:fs";
import type { DataDirectory } from "../../storage/data-directory.ts";
import { writeDurably } from "../../storage/durable-file.ts";
import { UnusableDataDirectory } from "../../storage/errors.ts";
import type { Identity } from "../../storage/identity/identity-file.ts";
import { memberLabel, replaceAdvice } from "../../storage/identity/member-advice.ts";
import { introduceTo } from "../../transport/acquaint-call.ts";
import type { Dialling } from "../../transport/dialling.ts";
import { discover } from "../../transport/enrollment-calls.ts";
import { type Handshake, reportsRemoval } from "../../transport/handshake.ts";
import type { MemberList } from "../members/member-list.ts";

/** The dependencies of the survivor check. */
export interface SurvivorCheckParts {
  readonly identity: Identity;
  readonly directory: DataDirectory;
  /** The value of --cluster-scope. */
  readonly scope: string;
  readonly memberList: Pick<MemberList, "members">;
  readonly handshake: Omit<Handshake, "to">;
  readonly dialling: Dialling;
  readonly onFatal: (error: unknown) => void;
}

/**
 * Stops this node if the initial members all lost their data and formed a second cluster, while members that
 * were added later still run the original one. Such a survivor is recognized when it calls this node, has the
 * same --cluster-scope, responds at its own address, and has a leader. That is not proof, so the data are
 * kept, and an operator can delete the file that blocks further starts.
 *
 * Invariant: a node without a quorum stops nobody. It may be an old machine that has returned after the
 * cluster was restored from a backup.
 */
export function survivorCheck(parts: SurvivorCheckParts): (caller: number, address: string) => Promise<void> {
  const { identity, directory, memberList, onFatal } = parts;
  const isFounder = (member: number): boolean => identity.founders.some(({ id }) => id === member);
  let isChecking = false;
  return async (caller, address) => {
    if (isChecking || address === "" || isFounder(caller) || !isFounder(identity.memberId)) return;
    if (!memberList.members().every(({ id }) => isFounder(id))) return;
    isChecking = true;
    if (!(await isSurvivor(parts, caller, address))) {
      isChecking = false;
      return;
    }
    try {
      writeDurably(directory.survivorFile, `${address}\n`);
    } catch (error) {
      return onFatal(error);
    }
    onFatal(secondClusterError(directory, identity, address));
  };
}

/** @throws UnusableDataDirectory if {@link survivorCheck} has stopped a node on this directory. */
export function checkNoSurvivorSeen(directory: DataDirectory, identity: Identity): void {
  if (!existsSync(directory.survivorFile)) return;
  throw secondClusterError(directory, identity, readFileSync(directory.survivorFile, "utf8").trim());
}

async function isSurvivor(
  { scope, handshake, dialling, identity }: SurvivorCheckParts,
  caller: number,
  address: string,
): Promise<boolean> {
  try {
    const found = await discover(address, dialling);
    // A replaced founder has a new ID, but was not added later.
    const isFounder = identity.founders.some(({ name }) => name === found.name);
    if (found.scope !== scope || found.leader === "" || isFounder) return false;
    return (await introduceTo(address, dialling, { ...handshake, to: caller })) !== handshake.incarnation;
  } catch (error) {
    return reportsRemoval(error, handshake);
  }
}

function secondClusterError({ survivorFile }: DataDirectory, identity: Identity, address: string): Error {
  return new UnusableDataDirectory(
    `the node at ${address} knows ${memberLabel(identity)} from an earlier cluster: this node lost its data directory, and formed a second cluster. To return to the first one, use its endpoints to ${replaceAdvice(identity.name)}. If that node belongs to another installation, block its connections, delete ${survivorFile}, and start this node again`,
  );
}

import { UnusableDataDirectory } from "../../storage/errors.js";
import type { Identity } from "../../storage/identity/identity-file.js";
import { introduceTo } from "../../transport/acquaint-call.js";
import type { Dialling } from "../../transport/dialling.js";
import { type Admission, type Handshake, reportsRemoval } from "../../transport/handshake.js";
import { memberLabel } from "../members/member-advice.js";
import type { MemberList } from "../members/member-list.js";

/** What the check needs. */
export interface SurvivorCheckParts {
  readonly identity: Identity;
  readonly memberList: Pick<MemberList, "members">;
  readonly handshake: Omit<Handshake, "to">;
  readonly dialling: Dialling;
  readonly onFatal: (error: UnusableDataDirectory) => void;
}

/**
 * Stops a node whose founders all lost their data and formed a second cluster, while the first one continues
 * in members that were added later. Such a member calls this node, and this node also finds it at its own
 * address; the names of another installation resolve to different nodes here. That is not proof, so the data
 * directory is left unchanged.
 */
export function survivorCheck({
  identity,
  memberList,
  handshake,
  dialling,
  onFatal,
}: SurvivorCheckParts): Admission["mistakenBy"] {
  const isFounder = (member: number): boolean => identity.founders.some(({ id }) => id === member);
  let isChecking = false;
  return async (caller, address) => {
    if (isChecking || address === "" || isFounder(caller) || !isFounder(identity.memberId)) return;
    if (!memberList.members().every(({ id }) => isFounder(id))) return;
    isChecking = true;
    const isSurvivor = await introduceTo(address, dialling, { ...handshake, to: caller }).then(
      (known) => known !== identity.incarnation,
      (error: unknown) => reportsRemoval(error, handshake),
    );
    isChecking = isSurvivor;
    if (!isSurvivor) return;
    onFatal(
      new UnusableDataDirectory(
        `the node at ${address} knows ${memberLabel(identity)} from an earlier cluster that is still running: it lost its data directory; remove the member and add it again. If that node belongs to another installation, block its connections, and start this node again`,
      ),
    );
  };
}

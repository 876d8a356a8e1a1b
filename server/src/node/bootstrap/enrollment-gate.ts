import type { DiscoverResponse, EnrollRequest } from "#proto";
import type { MemberAddress } from "../../options/addresses.ts";
import { callProblem } from "../../transport/peer-channel.ts";
import { isFirstMember } from "../members/first-members.ts";
import type { MemberList } from "../members/member-list.ts";
import { type Installation, mismatchOf } from "./installation.ts";

/** The dependencies of `EnrollmentGate`. */
export interface EnrollmentGateParts {
  readonly clusterId: number;
  readonly installation: Installation;
  readonly autoReplace: boolean;
  readonly memberList: Pick<MemberList, "applied" | "peersOf" | "incarnationOf" | "isRemoved">;
  /** The nodes that may add themselves after a restore: none unless this cluster was restored or recovered. */
  readonly restorable: readonly MemberAddress[];
  /** Adds a learner. Rejects with the reason why that is not possible now. */
  readonly add: (node: MemberAddress) => Promise<void>;
  readonly discover: (address: string) => Promise<DiscoverResponse>;
  /** See `Autopilot.replace`. */
  readonly replace: (id: number) => string | undefined;
  /**
   * Binds the named member to the caller's data directory through the log, unless the member may have voted.
   * Resolves to the member ID.
   */
  readonly claim: (request: EnrollRequest) => Promise<number>;
}

/**
 * Decides, on the leader, whether a node without data may replace the member with the same name. The
 * conditions are listed under "Automatic replacement" in ../README.md.
 *
 * Invariant: the request itself is not trusted. The leader acts only on the response from the member's own
 * address. It adds a name only if its own options list it, and that node was restored from a snapshot too.
 */
export class EnrollmentGate {
  readonly #parts: EnrollmentGateParts;
  /** The names of the nodes that are currently being probed. Prevents repeated requests from piling up connections. */
  readonly #verifying = new Set<string>();

  constructor(parts: EnrollmentGateParts) {
    this.#parts = parts;
  }

  /** Resolves to the caller's member ID. Rejects with the reason why it must retry. */
  async admit(request: EnrollRequest): Promise<number> {
    const { clusterId, memberList, autoReplace, replace, claim } = this.#parts;
    const { name, incarnation } = request;
    const member = memberList.peersOf(memberList.applied.configuration).find((each) => each.name === name);
    if (member === undefined) throw new Error(await this.#addIfRestored(request));
    this.#checkOldData(request);
    const { restored } = await this.#verify(member, incarnation);
    const bound = memberList.incarnationOf(member.id) ?? incarnation;
    if (bound === incarnation && !isFirstMember(clusterId, member.id, name)) return await claim(request);
    // The member is older than the restore, so this is not the cluster that the restore has started.
    if (restored) {
      throw new Error(
        `the cluster there had the member ${name} before this restore, so joining it would discard this node's snapshot. Stop all nodes and restore each of them. To rejoin that cluster instead, stop this node, empty its directory, and start it again`,
      );
    }
    if (!autoReplace)
      throw new Error(`the leader runs without --auto-replace: run \`quorate member replace ${name}\``);
    const obstacle = replace(member.id);
    throw new Error(
      obstacle === undefined
        ? "the old member is being replaced"
        : `the old member cannot be replaced yet: ${obstacle}`,
    );
  }

  /** Handles a caller that is not a member. Resolves to the reason why it must retry. */
  async #addIfRestored({ name, incarnation }: EnrollRequest): Promise<string> {
    const { restorable, add } = this.#parts;
    const node = restorable.find((each) => each.name === name);
    if (node === undefined || !(await this.#verify(node, incarnation)).restored)
      return `"${name}" is not a member that can join: add it with \`quorate member add\` or \`quorate member scale\``;
    await add(node);
    return "its member is being added";
  }

  /**
   * Verifies that the caller's old data is obsolete and belongs to this cluster, because the caller deletes
   * it once admitted.
   */
  #checkOldData({ removedId, removedIncarnation }: EnrollRequest): void {
    const { memberList } = this.#parts;
    const id = Number(removedId);
    if (id === 0 || (memberList.isRemoved(id) && memberList.incarnationOf(id) === removedIncarnation)) return;
    throw new Error(
      "the data directory belongs to a removed member of another cluster: move its files elsewhere",
    );
  }

  /** Resolves to the caller's description, as the leader finds it at the node's address. */
  async #verify({ name, address }: MemberAddress, incarnation: string): Promise<DiscoverResponse> {
    const { installation, discover } = this.#parts;
    if (this.#verifying.has(name)) throw new Error(`the leader is still calling ${address}`);
    this.#verifying.add(name);
    const found = await discover(address).then((response) => {
      const isCaller = incarnation !== "" && response.incarnation === incarnation;
      return (
        mismatchOf(installation, response, name) ?? (isCaller ? response : "another process responds there")
      );
    }, callProblem);
    this.#verifying.delete(name);
    if (typeof found === "string")
      throw new Error(`the leader does not find this node at ${address}: ${found}`);
    return found;
  }
}

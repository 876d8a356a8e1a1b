import type { DiscoverResponse, EnrollRequest } from "@quorate/proto";
import { callProblem } from "../../transport/peer-channel.js";
import type { PeerAddress } from "../../transport/peers.js";
import { isFirstMember } from "../members/first-members.js";
import type { MemberList } from "../members/member-list.js";
import { type Installation, mismatchOf } from "./installation.js";

/** The dependencies of `EnrollmentGate`. */
export interface EnrollmentGateParts {
  readonly clusterId: number;
  readonly installation: Installation;
  readonly autoReplace: boolean;
  readonly memberList: Pick<MemberList, "applied" | "peersOf" | "incarnationOf" | "isRemoved">;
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
 * conditions are listed under "Automatic replacement" in docs/operations.md.
 *
 * Invariant: the request itself is not trusted. The leader acts only on the response from the member's own
 * address, and never adds a name that is not already a member.
 */
export class EnrollmentGate {
  readonly #parts: EnrollmentGateParts;
  /** Members that are currently being probed. Prevents repeated requests from piling up connections. */
  readonly #verifying = new Set<number>();

  constructor(parts: EnrollmentGateParts) {
    this.#parts = parts;
  }

  /** Resolves to the caller's member ID. Rejects with the reason why it must retry. */
  async admit(request: EnrollRequest): Promise<number> {
    const { clusterId, memberList, autoReplace, replace, claim } = this.#parts;
    const { name, incarnation } = request;
    const member = memberList.peersOf(memberList.applied.configuration).find((each) => each.name === name);
    if (member === undefined) {
      throw new Error(
        `"${name}" is not a member that can join: add it with \`quorate member add\` or \`quorate member scale\``,
      );
    }
    this.#checkOldData(request);
    await this.#verify(member, incarnation);
    const bound = memberList.incarnationOf(member.id) ?? incarnation;
    if (bound === incarnation && !isFirstMember(clusterId, member.id, name)) return await claim(request);
    if (!autoReplace)
      throw new Error(`the leader runs without --auto-replace: run \`quorate member replace ${name}\``);
    const obstacle = replace(member.id);
    throw new Error(
      obstacle === undefined
        ? "the old member is being replaced"
        : `the old member cannot be replaced yet: ${obstacle}`,
    );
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

  async #verify({ id, name, address }: PeerAddress, incarnation: string): Promise<void> {
    const { installation, discover } = this.#parts;
    if (this.#verifying.has(id)) throw new Error(`the leader is still calling ${address}`);
    this.#verifying.add(id);
    const problem = await discover(address).then((found) => {
      const isCaller = incarnation !== "" && found.incarnation === incarnation;
      return (
        mismatchOf(installation, found, name) ?? (isCaller ? undefined : "another process responds there")
      );
    }, callProblem);
    this.#verifying.delete(id);
    if (problem !== undefined)
      throw new Error(`the leader does not find this node at ${address}: ${problem}`);
  }
}

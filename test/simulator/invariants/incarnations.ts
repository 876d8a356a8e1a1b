import { parseLineage, type StartLineage } from "../../../server/src/transport/start-lineage.ts";
import { violated } from "./violation.ts";

/**
 * The ID invariant. An incarnation is one start of a member's process, and its descendants are later starts
 * on the same data. Once a node has accepted messages from an incarnation, it accepts only that one and its
 * descendants, even after restarting. Any other may lack that incarnation's votes and acknowledged entries.
 */
export class Incarnations {
  /** The newest incarnation from which a message was accepted, by node and member. */
  readonly #newest = new Map<string, StartLineage>();

  /** The newest incarnation of `member` from which `node` accepted a message; 0 for none. */
  numberTaken(node: number, member: number): number {
    return this.#newest.get(`${node} ${member}`)?.number ?? 0;
  }

  taken(node: string, member: string, text: string): void {
    const life = parseLineage(text);
    if (life === undefined)
      violated("ID", `member ${member} does not say which life it is in`, { node, text });
    const nodeAndMember = `${node} ${member}`;
    const newest = this.#newest.get(nodeAndMember);
    if (newest !== undefined) {
      const isSame = life.number === newest.number && life.nonce === newest.nonce;
      const kept = life.before[life.number - newest.number - 1];
      const descends = life.number > newest.number && (kept === undefined || kept === newest.nonce);
      if (!isSame && !descends) {
        violated(
          "ID",
          `node ${node} takes what life ${text} of member ${member} says after that of another process`,
          {
            node,
            member,
            life,
            newest,
          },
        );
      }
    }
    this.#newest.set(nodeAndMember, life);
  }
}

import { parseLife, type StartLineage } from "../../../server/src/transport/life.js";
import { violated } from "./violation.js";

/**
 * ID: a node accepts a member's messages from one life only, and later only from the same life or its
 * descendants, across all restarts of the node: another life may have forgotten what this one promised.
 */
export class Lives {
  /** The newest life from which a message was accepted, by node and member. */
  readonly #newest = new Map<string, StartLineage>();

  /** Number of the newest life of a member from which a node accepted a message; 0 for none. */
  numberTaken(node: number, member: number): number {
    return this.#newest.get(`${node} ${member}`)?.number ?? 0;
  }

  taken(node: string, member: string, text: string): void {
    const life = parseLife(text);
    if (life === undefined)
      violated("ID", `member ${member} does not say which life it is in`, { node, text });
    const of = `${node} ${member}`;
    const newest = this.#newest.get(of);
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
    this.#newest.set(of, life);
  }
}

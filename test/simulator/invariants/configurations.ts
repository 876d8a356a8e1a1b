import { decodeConfiguration, type LogEntry } from "../../../server/src/raft/index.ts";
import type { NodeView } from "../observation.ts";
import { violated } from "./violation.ts";

interface Applied {
  readonly index: number;
  readonly voters: string;
  readonly members: ReadonlySet<number>;
}

/**
 * Election safety (ES) during membership changes: every node uses the newest configuration in its log. That
 * configuration is never older than the last applied one, and an applied configuration has the same voters on
 * every node.
 */
export class Configurations {
  // The applied configurations, in index order.
  readonly #applied: Applied[] = [];

  /** Records that a node applied a configuration entry. */
  applied(entry: LogEntry): void {
    if (entry.index <= (this.#applied.at(-1)?.index ?? 0)) return;
    const { members } = decodeConfiguration(entry.data);
    const voters = members.filter(({ role }) => role === "voter").map(({ id }) => id);
    this.#applied.push({
      index: entry.index,
      voters: voters.join(),
      members: new Set(members.map(({ id }) => id)),
    });
  }

  /**
   * DUR: an acknowledged member removal must be committed, because the administrator may then decommission
   * the machine.
   */
  removalAcknowledged(nodeId: number): void {
    const newest = this.#applied.at(-1);
    if (newest !== undefined && !newest.members.has(nodeId)) return;
    violated("DUR", `the removal of node ${nodeId} is told as done, and is not committed`, {
      node: nodeId,
      configurationIndex: newest?.index ?? 0,
    });
  }

  check(node: NodeView): void {
    const { configurationIndex, appliedIndex } = node;
    if (configurationIndex > appliedIndex && !node.configurationHeld) {
      violated(
        "ES",
        `node ${node.id} goes by a configuration at ${configurationIndex} that its log does not hold`,
        {
          node: node.id,
          configurationIndex,
          lastIndex: node.lastIndex,
        },
      );
    }
    const newest = this.#applied.findLast(({ index }) => index <= appliedIndex);
    if (newest !== undefined && configurationIndex < newest.index) {
      violated(
        "ES",
        `node ${node.id} goes by the configuration of ${configurationIndex} and has applied ${newest.index}`,
        {
          node: node.id,
          configurationIndex,
          appliedIndex,
        },
      );
    }
    const same = this.#applied.find(({ index }) => index === configurationIndex);
    // An uncommitted entry at that index may be a different one.
    if (same === undefined || configurationIndex > appliedIndex) return;
    const voters = node.configuration().voters.join();
    if (voters !== same.voters) {
      violated(
        "ES",
        `node ${node.id} takes ${voters} for the voters by entry ${configurationIndex}, not ${same.voters}`,
        {
          node: node.id,
          configurationIndex,
        },
      );
    }
  }
}

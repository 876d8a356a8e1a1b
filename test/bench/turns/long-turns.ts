import type { LocalCluster } from "../../cluster/local-cluster.ts";

/**
 * A node's longest event-loop iteration, and the longest garbage collection within one, in milliseconds of
 * CPU time.
 */
export interface LongestTurn {
  readonly cpuMs: number;
  /** The dominant activity, such as `apply`; undefined if no iteration was long enough to be logged. */
  readonly cause: string | undefined;
  readonly collectorMs: number;
}

interface LogLine {
  readonly msg?: string;
  readonly cause?: string;
  readonly cpuMs?: number;
  readonly collectorMs?: number;
}

/** Reads long event-loop iterations from the nodes' debug logs. */
export class LongTurns {
  readonly #cluster: LocalCluster;
  /** The offset up to which each node's log has been read. */
  readonly #read: number[];

  constructor(cluster: LocalCluster) {
    this.#cluster = cluster;
    this.#read = Array<number>(cluster.size).fill(0);
  }

  /** Each node's longest event-loop iteration since the last call. */
  take(): LongestTurn[] {
    return this.#read.map((from, index) => {
      const log = this.#cluster.log(index);
      const end = log.lastIndexOf("\n") + 1;
      this.#read[index] = end;
      const lines = log.slice(from, end).split("\n");
      return longestOf(lines.filter((line) => line.includes('"a turn of the event loop"')));
    });
  }
}

function longestOf(lines: readonly string[]): LongestTurn {
  const turns = lines.map((line) => JSON.parse(line) as LogLine);
  const longest = turns.reduce<LogLine>(
    (most, turn) => ((turn.cpuMs ?? 0) > (most.cpuMs ?? 0) ? turn : most),
    {},
  );
  const collectorMs = Math.max(0, ...turns.map((turn) => turn.collectorMs ?? 0));
  return { cpuMs: longest.cpuMs ?? 0, cause: longest.cause, collectorMs };
}

import type { Dependency } from "./anomaly.ts";

/**
 * `unread` is a ww dependency on an append that nobody read. It shortens a path through a read (wr, rw), so
 * it closes no further cycle, but can make one forbidden at a weaker isolation level.
 */
type EdgeKind = Dependency | "unread";

/** Kinds of dependency as bits, so that a search can be limited to some of them. */
export const DEPENDENCY_BITS: Readonly<Record<EdgeKind, number>> = {
  ww: 1,
  wr: 2,
  rw: 4,
  realtime: 8,
  unread: 16,
};

/** The bit mask of all dependency kinds. */
export const ALL_DEPENDENCIES = 31;

/** A dependency graph stored in integer arrays, because a history can have millions of edges. */
export class DependencyGraph {
  readonly #from: number[] = [];
  readonly #to: number[] = [];
  readonly #bits: number[] = [];
  #nodes: number;

  constructor(nodes: number) {
    this.#nodes = nodes;
  }

  /** Adds a node and returns its number. */
  addNode(): number {
    this.#nodes += 1;
    return this.#nodes - 1;
  }

  /** Adds a dependency edge. Self-loops are ignored. */
  add(from: number, to: number, dependency: EdgeKind): void {
    if (from === to) return;
    this.#from.push(from);
    this.#to.push(to);
    this.#bits.push(DEPENDENCY_BITS[dependency]);
  }

  /** Converts the graph to the adjacency format used for searches. */
  finish(): FinishedGraph {
    const starts = new Int32Array(this.#nodes + 1);
    for (const from of this.#from) starts[from + 1] = (starts[from + 1] ?? 0) + 1;
    for (let node = 0; node < this.#nodes; node++) {
      starts[node + 1] = (starts[node + 1] ?? 0) + (starts[node] ?? 0);
    }
    const places = starts.slice();
    const targets = new Int32Array(this.#to.length);
    const bits = new Uint8Array(this.#to.length);
    for (const [edge, from] of this.#from.entries()) {
      const at = places[from] ?? 0;
      places[from] = at + 1;
      targets[at] = this.#to[edge] ?? 0;
      bits[at] = this.#bits[edge] ?? 0;
    }
    return { nodes: this.#nodes, starts, targets, bits };
  }
}

/**
 * A graph in compressed sparse row format: the edges of node `n` are at indexes `starts[n]` up to `starts[n +
 * 1]`.
 */
export interface FinishedGraph {
  readonly nodes: number;
  readonly starts: Int32Array;
  readonly targets: Int32Array;
  /** The kind of each dependency, one of {@link DEPENDENCY_BITS}. */
  readonly bits: Uint8Array;
}

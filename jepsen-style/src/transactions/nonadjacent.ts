import { DEPENDENCY_BITS, type FinishedGraph } from "./dependency-graph.ts";

/**
 * Builds a graph whose cycles are those of `graph` in which no anti-dependency (rw) directly follows another.
 * These are the cycles that snapshot isolation forbids (Cerone and Gotsman, 2016).
 *
 * Node n stands for n reached by another dependency, and node n + `graph.nodes` for n reached by an
 * anti-dependency, from where no second one leads on. The auxiliary nodes, from `transactions` on, only
 * distribute a dependency, so they pass on how they were reached.
 */
export function withoutAdjacentAntiDependencies(graph: FinishedGraph, transactions: number): FinishedGraph {
  const { nodes } = graph;
  const starts = new Int32Array(2 * nodes + 1);
  const targets = new Int32Array(2 * graph.targets.length);
  const bits = new Uint8Array(2 * graph.targets.length);
  let edges = 0;
  for (let from = 0; from < 2 * nodes; from++) {
    const node = from % nodes;
    const isAfterAnti = from >= nodes;
    for (let at = graph.starts[node] ?? 0; at < (graph.starts[node + 1] ?? 0); at++) {
      const bit = graph.bits[at] ?? 0;
      const isAnti = bit === DEPENDENCY_BITS.rw;
      if (isAnti && isAfterAnti) continue;
      targets[edges] =
        (graph.targets[at] ?? 0) + (isAnti || (isAfterAnti && node >= transactions) ? nodes : 0);
      bits[edges++] = bit;
    }
    starts[from + 1] = edges;
  }
  return { nodes: 2 * nodes, starts, targets, bits };
}

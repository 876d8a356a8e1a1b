import type { FinishedGraph } from "./dependency-graph.ts";

/** An edge from `node` to the next node in a cycle. The last edge leads back to the first node. */
export interface CycleEdge {
  readonly node: number;
  /** The kind of dependency, as a bit. */
  readonly bit: number;
}

/**
 * Maximum number of edges to visit when searching for a short cycle. After that, the shortest cycle found so
 * far is used.
 */
const EDGES_VISITED_MAX = 20_000_000;

const NONE = -1;

/**
 * Finds the strongly connected components with more than one node, using Tarjan's algorithm on dependencies
 * of the given kinds. It is iterative because a long history could overflow the stack.
 */
export function components({ nodes, starts, targets, bits }: FinishedGraph, kinds: number): number[][] {
  const index = new Int32Array(nodes).fill(NONE);
  const low = new Int32Array(nodes);
  const place = starts.slice();
  const isOpen = new Uint8Array(nodes);
  const open: number[] = [];
  const path: number[] = [];
  const found: number[][] = [];
  let visited = 0;
  const visit = (node: number): void => {
    index[node] = visited;
    low[node] = visited;
    visited += 1;
    isOpen[node] = 1;
    open.push(node);
    path.push(node);
  };
  for (let root = 0; root < nodes; root++) {
    if (index[root] !== NONE) continue;
    visit(root);
    for (let node = path.at(-1); node !== undefined; node = path.at(-1)) {
      const at = place[node] ?? 0;
      if (at < (starts[node + 1] ?? 0)) {
        place[node] = at + 1;
        if (((bits[at] ?? 0) & kinds) === 0) continue;
        const target = targets[at] ?? 0;
        if (index[target] === NONE) visit(target);
        else if (isOpen[target] === 1) low[node] = Math.min(low[node] ?? 0, index[target] ?? 0);
        continue;
      }
      path.pop();
      const parent = path.at(-1);
      if (parent !== undefined) low[parent] = Math.min(low[parent] ?? 0, low[node] ?? 0);
      if (low[node] !== index[node]) continue;
      const component = open.splice(open.lastIndexOf(node));
      for (const member of component) isOpen[member] = 0;
      if (component.length > 1) found.push(component);
    }
  }
  return found;
}

/** Looks for short cycles within one component. */
export class CycleSearch {
  readonly #graph: FinishedGraph;
  readonly #component: readonly number[];
  readonly #members: Set<number>;
  #edgesLeft = EDGES_VISITED_MAX;

  constructor(graph: FinishedGraph, component: readonly number[]) {
    this.#graph = graph;
    this.#component = component;
    this.#members = new Set(component);
  }

  /** The shortest cycle over dependencies of these kinds, within the bound; undefined if there is none. */
  shortest(kinds: number): CycleEdge[] | undefined {
    let shortest: CycleEdge[] | undefined;
    for (const node of this.#component) {
      const cycle = this.#path(node, node, kinds, shortest?.length ?? Number.POSITIVE_INFINITY);
      if (cycle !== undefined) shortest = cycle;
      if (shortest !== undefined && (shortest.length === 2 || this.#edgesLeft <= 0)) break;
    }
    return shortest;
  }

  /** Finds the shortest cycle that has exactly one dependency of kind `once`, with all others in `kinds`. */
  shortestWithOne(once: number, kinds: number): CycleEdge[] | undefined {
    const { starts, targets, bits } = this.#graph;
    let shortest: CycleEdge[] | undefined;
    for (const node of this.#component) {
      for (let at = starts[node] ?? 0; at < (starts[node + 1] ?? 0); at++) {
        const target = targets[at] ?? 0;
        if (bits[at] !== once || !this.#members.has(target)) continue;
        const back = this.#path(target, node, kinds, (shortest?.length ?? Number.POSITIVE_INFINITY) - 1);
        if (back !== undefined) shortest = [{ node, bit: once }, ...back];
        if (shortest?.length === 2 || this.#edgesLeft <= 0) return shortest;
      }
    }
    return shortest;
  }

  /**
   * The shortest path between two nodes, by breadth-first search, if it has fewer than `lengthMax`
   * dependencies.
   */
  #path(from: number, to: number, kinds: number, lengthMax: number): CycleEdge[] | undefined {
    const { starts, targets, bits } = this.#graph;
    const cameBy = new Map<number, CycleEdge>();
    let frontier = [from];
    for (let length = 1; frontier.length > 0 && length < lengthMax; length++) {
      const next: number[] = [];
      for (const node of frontier) {
        for (let at = starts[node] ?? 0; at < (starts[node + 1] ?? 0); at++) {
          this.#edgesLeft -= 1;
          const target = targets[at] ?? 0;
          const bit = bits[at] ?? 0;
          if ((bit & kinds) === 0 || !this.#members.has(target) || cameBy.has(target)) continue;
          cameBy.set(target, { node, bit });
          if (target === to) return wayBack(cameBy, from, to);
          next.push(target);
        }
      }
      frontier = next;
    }
    return undefined;
  }
}

function wayBack(cameBy: ReadonlyMap<number, CycleEdge>, from: number, to: number): CycleEdge[] {
  const way: CycleEdge[] = [];
  let edge = cameBy.get(to);
  while (edge !== undefined) {
    way.unshift(edge);
    if (edge.node === from) break;
    edge = cameBy.get(edge.node);
  }
  return way;
}

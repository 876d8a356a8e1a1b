import type { DependencyGraph } from "./dependency-graph.ts";
import { isRead, type KeyLog, type Transaction } from "./transaction.ts";

/**
 * The committed transactions whose appends to a key were never read. Every transaction that read the whole
 * list must precede them. To avoid an edge for each such pair, auxiliary graph nodes precede whole groups of
 * these writers, so that each reader needs at most two edges.
 */
export class UnreadAppends {
  readonly #graph: DependencyGraph;
  /** The position of each transaction's node in this list. */
  readonly #places: ReadonlyMap<number, number>;
  /** An auxiliary node that precedes all of the writers. */
  #all: number | undefined;
  /**
   * For each position in the list of writers, one auxiliary node that precedes the writers from that position
   * on, and one that precedes those up to it.
   */
  #parts: { readonly from: readonly number[]; readonly upTo: readonly number[] } | undefined;

  constructor(log: KeyLog, graph: DependencyGraph, nodeOf: (transaction: Transaction) => number) {
    this.#graph = graph;
    const nodes = new Set<number>();
    for (const { element, transaction } of log.appends.values()) {
      if (!log.places.has(element) && happened(transaction)) nodes.add(nodeOf(transaction));
    }
    this.#places = new Map([...nodes].map((node, place) => [node, place]));
  }

  /**
   * Orders the unread appends after `reader`, a transaction that read the longest known list and did not see
   * them.
   */
  follow(reader: number): void {
    if (this.#places.size === 0) return;
    const own = this.#places.get(reader);
    if (own === undefined) {
      this.#all ??= this.#before([...this.#places.keys()]);
      this.#graph.add(reader, this.#all, "rw");
      return;
    }
    // The reader is itself one of the writers, so it precedes only the other writers.
    this.#parts ??= this.#chains();
    const before = this.#parts.upTo[own - 1];
    const behind = this.#parts.from[own + 1];
    for (const part of [before, behind]) if (part !== undefined) this.#graph.add(reader, part, "rw");
  }

  /**
   * Orders the unread appends after `writer`, the transaction that appended the last element that was read.
   */
  followWriter(writer: number): void {
    for (const node of this.#places.keys()) this.#graph.add(writer, node, "unread");
  }

  #before(nodes: readonly number[]): number {
    const before = this.#graph.addNode();
    for (const node of nodes) this.#graph.add(before, node, "ww");
    return before;
  }

  #chains(): { readonly from: readonly number[]; readonly upTo: readonly number[] } {
    const chain = (nodes: readonly number[]): number[] => {
      const links: number[] = [];
      for (const node of nodes) links.push(this.#before([node, ...links.slice(-1)]));
      return links;
    };
    const nodes = [...this.#places.keys()];
    return { upTo: chain(nodes), from: chain(nodes.toReversed()).reverse() };
  }
}

/**
 * Whether a transaction is known to have happened: by its outcome, or because one of its appends was read.
 */
export function happened({ outcome, steps }: Transaction): boolean {
  if (outcome !== "unknown") return outcome === "ok";
  return steps.some((step) => !isRead(step) && step.log.places.has(step.element));
}

import type { Operation } from "../models/model.ts";
import type { Dependency } from "./anomaly.ts";
import { DependencyGraph } from "./dependency-graph.ts";
import { type Element, isRead, type KeyLog, type Read, type Transaction } from "./transaction.ts";
import { UnreadAppends } from "./unread-appends.ts";

/** The dependency graph of a history. Nodes whose index is at least the transaction count are auxiliary. */
export interface Dependencies {
  readonly graph: DependencyGraph;
  /** Returns the graph node of a transaction. */
  nodeOf(transaction: Transaction): number;
}

/**
 * Derives the dependencies between transactions. For each key, the transaction that appended an element comes
 * before the one that appended the next element (ww); the one that appended the last element of a list comes
 * before those that read this list (wr); and those that read a list come before the one that appended the
 * next element (rw). Appends that nobody read come after all that were read.
 */
export function dependenciesOf(
  operations: readonly Operation<Transaction>[],
  logs: Iterable<KeyLog>,
  realtime: boolean,
): Dependencies {
  const graph = new DependencyGraph(operations.length);
  const nodes = new Map(operations.map(({ call }, node) => [call, node]));
  const nodeOf = (transaction: Transaction): number => {
    const node = nodes.get(transaction);
    if (node === undefined) throw new RangeError("a transaction that did not happen has no dependencies");
    return node;
  };
  const add = (from: Transaction, to: Transaction, dependency: Dependency): void =>
    graph.add(nodeOf(from), nodeOf(to), dependency);

  const unread = new Map<KeyLog, UnreadAppends>();
  for (const log of logs) {
    for (let at = 1; at < log.order.length; at++) {
      const before = writerAt(log, at - 1);
      const after = writerAt(log, at);
      if (before !== undefined && after !== undefined) add(before, after, "ww");
    }
    const appends = new UnreadAppends(log, graph, nodeOf);
    unread.set(log, appends);
    const last = writerAt(log, log.order.length - 1);
    if (last !== undefined) appends.followWriter(nodeOf(last));
  }
  for (const { call: reader } of operations) {
    for (const read of reader.steps) {
      if (!isRead(read)) continue;
      const seen = lastSeen(read);
      if (seen !== undefined) add(seen, reader, "wr");
      const missed = writerAt(read.log, read.length);
      if (missed !== undefined) add(reader, missed, "rw");
      if (read.length === read.log.order.length) unread.get(read.log)?.follow(nodeOf(reader));
    }
  }
  if (realtime) addRealtime(operations, graph);
  return { graph, nodeOf };
}

/**
 * Returns the transaction that appended the element at the given position in the key's list. Returns
 * undefined if the position is out of range or the transaction did not commit.
 */
export function writerAt({ order, appends }: KeyLog, place: number): Transaction | undefined {
  const element: Element | undefined = order[place];
  const writer = element === undefined ? undefined : appends.get(element)?.transaction;
  return writer?.outcome === "failed" ? undefined : writer;
}

/**
 * Returns the transaction that appended the last element of a read, not counting the reader's own appends.
 */
export function lastSeen({ log, length, own }: Read): Transaction | undefined {
  return writerAt(log, length - own - 1);
}

/**
 * Adds real-time edges: a transaction precedes those that began after it ended. Edges implied by transitivity
 * are omitted, so each transaction gets at most as many as there were concurrent transactions.
 */
function addRealtime(operations: readonly Operation<Transaction>[], graph: DependencyGraph): void {
  const events = operations.flatMap(({ invokedAt, completedAt }, node) => [
    { at: invokedAt, node, begins: true },
    ...(completedAt === undefined ? [] : [{ at: completedAt, node, begins: false }]),
  ]);
  events.sort((a, b) => a.at - b.at);
  const before = new Map<number, readonly number[]>();
  let latest: readonly number[] = [];
  for (const { node, begins } of events) {
    if (begins) {
      before.set(node, latest);
      for (const earlier of latest) graph.add(earlier, node, "realtime");
    } else {
      const implied = new Set(before.get(node));
      before.delete(node);
      latest = [...latest.filter((earlier) => !implied.has(earlier)), node];
    }
  }
}

import type { Operation } from "../models/model.ts";
import type { Anomaly, CycleName, CycleStep, Dependency } from "./anomaly.ts";
import { type CycleEdge, CycleSearch, components } from "./cycles.ts";
import { dependenciesOf, lastSeen, writerAt } from "./dependencies.ts";
import { ALL_DEPENDENCIES, DEPENDENCY_BITS, type FinishedGraph } from "./dependency-graph.ts";
import { findDirtyReads } from "./dirty-reads.ts";
import { type Isolation, includes } from "./isolation.ts";
import type { ListLogs } from "./list-log.ts";
import { findLostUpdate } from "./lost-updates.ts";
import { withoutAdjacentAntiDependencies } from "./nonadjacent.ts";
import { type Element, isRead, type KeyLog, type Transaction } from "./transaction.ts";

const { ww, wr, rw, realtime, unread } = DEPENDENCY_BITS;

/**
 * Finds the anomalies that an isolation level forbids, as Elle does: in the reads, and as cycles in the
 * dependencies derived from them. Returns the strongest cycle, a lost update, and one read anomaly of each
 * name.
 */
export function findAnomalies(
  operations: readonly Operation<Transaction>[],
  logs: ListLogs,
  isolation: Isolation,
): Anomaly[] {
  const hasSnapshots = includes(isolation, "snapshot");
  const graph = dependenciesOf(operations, logs.logs, isolation === "strict-serializable").graph.finish();
  // Most histories have no cycle at all, and then one search is enough.
  const hasCycles = components(graph, ALL_DEPENDENCIES).length > 0;
  const anomalies = [
    // Cycles are derived from the order of each list, so they mean little if the reads disagree about it.
    logs.anomalies.find(({ name }) => name === "incompatible-order"),
    hasCycles ? findCycle(graph, operations, isolation) : undefined,
    hasCycles && hasSnapshots ? findLostUpdate(operations.map(({ call }) => call)) : undefined,
    hasSnapshots ? logs.nonRepeatableRead : undefined,
    ...logs.anomalies,
    ...findDirtyReads(operations),
  ].filter((anomaly) => anomaly !== undefined);
  return [...Map.groupBy(anomalies, ({ name }) => name).values()].flatMap((alike) => alike.slice(0, 1));
}

/** From the strongest anomaly to the weakest; those that do not depend on real time come first. */
const SEARCHES: readonly {
  readonly name: CycleName | `${CycleName}-realtime`;
  /** The weakest level that forbids it. */
  readonly from: Isolation;
  readonly kinds: number;
  /** A restriction on the anti-dependencies of the cycle: exactly one, or no two in a row. */
  readonly anti?: "single" | "nonadjacent";
}[] = [
  { name: "G0", from: "read-committed", kinds: ww | unread },
  { name: "G1c", from: "read-committed", kinds: ww | unread | wr },
  { name: "G-single", from: "snapshot", kinds: ww | unread | wr, anti: "single" },
  { name: "G-nonadjacent", from: "snapshot", kinds: ww | unread | wr | rw, anti: "nonadjacent" },
  { name: "G2", from: "serializable", kinds: ww | wr | rw },
  { name: "G0-realtime", from: "strict-serializable", kinds: ww | realtime },
  { name: "G1c-realtime", from: "strict-serializable", kinds: ww | wr | realtime },
  { name: "G-single-realtime", from: "strict-serializable", kinds: ww | wr | realtime, anti: "single" },
  { name: "G2-realtime", from: "strict-serializable", kinds: ALL_DEPENDENCIES },
];

function findCycle(
  graph: FinishedGraph,
  operations: readonly Operation<Transaction>[],
  isolation: Isolation,
): Anomaly | undefined {
  for (const { name, from, kinds, anti } of SEARCHES) {
    if (!includes(isolation, from)) break;
    const restricted = anti && withoutAdjacentAntiDependencies(graph, operations.length);
    // The search for a single anti-dependency is slow if there is no such cycle.
    if (restricted && components(restricted, kinds | rw).length === 0) continue;
    const searched = restricted && anti === "nonadjacent" ? restricted : graph;
    const edges = shortestCycle(searched, kinds, anti === "single");
    if (edges === undefined) continue;
    const cycle = stepsOf(
      edges.map(({ node, bit }) => ({ node: node % graph.nodes, bit })),
      operations,
    );
    const antis = cycle.filter(({ dependency }) => dependency === "rw").length;
    const isLostUpdate = antis > 0 && cycle.length === 2 && !name.endsWith("-realtime");
    const lostUpdate = isLostUpdate ? findLostUpdate(cycle.map(({ transaction }) => transaction)) : undefined;
    // The search for G-single is bounded, so the next one can still find such a cycle.
    return (
      lostUpdate ?? { kind: "cycle", name: anti === "nonadjacent" && antis === 1 ? "G-single" : name, cycle }
    );
  }
  return undefined;
}

function shortestCycle(graph: FinishedGraph, kinds: number, single: boolean): CycleEdge[] | undefined {
  const cycles = components(graph, single ? kinds | rw : kinds).flatMap((component) => {
    const search = new CycleSearch(graph, component);
    const cycle = single ? search.shortestWithOne(rw, kinds) : search.shortest(kinds);
    return cycle === undefined ? [] : [cycle];
  });
  return cycles.sort((a, b) => a.length - b.length)[0];
}

/**
 * The transactions of a cycle. Auxiliary nodes are skipped: the dependency leads on to the next transaction.
 */
function stepsOf(edges: readonly CycleEdge[], operations: readonly Operation<Transaction>[]): CycleStep[] {
  const steps = edges.flatMap(({ node, bit }) => {
    const transaction = operations[node]?.call;
    return transaction === undefined ? [] : [{ transaction, dependency: dependencyOf(bit) }];
  });
  return steps.map(({ transaction, dependency }, at) => {
    const next = (at + 1) % steps.length;
    const why = reasonOf(transaction, steps[next]?.transaction ?? transaction, dependency, `T${next + 1}`);
    return { transaction, dependency, why };
  });
}

function dependencyOf(bit: number): Dependency {
  switch (bit) {
    case ww:
    case unread:
      return "ww";
    case wr:
      return "wr";
    case rw:
      return "rw";
    default:
      return "realtime";
  }
}

/** Explains why one transaction precedes another, which is called `name`. */
function reasonOf(first: Transaction, second: Transaction, dependency: Dependency, name: string): string {
  switch (dependency) {
    case "ww":
      for (const step of first.steps) {
        if (isRead(step)) continue;
        const { log, element } = step;
        const place = log.places.get(element);
        if (place === undefined || writerAt(log, place + 1) !== second) continue;
        return `appended ${element} to ${log.name} right before ${name} appended ${log.order[place + 1]}`;
      }
      for (const step of second.steps) {
        if (isRead(step) || step.log.places.has(step.element)) continue;
        const { order, name: key } = step.log;
        if (writerAt(step.log, order.length - 1) !== first) continue;
        return `appended ${order.at(-1)} to ${key}, which was read without the ${step.element} that ${name} appended`;
      }
      return `appended before ${name} did`;
    case "wr":
      for (const step of second.steps) {
        if (!isRead(step) || lastSeen(step) !== first) continue;
        return `appended ${step.log.order[step.length - step.own - 1]} to ${step.log.name}, which ${name} read`;
      }
      return `appended what ${name} read`;
    case "rw":
      for (const step of first.steps) {
        if (!isRead(step)) continue;
        const missed = second.steps.find(
          (other) => !isRead(other) && other.log === step.log && !has(step.log, step.length, other.element),
        );
        if (missed === undefined || isRead(missed)) continue;
        return `read ${step.log.name} without ${missed.element}, which ${name} appended`;
      }
      return `read before ${name} appended`;
    case "realtime":
      return `had ended before ${name} began`;
  }
}

/** Whether the first `length` elements of the key's list include the element. */
function has({ places }: KeyLog, length: number, element: Element): boolean {
  return (places.get(element) ?? length) < length;
}

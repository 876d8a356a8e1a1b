import type { Operation } from "../models/model.js";
import type { Anomaly, CycleName, CycleStep, Dependency } from "./anomaly.js";
import { type CycleEdge, CycleSearch, components } from "./cycles.js";
import { dependenciesOf, lastSeen, writerAt } from "./dependencies.js";
import { ALL_DEPENDENCIES, DEPENDENCY_BITS, type FinishedGraph } from "./dependency-graph.js";
import type { ListLogs } from "./list-log.js";
import { type Element, isRead, type KeyLog, type Transaction } from "./transaction.js";

const { ww, wr, rw, realtime } = DEPENDENCY_BITS;

/**
 * Finds anomalies as Elle does: in the reads, and as cycles in the dependencies derived from them. With
 * `isRealtime`, a transaction that ended before another began must come first (strict serializability).
 * Returns one read anomaly of each name, and the strongest cycle.
 */
export function findAnomalies(
  operations: readonly Operation<Transaction>[],
  logs: ListLogs,
  isRealtime: boolean,
): Anomaly[] {
  const reads = [...logs.anomalies, ...dirtyReads(operations)];
  const named = new Map(reads.map((anomaly) => [anomaly.name, anomaly]));
  const cycle = findCycle(operations, logs, isRealtime);
  return cycle === undefined ? [...named.values()] : [cycle, ...named.values()];
}

function* dirtyReads(operations: readonly Operation<Transaction>[]): Iterable<Anomaly> {
  // Reads of a key are prefixes of the same list, so each element needs to be checked only once.
  const checked = new Map<object, number>();
  for (const { call: transaction } of operations) {
    for (const step of transaction.steps) {
      if (!isRead(step)) continue;
      const { log, length, own } = step;
      for (let at = checked.get(log) ?? 0; at < length; at++) {
        const element = log.order[at] ?? "";
        const append = log.appends.get(element);
        const read = `it read ${log.name} with ${element}, which`;
        if (append === undefined) {
          yield { kind: "read", name: "phantom", transaction, why: `${read} no transaction appended` };
        } else if (append.transaction.outcome === "failed") {
          const why = `${read} was appended by the aborted transaction of line ${append.transaction.line}`;
          yield { kind: "read", name: "G1a", transaction, why };
        }
      }
      checked.set(log, Math.max(checked.get(log) ?? 0, length));
      const last = log.appends.get(log.order[length - 1] ?? "");
      if (own === 0 && last?.isIntermediate === true && last.transaction !== transaction) {
        const why = `it read ${log.name} up to ${last.element}, after which the transaction of line ${last.transaction.line} appended more`;
        yield { kind: "read", name: "G1b", transaction, why };
      }
    }
  }
}

/** From the strongest anomaly to the weakest; those that do not depend on real time come first. */
const SEARCHES: readonly {
  readonly name: CycleName | `${CycleName}-realtime`;
  readonly kinds: number;
  /** Whether the cycle has exactly one anti-dependency. */
  readonly single: boolean;
}[] = [
  { name: "G0", kinds: ww, single: false },
  { name: "G1c", kinds: ww | wr, single: false },
  { name: "G-single", kinds: ww | wr, single: true },
  { name: "G2", kinds: ww | wr | rw, single: false },
  { name: "G0-realtime", kinds: ww | realtime, single: false },
  { name: "G1c-realtime", kinds: ww | wr | realtime, single: false },
  { name: "G-single-realtime", kinds: ww | wr | realtime, single: true },
  { name: "G2-realtime", kinds: ALL_DEPENDENCIES, single: false },
];

function findCycle(
  operations: readonly Operation<Transaction>[],
  logs: ListLogs,
  isRealtime: boolean,
): Anomaly | undefined {
  const graph = dependenciesOf(operations, logs.logs, isRealtime).graph.finish();
  // Most histories have no cycle at all, and then one search is enough.
  if (components(graph, ALL_DEPENDENCIES).length === 0) return undefined;
  for (const { name, kinds, single } of SEARCHES) {
    const edges = shortestCycle(graph, kinds, single);
    if (edges !== undefined) return { kind: "cycle", name, cycle: stepsOf(edges, operations) };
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

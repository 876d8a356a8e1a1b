import { canonical } from "../history/canonical.ts";
import { HistoryError } from "../history/history-error.ts";
import type { Invocation } from "../history/invocation.ts";
import type { Notes } from "../history/notes.ts";
import { list, returnedBy, unknownFunction } from "../history/values.ts";
import type { Anomaly } from "./anomaly.ts";
import {
  type Append,
  describeAround,
  describeList,
  type Element,
  type KeyLog,
  type Read,
  type Transaction,
  type WholeRead,
} from "./transaction.ts";

interface GrowingLog extends KeyLog {
  readonly order: Element[];
  readonly places: Map<Element, number>;
  readonly appends: Map<Element, Append>;
  lastRead: WholeRead | undefined;
  /** The transaction that read all of `order`. */
  longestReader: Transaction | undefined;
}

/** What a transaction has done to a key so far. */
interface OwnView {
  /** The transaction's own appends to the key. */
  readonly appended: Append[];
  /** The length of the longest list that the transaction read, excluding its own appends. */
  prefixLength: number | undefined;
}

/**
 * Accumulates the reads and appends of list transactions. Each read is immediately compared with the longest
 * list seen and stored only as a length, so memory holds just the transactions and one list per key.
 */
export class ListLogs {
  /** The lists, indexed by object key (if the history has several objects) and then by list key. */
  readonly #objects = new Map<number | string | undefined, Map<number | string, GrowingLog>>();
  readonly #anomalies: Anomaly[] = [];
  /** The first transaction whose reads of one key differ, which only read committed allows. */
  nonRepeatableRead: Anomaly | undefined;

  /** The anomalies found so far in the reads alone. */
  get anomalies(): readonly Anomaly[] {
    return this.#anomalies;
  }

  /** Every key's list. */
  get logs(): Iterable<KeyLog> {
    return [...this.#objects.values()].flatMap((logs) => [...logs.values()]);
  }

  /**
   * Reads a transaction: `txn` of `[["append", key, element], ["r", key, list]]`. Throws a HistoryError for
   * anything else, and for an element that was appended to the key before, since then reads do not tell who
   * wrote what.
   */
  add(invocation: Invocation, notes: Notes): Transaction {
    const { invoke, line, completion } = invocation;
    if (invoke.f !== "txn") throw unknownFunction(invocation, "txn");
    const type = completion?.event.type ?? "info";
    const outcome = type === "ok" ? "ok" : type === "fail" ? "failed" : "unknown";
    const rawSteps = outcome === "ok" ? stepsOf(invocation) : invoke.value;
    const atLine = outcome === "ok" ? (completion?.line ?? line) : line;
    if (outcome === "ok" && !hasSameSteps(invoke.value, rawSteps)) notes.add("changedSteps", atLine);
    const steps: (Append | Read)[] = [];
    const transaction: Transaction = { outcome, line, steps };
    const views = new Map<GrowingLog, OwnView>();
    for (const step of list(rawSteps, atLine)) {
      const parts = list(step, atLine);
      const [f, key, value] = parts;
      if (parts.length > 3 || (outcome === "ok" && value === undefined)) throw invalidStep(step, atLine);
      const log = this.#logOf(invoke.key, key, atLine);
      const view = views.getOrInsertComputed(log, () => ({ appended: [], prefixLength: undefined }));
      if (f === "append" || f === ":append") {
        const write = append(log, elementOf(value, atLine), transaction, view, atLine);
        steps.push(write);
        if ((log.places.get(write.element) ?? Number.POSITIVE_INFINITY) < (view.prefixLength ?? 0)) {
          const why = `it read ${log.name} with ${write.element}, which it appended only later`;
          this.#anomalies.push({ kind: "read", name: "internal", transaction, why });
        }
      } else if (f !== "r" && f !== ":r") {
        throw invalidStep(step, atLine);
      } else if (outcome === "ok") {
        const elements =
          value === null ? [] : list(value, atLine).map((element) => elementOf(element, atLine));
        const read = this.#read(log, { transaction, invokedAt: invocation.position, elements }, view);
        if (read !== undefined) steps.push(read);
      }
    }
    return transaction;
  }

  #logOf(object: number | string | undefined, key: unknown, line: number): GrowingLog {
    if (typeof key !== "number" && typeof key !== "string") {
      throw new HistoryError(line, `expected a key as number or string, found ${canonical(key)}`);
    }
    const logs = this.#objects.getOrInsertComputed(object, () => new Map());
    let log = logs.get(key);
    if (log === undefined) {
      const name = object === undefined ? String(key) : `${object}/${key}`;
      log = {
        name,
        order: [],
        places: new Map(),
        appends: new Map(),
        lastRead: undefined,
        longestReader: undefined,
      };
      logs.set(key, log);
    }
    return log;
  }

  /**
   * Records a read. A list that contradicts other reads or its own transaction is reported as an anomaly, and
   * yields no dependencies.
   */
  #read(log: GrowingLog, read: WholeRead, view: OwnView): Read | undefined {
    const { transaction, invokedAt, elements } = read;
    const own = view.appended.length;
    const prefixLength = elements.length - own;
    const reportAnomaly = (anomaly: Anomaly): undefined => {
      this.#anomalies.push(anomaly);
      transaction.invalidReads ??= [];
      transaction.invalidReads.push({
        after: transaction.steps.length,
        text: `r ${log.name} ${describeList(elements)}`,
      });
      return undefined;
    };
    const shown = (): string => `read ${log.name} as ${describeList(elements)}`;
    if (
      prefixLength < 0 ||
      view.appended.some(({ element }, at) => elements[prefixLength + at] !== element)
    ) {
      const why = `it ${shown()}, missing its own earlier appends`;
      return reportAnomaly({ kind: "read", name: "internal", transaction, why });
    }
    if (view.prefixLength !== undefined && view.prefixLength !== prefixLength) {
      const why = `it ${shown()}, after it had read another list (a non-repeatable read)`;
      this.nonRepeatableRead ??= { kind: "read", name: "internal", transaction, why };
    }
    view.prefixLength = Math.max(prefixLength, view.prefixLength ?? 0);
    if (invokedAt >= (log.lastRead?.invokedAt ?? 0)) log.lastRead = read;
    const { order, longestReader = transaction } = log;
    const common = Math.min(order.length, elements.length);
    for (let at = 0; at < common; at++) {
      if (elements[at] === order[at]) continue;
      const why = (list: readonly Element[]): string =>
        `it read ${list[at]} as element ${at + 1} of ${log.name}: ${describeAround(list, at)}`;
      return reportAnomaly({
        kind: "pair",
        name: "incompatible-order",
        pair: [
          { transaction: longestReader, why: why(order) },
          { transaction, why: why(elements) },
        ],
      });
    }
    if (elements.length > order.length) {
      if (new Set(elements).size < elements.length)
        return reportAnomaly({ kind: "read", name: "duplicate-elements", transaction, why: `it ${shown()}` });
      log.longestReader = transaction;
      for (const element of elements.slice(common)) {
        log.places.set(element, order.length);
        order.push(element);
      }
    }
    return { log, length: elements.length, own };
  }
}

/**
 * Returns a transaction's steps. For a successful transaction they come from the completion, which includes
 * the values read.
 */
function stepsOf(invocation: Invocation): unknown {
  const { invoke, completion } = invocation;
  const isRead = (step: unknown): boolean => Array.isArray(step) && (step[0] === "r" || step[0] === ":r");
  if (Array.isArray(invoke.value) && !invoke.value.some(isRead))
    return completion?.event.value ?? invoke.value;
  return returnedBy(invocation, "ok");
}

/** Whether a completion repeats the steps of its invocation, if that has any, apart from what they read. */
function hasSameSteps(invoked: unknown, completed: unknown): boolean {
  if (!Array.isArray(invoked) || !Array.isArray(completed)) return true;
  return (
    invoked.length === completed.length &&
    invoked.every((step, at) => {
      const other = completed[at];
      const isRead = step?.[0] === "r" || step?.[0] === ":r";
      return step?.[0] === other?.[0] && step?.[1] === other?.[1] && (isRead || step?.[2] === other?.[2]);
    })
  );
}

function invalidStep(step: unknown, line: number): HistoryError {
  return new HistoryError(
    line,
    `expected ["append", key, element] or ["r", key, list], found ${canonical(step)}`,
  );
}

function append(
  log: GrowingLog,
  element: Element,
  transaction: Transaction,
  { appended }: OwnView,
  line: number,
): Append {
  const earlier = log.appends.get(element);
  if (earlier !== undefined) {
    throw new HistoryError(
      line,
      `expected an element that is appended to ${log.name} only once, found ${element}, appended by the transaction ` +
        `of line ${earlier.transaction.line} too`,
    );
  }
  const previous = appended.at(-1);
  if (previous !== undefined) previous.isIntermediate = true;
  const write: Append = { log, element, transaction, previous: previous?.element, isIntermediate: false };
  log.appends.set(element, write);
  appended.push(write);
  return write;
}

function elementOf(value: unknown, line: number): Element {
  if (typeof value === "string" || (typeof value === "number" && Number.isFinite(value))) return value;
  throw new HistoryError(line, `expected an element as number or string, found ${canonical(value)}`);
}

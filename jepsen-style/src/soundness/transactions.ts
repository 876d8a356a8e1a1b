import { readHistory } from "../history/operations.ts";
import type { Operation } from "../models/model.ts";
import { type Random, seededRandom } from "../random/seeded-random.ts";
import type { Isolation } from "../transactions/isolation.ts";
import { findAnomalies } from "../transactions/list-append.ts";
import { ListLogs } from "../transactions/list-log.ts";
import type { Comparison } from "./comparison.ts";
import { isLinearizableByDefinition } from "./definition.ts";
import { generateHistory, type Shape } from "./generated-history.ts";
import type { ObjectReference } from "./reference.ts";

/** An append, or a read with its result. */
export type Step = readonly ["append", string, string] | readonly ["r", string, readonly string[]];

/** A transaction on lists, as a single call on one object that holds all lists. */
export interface TransactionCall {
  readonly f: "txn";
  readonly steps: readonly Step[];
}

const KEYS = ["x", "y"];

/**
 * Lists that transactions read and append to, in one object: its linearizability is strict serializability.
 */
const listsReference: ObjectReference<TransactionCall> = {
  initial: "{}",
  silent: [],
  draw: (random, _, value) => ({
    f: "txn",
    steps: Array.from({ length: 1 + random.below(3) }, (_, at) => {
      const key = random.pick(KEYS);
      return random.chance(0.5) ? ["r", key, []] : ["append", key, `${value}.${at}`];
    }),
  }),
  apply: (state, call) => {
    const lists = new Map(Object.entries(JSON.parse(state) as Record<string, string[]>));
    const steps = call.steps.map((step): Step => {
      const [f, key, value] = step;
      const held = lists.get(key) ?? [];
      if (f === "r") return [f, key, held];
      lists.set(key, [...held, value]);
      return step;
    });
    return { call: { ...call, steps }, state: JSON.stringify(Object.fromEntries([...lists].sort())) };
  },
  // A transaction with an unknown outcome has no read results.
  forget: (call) => ({ ...call, steps: call.steps.filter(([f]) => f === "append") }),
};

/** A final transaction that reads every list, which reveals all appends and their order. */
const readAll: TransactionCall = { f: "txn", steps: KEYS.map((key) => ["r", key, []]) };

/** Generates a strictly serializable history. By default, the last transaction reads all keys. */
export function generateTransactions(
  random: Random,
  shape: Shape,
  hasLast = true,
): Operation<TransactionCall>[] {
  const reference = hasLast ? { ...listsReference, last: readAll } : listsReference;
  return generateHistory(reference, random, { ...shape, keys: 1, values: shape.operations });
}

/** Corrupts one read in the history, by dropping an element or substituting another transaction's result. */
function confuseRead(
  random: Random,
  operations: readonly Operation<TransactionCall>[],
): Operation<TransactionCall>[] {
  const reads = operations.flatMap(({ call, completedAt }) =>
    completedAt === undefined ? [] : call.steps.filter(([f]) => f === "r"),
  );
  if (reads.length === 0) return [...operations];
  const victim = random.pick(reads);
  const [, victimKey, seen] = victim;
  const others = reads.flatMap(([f, key, list]) => (f === "r" && key === victimKey ? [list] : []));
  const list = random.chance(0.4) && Array.isArray(seen) ? seen.slice(0, -1) : random.pick(others);
  return operations.map((one) => {
    const steps = one.call.steps.map((step): Step => (step === victim ? ["r", victimKey, list] : step));
    return { ...one, call: { ...one.call, steps } };
  });
}

/** Formats the history as JSON Lines. */
export function writeTransactions(operations: readonly Operation<TransactionCall>[]): string {
  const events = operations.flatMap(({ id, call, invokedAt, completedAt }) => {
    const invoked = {
      process: id,
      type: "invoke",
      f: "txn",
      value: call.steps.map(([f, key, value]) => [f, key, f === "r" ? null : value]),
    };
    const event = { at: invokedAt, event: invoked };
    return completedAt === undefined
      ? [event]
      : [event, { at: completedAt, event: { ...invoked, type: "ok", value: call.steps } }];
  });
  return events
    .sort((a, b) => a.at - b.at)
    .map(({ event }) => JSON.stringify(event))
    .join("\n");
}

/** The names of the anomalies in a history of transactions, in any format. */
export function anomaliesIn(history: string, isolation: Isolation = "strict-serializable"): string[] {
  const logs = new ListLogs();
  const { operations } = readHistory(history, (invocation, _, notes) => logs.add(invocation, notes));
  return findAnomalies(operations, logs, isolation).map(({ name }) => name);
}

/** Checks a small transaction history with both dependency analysis and brute force. */
export function compareTransactions(seed: number): Comparison {
  const random = seededRandom(seed);
  const shape = {
    operations: 2 + random.below(4),
    clients: 2 + random.below(3),
    keys: 1,
    values: 0,
    indeterminate: random.below(3) * 0.15,
  };
  // Half of the histories lack the final read of every list, so that lost appends which nobody read are tried
  // as well.
  const generated = generateTransactions(random, shape, random.chance(0.5));
  const operations = random.chance(0.3) ? generated : confuseRead(random, generated);
  const history = writeTransactions(operations);
  return {
    found: anomaliesIn(history).length === 0 ? "ok" : "illegal",
    expected: isLinearizableByDefinition(listsReference, operations) ? "ok" : "illegal",
    describe: () => history,
  };
}

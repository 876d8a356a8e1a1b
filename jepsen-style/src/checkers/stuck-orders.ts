import { ILLEGAL, type Model, type Operation } from "../models/model.ts";
import { checkLinearizability } from "./linearizability.ts";

/** Maximum number of orders to try. A minimised history has few. */
const ORDERS_TRIED_MAX = 20_000;

/**
 * Above this number of operations, only one order is searched for, because each step of the full search
 * copies all remaining operations.
 */
const OPERATIONS_MAX = 100;

/** Maximum number of candidates in the search for a single order. */
const STEPS_MAX = 5_000_000;

/** Maximum number of orders to return. */
const ORDERS_REPORTED_MAX = 4;

/** A partial linearization that no remaining operation can extend. */
export interface StuckOrder<Call> {
  /** The operations, in the order in which they took effect. */
  readonly order: readonly Operation<Call>[];
  /** A description of the state after these operations. */
  readonly state: string;
  /** The operations that would have to follow, but whose results are impossible in that state. */
  readonly blocked: readonly Operation<Call>[];
  /** Why each of them is impossible; empty if the model does not tell. */
  readonly reasons: readonly string[];
}

/**
 * Tries all orders of a minimised illegal history on one object, and returns those that cannot be extended,
 * longest first. For a larger history, returns only the longest order, or none if the search takes too long.
 */
export function stuckOrders<Call>(
  model: Model<Call>,
  operations: readonly Operation<Call>[],
): StuckOrder<Call>[] {
  if (operations.length > OPERATIONS_MAX) return longestOrder(model, operations);
  const machine = model.compile(operations);
  const found: StuckOrder<Call>[] = [];
  const seen = new Set<string>();
  const order: number[] = [];
  let lookedAt = 0;
  const place = (state: number, left: readonly number[]): void => {
    const configuration = `${state} ${left.join(" ")}`;
    lookedAt += 1;
    if (seen.has(configuration) || lookedAt > ORDERS_TRIED_MAX) return;
    seen.add(configuration);
    const end = Math.min(...left.map((op) => operations[op]?.completedAt ?? Number.POSITIVE_INFINITY));
    const window = left.filter((op) => (operations[op]?.invokedAt ?? 0) < end);
    let goesOn = false;
    for (const op of window) {
      const after = machine.step(state, op);
      const isKnown = operations[op]?.completedAt !== undefined;
      // An indeterminate operation is worth placing only if it changes the state.
      if (after === ILLEGAL || (!isKnown && after === state)) continue;
      goesOn = true;
      order.push(op);
      place(
        after,
        left.filter((other) => other !== op),
      );
      order.pop();
    }
    if (goesOn) return;
    const placed = order.flatMap((op) => operations[op] ?? []);
    const calls = placed.map(({ call }) => call);
    const blocked = window
      .flatMap((op) => operations[op] ?? [])
      .filter(({ completedAt }) => completedAt !== undefined);
    const reasons = blocked.flatMap(({ call }) => model.mismatch?.(calls, call) ?? []);
    found.push({ order: placed, state: model.describeStateAfter(calls), blocked, reasons });
  };
  place(
    machine.initial,
    operations.map((_, op) => op),
  );
  return found.sort((a, b) => b.order.length - a.order.length).slice(0, ORDERS_REPORTED_MAX);
}

function longestOrder<Call>(model: Model<Call>, operations: readonly Operation<Call>[]): StuckOrder<Call>[] {
  const verdict = checkLinearizability(model, operations, { partitionStepsMax: STEPS_MAX });
  if (verdict.kind !== "illegal" || verdict.refutation.blocked === undefined) return [];
  const { longestPrefix, state, blocked, mismatch } = verdict.refutation;
  return [
    { order: longestPrefix, state, blocked: [blocked], reasons: mismatch === undefined ? [] : [mismatch] },
  ];
}

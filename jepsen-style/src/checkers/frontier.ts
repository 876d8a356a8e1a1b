import type { StateGroups } from "../models/model.ts";

/** An order of operations as a linked list, last operation first. Orders share their beginnings. */
export interface Trail {
  readonly op: number;
  readonly previous: Trail | undefined;
}

/** How many unknown operations of each kind an order has used. Missing elements are 0. */
export type Usage = readonly number[];

/** The result of an order of operations. */
export interface Reached {
  readonly state: number;
  /** The running operations that the order includes, as one bit for each slot. */
  readonly done: number;
  readonly used: Usage;
  /** The number of unknown operations used. If not all orders can be kept, the cheapest are. */
  readonly cost: number;
  readonly trail: Trail | undefined;
  /** Set once another order makes it redundant. */
  isReplaced: boolean;
}

/** How a frontier limits the orders that differ only in the unknown operations that they used. */
export interface Precision {
  /** How many such orders it keeps. */
  readonly width: number;
  /** What it does with one more. */
  readonly overflow: "drop" | "merge";
}

/**
 * A set of orders, grouped by their state and their operations with a known outcome. Within a group:
 *
 * - An order is dominated, and skipped, if another has used no more unknown operations of any kind. This
 *   loses nothing: unknown operations are optional and never expire, so whatever can follow the first order
 *   can follow the other.
 * - `drop` discards the most expensive order beyond the width. All remaining orders are real, so a sweep that
 *   reaches the end proves the history legal.
 * - `merge` replaces two orders by one that has used only what both have used, so that an unknown operation
 *   may take effect again. The result dominates both, so a sweep that fails proves the history illegal.
 */
export class Frontier {
  /** Whether no order was ever dropped or merged, so that both verdicts are proofs. */
  isExact = true;
  /** The number of orders compared so far. */
  work = 0;
  readonly #precision: Precision;
  readonly #masks: number;
  readonly #states: StateGroups | undefined;
  #groups = new Map<number, Reached[]>();

  constructor(precision: Precision, slots: number, states: StateGroups | undefined) {
    this.#states = states;
    this.#precision = precision;
    this.#masks = 1 << slots;
  }

  /** Whether `add` would certainly drop such an order. This saves building it. */
  wouldDrop(state: number, done: number, cost: number): boolean {
    const { width, overflow } = this.#precision;
    if (this.isExact || overflow === "merge") return false;
    const group = this.#groups.get(this.#keyOf(state, done));
    return group !== undefined && group.length === width && cost >= (group[width - 1]?.cost ?? 0);
  }

  /** Adds an order. Returns the order that stands for it, or undefined if the set did not change. */
  add(order: Reached): Reached | undefined {
    const key = this.#keyOf(order.state, order.done);
    const group = this.#groups.get(key);
    if (group === undefined) {
      this.#groups.set(key, [order]);
      return order;
    }
    this.work += group.length;
    for (const other of group) if (isWithin(other.used, order.used)) return undefined;
    let kept = 0;
    for (const other of group) {
      if (isWithin(order.used, other.used)) other.isReplaced = true;
      else group[kept++] = other;
    }
    while (group.length > kept) group.pop();
    const worst = group[this.#precision.width - 1];
    if (worst !== undefined) {
      this.isExact = false;
      if (this.#precision.overflow === "drop" && order.cost >= worst.cost) return undefined;
      worst.isReplaced = true;
      group.pop();
      if (this.#precision.overflow === "merge") return this.add(merged(order, worst));
    }
    // Keep the group sorted by cost.
    group.push(order);
    if (order.cost < (group.at(-2)?.cost ?? 0)) group.sort((a, b) => a.cost - b.cost);
    return order;
  }

  /** Removes all orders. */
  clear(): void {
    this.#groups = new Map();
  }

  #keyOf(state: number, done: number): number {
    return (this.#states?.of(state) ?? state) * this.#masks + done;
  }
}

function isWithin(some: Usage, all: Usage): boolean {
  if (some === all) return true;
  for (let kind = 0; kind < some.length; kind++) {
    if ((some[kind] ?? 0) > (kind < all.length ? (all[kind] ?? 0) : 0)) return false;
  }
  return true;
}

function merged(a: Reached, b: Reached): Reached {
  const { state, done, cost, trail } = a.cost < b.cost ? a : b;
  const used = a.used.map((count, kind) => Math.min(count, b.used[kind] ?? 0));
  return { state, done, used, cost, trail, isReplaced: false };
}

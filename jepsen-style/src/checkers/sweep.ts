import { ILLEGAL, type Machine } from "../models/model.ts";
import { Frontier, type Precision, type Reached, type Trail, type Usage } from "./frontier.ts";
import type { Schedule } from "./schedule.ts";
import type { LongestPrefix } from "./search.ts";
import { UnknownOperations } from "./unknown-operations.ts";

/** The most concurrent operations that a sweep supports. A state and a bit for each must fit a double. */
export const SLOTS_MAX = 28;

/** Memory for an order besides its usage, in 32-bit words. */
const ORDER_WORDS = 48;

const FREE = -1;

/**
 * Lowe's just-in-time linearization: one pass through the history, which keeps every order that explains it
 * so far. At each completion, orders that lack the completed operation are extended until they include it.
 * Whatever could follow it can also be added at a later completion.
 *
 * A sweep applies rules 1 to 4 of the depth-first search. Unlike that search, it has all orders that reach a
 * point at the same time, so it can keep just those that used the fewest unknown operations: see
 * {@link Frontier}.
 */
export class Sweep {
  /** `passed` and `failed` are proofs only as far as the precision allows. */
  status: "open" | "passed" | "failed" = "open";
  /** The number of completions that some order explains. */
  completions = 0;
  readonly precision: Precision;
  readonly #machine: Machine;
  readonly #events: Schedule["events"];
  readonly #unknown: UnknownOperations;
  readonly #frontier: Frontier;
  /** The running operation in each slot, or FREE. */
  readonly #running: Int32Array;
  /** The slots of the running read-only operations, as bits. */
  #reads = 0;
  #position = 0;
  /** The bit of the operation that is completing. */
  #goal = 0;
  /** The orders found for this completion. Those before `#extended` have been extended. */
  #orders: Reached[];
  #extended = 1;
  #work = 0;

  constructor(machine: Machine, { events, slots }: Schedule, precision: Precision) {
    this.precision = precision;
    this.#machine = machine;
    this.#events = events;
    this.#unknown = new UnknownOperations(machine);
    this.#frontier = new Frontier(precision, slots, machine.groups);
    this.#running = new Int32Array(slots).fill(FREE);
    this.#orders = [
      { state: machine.initial, done: 0, used: [], cost: 0, trail: undefined, isReplaced: false },
    ];
  }

  /** Whether the sweep has neither dropped nor merged an order. */
  get isExact(): boolean {
    return this.#frontier.isExact;
  }

  /** The number of transitions tried and orders compared so far. */
  get work(): number {
    return this.#work + this.#unknown.work + this.#frontier.work;
  }

  /** An estimate of the memory in use, in 32-bit words, without the model's states. */
  get memoryWords(): number {
    return this.#orders.length * (ORDER_WORDS + 2 * this.#unknown.byKind.length) + this.#unknown.words;
  }

  /** After a failure: the cheapest order that reached the last completion, and is among those the longest. */
  get longest(): LongestPrefix {
    const best = this.#orders.reduce((a, b) =>
      (b.cost - a.cost || bitCount(a.done) - bitCount(b.done)) < 0 ? b : a,
    );
    const order: number[] = [];
    for (let link = best.trail; link !== undefined; link = link.previous) order.push(link.op);
    const blocked = this.#events[this.#position - 1]?.op ?? 0;
    return { order: order.reverse(), definite: this.completions + bitCount(best.done), blocked };
  }

  /** Extends one order, or moves on to the next completion. */
  step(): void {
    const order = this.#orders[this.#extended];
    if (order === undefined) {
      this.#nextCompletion();
      return;
    }
    this.#extended += 1;
    if (order.isReplaced || (order.done & this.#goal) !== 0) return;
    this.#tryRunning(order);
    this.#tryUnknown(order);
  }

  #nextCompletion(): void {
    const goal = this.#goal;
    const survivors = this.#orders.filter(({ done, isReplaced }) => !isReplaced && (done & goal) === goal);
    if (survivors.length === 0) {
      this.status = "failed";
      return;
    }
    if (goal !== 0) {
      this.completions += 1;
      this.#running[31 - Math.clz32(goal)] = FREE;
      this.#reads &= ~goal;
    }
    if (!this.#invokeUntilCompletion()) {
      this.status = "passed";
      return;
    }
    this.#frontier.clear();
    this.#orders = [];
    this.#extended = 0;
    for (const { state, done, used, cost, trail } of survivors) {
      this.#add(state, done & ~goal, used, cost, trail);
    }
  }

  /** Returns false if no completion is left. */
  #invokeUntilCompletion(): boolean {
    for (let event = this.#events[this.#position++]; event; event = this.#events[this.#position++]) {
      const { kind, op, slot } = event;
      switch (kind) {
        case "invoke-unknown":
          this.#unknown.invoke(op);
          break;
        case "invoke":
          this.#running[slot] = op;
          if (this.#machine.readOnly(op)) this.#reads |= 1 << slot;
          break;
        case "complete":
          this.#goal = 1 << slot;
          return true;
      }
    }
    return false;
  }

  #tryRunning({ state, done, used, cost, trail }: Reached): void {
    for (let slot = 0; slot < this.#running.length; slot++) {
      const op = this.#running[slot] ?? FREE;
      if (op === FREE || (done & (1 << slot)) !== 0) continue;
      const after = this.#machine.step(state, op);
      if (after !== ILLEGAL) this.#add(after, done | (1 << slot), used, cost, { op, previous: trail });
    }
    this.#work += this.#running.length;
  }

  #tryUnknown({ state, done, used, cost, trail }: Reached): void {
    const effects = this.#unknown.effectsIn(state);
    const { byKind } = this.#unknown;
    for (let kind = 0; kind < byKind.length; kind++) {
      const after = effects.after[kind] ?? ILLEGAL;
      if (after === ILLEGAL) continue;
      this.#work += 1;
      const count = used[kind] ?? 0;
      const op = byKind[kind]?.[count];
      if (op === undefined) continue;
      if (!this.#unknown.dependOn(effects, kind) && !this.#runningDependOn(state, after, done)) continue;
      if (this.#frontier.wouldDrop(after, done | this.#legalReads(after, done), cost + 1)) continue;
      const more = used.slice();
      while (more.length < kind) more.push(0);
      more[kind] = count + 1;
      this.#add(after, done, more, cost + 1, { op, previous: trail });
    }
  }

  /** Rule 3: whether a running operation is legal in `after`, and has another effect than in `state`. */
  #runningDependOn(state: number, after: number, done: number): boolean {
    for (let slot = 0; slot < this.#running.length; slot++) {
      const op = this.#running[slot] ?? FREE;
      if (op === FREE || (done & (1 << slot)) !== 0) continue;
      const then = this.#machine.step(after, op);
      if (then !== ILLEGAL && then !== this.#machine.step(state, op)) return true;
    }
    return false;
  }

  /** Rule 1: the slots of the read-only operations that are taken at once in this state. */
  #legalReads(state: number, done: number): number {
    let legal = 0;
    for (let left = this.#reads & ~done; left !== 0; left &= left - 1) {
      if (this.#machine.step(state, this.#lowest(left)) === state) legal |= left & -left;
    }
    return legal;
  }

  #add(state: number, done: number, used: Usage, cost: number, before: Trail | undefined): void {
    const reads = this.#legalReads(state, done);
    let trail = before;
    for (let left = reads; left !== 0; left &= left - 1) trail = { op: this.#lowest(left), previous: trail };
    const added = this.#frontier.add({ state, done: done | reads, used, cost, trail, isReplaced: false });
    if (added !== undefined) this.#orders.push(added);
    this.#work += 1;
  }

  /** The running operation in the lowest of these slots. */
  #lowest(slots: number): number {
    return this.#running[31 - Math.clz32(slots & -slots)] ?? FREE;
  }
}

function bitCount(bits: number): number {
  let count = 0;
  for (let left = bits; left !== 0; left &= left - 1) count += 1;
  return count;
}

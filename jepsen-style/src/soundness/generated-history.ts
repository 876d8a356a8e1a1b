import type { Operation } from "../models/model.ts";
import type { Random } from "../random/seeded-random.ts";
import type { ObjectReference } from "./reference.ts";

/** The shape of a generated history. */
export interface Shape {
  readonly operations: number;
  /** How many clients run concurrently. */
  readonly clients: number;
  readonly keys: number;
  /** Probability that an operation ends with an unknown outcome; half of these happened. */
  readonly indeterminate: number;
  /** How many different values are written; with at least `operations` values, each is written once. */
  readonly values: number;
}

/** Probability that a client gives up each time it finds that it has to keep waiting. */
const GIVE_UP_CHANCE = 0.3;

interface Pending<Call> {
  call: Call;
  effective: boolean;
  readonly key: string;
  readonly invokedAt: number;
}

/**
 * Runs clients against real objects in memory, in a random interleaving of invocations, effects and
 * completions: the history is linearizable by construction.
 */
export function generateHistory<Call>(
  reference: ObjectReference<Call>,
  random: Random,
  shape: Shape,
): Operation<Call>[] {
  const states = new Map<string, string>();
  const takeEffect = (pending: Pending<Call>): boolean => {
    const applied = reference.apply(states.get(pending.key) ?? reference.initial, pending.call);
    if (applied === undefined) return false;
    states.set(pending.key, applied.state);
    pending.call = applied.call;
    pending.effective = true;
    return true;
  };
  const operations: Operation<Call>[] = [];
  const pending: Pending<Call>[] = [];
  const complete = (one: Pending<Call>, call: Call, completedAt: number | undefined): void => {
    operations.push({
      id: operations.length,
      call,
      invokedAt: one.invokedAt,
      completedAt,
      ...(completedAt === undefined && { abandonedAt: now }),
    });
    if (pending.includes(one)) pending.splice(pending.indexOf(one), 1);
  };
  let now = 0;
  let invoked = 0;
  while (invoked < shape.operations || pending.length > 0) {
    now += 1;
    const mayInvoke = invoked < shape.operations && pending.length < shape.clients;
    if (mayInvoke && (pending.length === 0 || random.chance(0.5))) {
      const key = String(random.below(shape.keys));
      const value = String(shape.values >= shape.operations ? invoked : random.below(shape.values));
      pending.push({ call: reference.draw(random, key, value), effective: false, key, invokedAt: now });
      invoked += 1;
      continue;
    }
    const one = random.pick(pending);
    if (one.effective) {
      complete(one, one.call, now);
      continue;
    }
    const givesUp = random.chance(shape.indeterminate);
    const happened = (!givesUp || random.chance(0.5)) && takeEffect(one);
    // A waiting operation sometimes gives up, since what it waits for may never happen.
    if (givesUp || (!happened && random.chance(GIVE_UP_CHANCE))) {
      complete(one, reference.forget?.(one.call) ?? one.call, undefined);
    }
  }
  if (reference.last !== undefined) {
    for (const key of states.keys()) {
      const last: Pending<Call> = { call: reference.last, effective: false, key, invokedAt: now + 1 };
      now += 2;
      if (takeEffect(last)) complete(last, last.call, now);
    }
  }
  return operations;
}

/**
 * Replaces one to three calls with those of other operations, which usually makes the history subtly illegal.
 * Whether each outcome is known does not change, but the callers of these calls never give up.
 */
export function confuse<Call>(random: Random, operations: readonly Operation<Call>[]): Operation<Call>[] {
  const confused = [...operations];
  for (let n = 0; n <= random.below(3); n++) {
    const at = random.below(confused.length);
    const victim = confused[at];
    if (victim === undefined) continue;
    const isKnown = victim.completedAt !== undefined;
    const alike = operations.filter((other) => (other.completedAt !== undefined) === isKnown);
    confused[at] = { ...victim, abandonedAt: undefined, call: random.pick(alike).call };
  }
  return confused;
}

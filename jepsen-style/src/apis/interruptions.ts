import type { Random } from "../random/seeded-random.ts";
import { ignoreCallError, isCallError } from "./call-error.ts";
import type { Limits } from "./limits.ts";
import type { Store } from "./store.ts";

/** How often and how soon calls of one kind are interrupted. */
export interface Odds {
  /** The fraction of calls that get a short deadline or are cancelled. */
  readonly share: number;
  /** Upper bounds of the delay before an interruption, in milliseconds. Each interruption picks one. */
  readonly withinMs: readonly number[];
}

/**
 * Reads and writes are interrupted at about the time their response is due. This is done rarely, because each
 * write with an unknown outcome makes the history harder to check.
 */
export const STORE_ODDS: Odds = { share: 0.05, withinMs: [10] };

/** The errors of calls that were interrupted on purpose. */
const provoked = new WeakSet<object>();

/** Whether the error is that of a call that was interrupted on purpose. */
export function isInterruption(error: object): boolean {
  return provoked.has(error);
}

/** The errors that a short deadline or a cancellation can cause, unlike a lost quorum or session. */
const INTERRUPTION_CODES = ["DEADLINE_EXCEEDED", "CANCELLED", "OUTCOME_UNKNOWN"];

/** Marks the error of a call, if the call had `short` limits that explain it. */
export function blame(error: unknown, short: Limits | undefined): void {
  if (short !== undefined && isCallError(error) && INTERRUPTION_CODES.includes(error.code))
    provoked.add(error);
}

/** Makes some calls of a client time out early, and cancels others. */
export class Interruptions {
  readonly #random: Random | undefined;

  /** Without a source of randomness, no call is interrupted. */
  constructor(random: Random | undefined) {
    this.#random = random;
  }

  /**
   * Randomly decides whether to interrupt the next call. Returns the deadline or signal that interrupts it,
   * or undefined.
   */
  draw({ share, withinMs }: Odds, { timeoutMs }: Limits): Limits | undefined {
    const random = this.#random;
    if (random === undefined || !random.chance(share)) return undefined;
    const afterMs = 1 + random.below(random.pick(withinMs));
    return random.chance(0.5) ? { timeoutMs: afterMs } : { timeoutMs, signal: AbortSignal.timeout(afterMs) };
  }

  /** Makes a call that must not be repeated. {@link isInterruption} recognizes an interruption. */
  async once<T>(odds: Odds, limits: Limits, call: (limits: Limits) => Promise<T>): Promise<T> {
    const short = this.draw(odds, limits);
    try {
      return await call(short ?? limits);
    } catch (error) {
      blame(error, short);
      throw error;
    }
  }

  /** Makes a call that is safe to repeat. If it is interrupted, it is retried at once. */
  async retry<T>(odds: Odds, limits: Limits, call: (limits: Limits) => Promise<T>): Promise<T> {
    const short = this.draw(odds, limits);
    const first = short && (await call(short).then((result) => ({ result }), ignoreCallError));
    return first === undefined ? await call(limits) : first.result;
  }
}

/**
 * Wraps a store so that some calls are interrupted. Interrupted reads, lease calls and conditional
 * transactions are retried, so a conditional transaction's writes must make its conditions permanently false.
 * Unconditional writes are not retried, since they could be applied twice.
 */
export function interrupted(store: Store, interruptions: Interruptions): Store {
  const draw = (limits: Limits): Limits | undefined => interruptions.draw(STORE_ODDS, limits);
  const retry = <T>(limits: Limits, call: (limits: Limits) => Promise<T>): Promise<T> =>
    interruptions.retry(STORE_ODDS, limits, call);
  return {
    get: (path, limits, revision) => retry(limits, (own) => store.get(path, own, revision)),
    getBelow: (path, limits) => retry(limits, (own) => store.getBelow(path, own)),
    grantLease: (ttlMs, limits) => retry(limits, (own) => store.grantLease(ttlMs, own)),
    renewLease: (lease, limits) => retry(limits, (own) => store.renewLease(lease, own)),
    put: (path, text, limits) => interruptions.once(STORE_ODDS, limits, (own) => store.put(path, text, own)),
    async *watch(watched, limits) {
      const short = draw(limits);
      try {
        yield* store.watch(watched, short ?? limits);
      } catch (error) {
        blame(error, short);
        throw error;
      }
    },
    txn: async (conditions, writes, limits) => {
      if (writes.length === 0) return await retry(limits, (own) => store.txn(conditions, writes, own));
      const short = draw(limits);
      try {
        return await store.txn(conditions, writes, short ?? limits);
      } catch (error) {
        blame(error, short);
        if (short === undefined || conditions.length === 0 || !isCallError(error)) throw error;
        const retry = store.txn(conditions, writes, limits);
        if (error.outcome !== "unknown") return await retry;
        // The outcome is known only if the retry succeeds. A retry's conditions may be false because the
        // first attempt was applied.
        const succeeded = await retry.catch(ignoreCallError);
        if (succeeded) return true;
        // The retry had its full time, so its failure is not the interruption's doing.
        if (succeeded === undefined) provoked.delete(error);
        throw error;
      }
    },
  };
}

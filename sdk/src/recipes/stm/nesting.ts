import { AsyncLocalStorage } from "node:async_hooks";

const holders = new AsyncLocalStorage<{ isRunning: boolean }>();
let running = 0;

/**
 * Runs the function of a transaction that has the turn for a key. Tracking its asynchronous calls slows every
 * promise of the process, so the tracking is on only while such a function runs.
 */
export async function holdingTurn<Result>(work: () => Promise<Result>): Promise<Result> {
  const holder = { isRunning: true };
  running += 1;
  try {
    return await holders.run(holder, work);
  } finally {
    holder.isRunning = false;
    running -= 1;
    if (running === 0) holders.disable();
  }
}

/**
 * Whether the caller runs inside a transaction that has a turn: it must not queue behind that transaction.
 */
export function isInsideTurn(): boolean {
  return holders.getStore()?.isRunning === true;
}

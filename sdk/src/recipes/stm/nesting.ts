import { AsyncLocalStorage } from "node:async_hooks";

const holders = new AsyncLocalStorage<{ isRunning: boolean }>();
let running = 0;

/**
 * Runs the function of a transaction that is first in a key's queue, and tracks its async context to detect
 * nested transactions. Tracking slows every promise in the process, so it is enabled only while such a
 * function runs.
 */
export async function runAsQueueHead<Result>(work: () => Promise<Result>): Promise<Result> {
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
 * Whether the caller is nested in a transaction that is first in a key's queue. Queueing behind that
 * transaction would deadlock.
 */
export function isInsideQueueHead(): boolean {
  return holders.getStore()?.isRunning === true;
}

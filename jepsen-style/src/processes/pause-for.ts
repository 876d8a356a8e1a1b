import { setTimeout as sleep } from "node:timers/promises";

/** Sleeps for the duration, or until the signal is aborted. */
export async function pauseFor(durationMs: number, signal: AbortSignal): Promise<void> {
  try {
    await sleep(durationMs, undefined, { signal });
  } catch (error) {
    if (!signal.aborted) throw error;
  }
}

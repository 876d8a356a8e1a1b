/** How long a test waits for anything to happen, in milliseconds, unless it says so itself. */
export const PATIENCE_MS = 60_000;
/** Pauses between two polls, which grow with the waiting: to ask is work for the nodes, too. */
const POLL_MS_MIN = 50;
const POLL_MS_MAX = 250;

/**
 * Polls until `holds` returns true. It gives up late, since a busy machine may take its time for anything.
 */
export async function eventually(
  holds: () => Promise<boolean> | boolean,
  what: string,
  timeoutMs = PATIENCE_MS,
): Promise<void> {
  const beganMs = performance.now();
  while (!(await holds())) {
    const waitedMs = performance.now() - beganMs;
    if (waitedMs > timeoutMs) throw new Error(`waited ${timeoutMs} ms in vain for ${what}`);
    await sleep(Math.min(Math.max(POLL_MS_MIN, waitedMs / 10), POLL_MS_MAX));
  }
}

export function sleep(ms: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, ms));
}

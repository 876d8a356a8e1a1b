/** The default timeout of a test's waits, in milliseconds. */
export const WAIT_TIMEOUT_MS = 60_000;
/** Bounds of the polling interval, which grows during a wait because polls load the nodes. */
const POLL_MS_MIN = 50;
const POLL_MS_MAX = 250;

/** Polls until `holds` returns true. The timeout is generous, to allow for busy machines. */
export async function eventually(
  holds: () => Promise<boolean> | boolean,
  what: string,
  timeoutMs = WAIT_TIMEOUT_MS,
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

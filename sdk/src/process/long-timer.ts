/** Longest delay that setTimeout takes, in milliseconds: a longer one would fire at once, with a warning. */
export const DELAY_MAX_MS = 2 ** 31 - 1;

/** A timer that can be cancelled. */
export interface LongTimer {
  cancel(): void;
}

const never: LongTimer = { cancel: () => undefined };

/**
 * Like setTimeout, but supports any delay, and never fires for Infinity. Keeps the process alive while
 * pending, unless `keepsAlive` is false.
 */
export function after(delayMs: number, callback: () => void, keepsAlive = true): LongTimer {
  if (delayMs === Number.POSITIVE_INFINITY) return never;
  const dueAtMs = performance.now() + delayMs;
  let timer: NodeJS.Timeout | undefined;
  const arm = (): void => {
    const leftMs = dueAtMs - performance.now();
    timer = setTimeout(leftMs > DELAY_MAX_MS ? arm : callback, Math.min(DELAY_MAX_MS, Math.max(0, leftMs)));
    if (!keepsAlive) timer.unref();
  };
  arm();
  return { cancel: () => clearTimeout(timer) };
}

import { bounds } from "../bounds.ts";

/**
 * Starts a second read if `first` is still pending after `silenceTimeoutMs`, and resolves with whichever
 * succeeds first. `startSecond` gets the rest of `timeoutMs`. If both fail, the error is that of `first`.
 */
export function hedgedRead<Result>(
  first: Promise<Result>,
  timeoutMs: number,
  startSecond: (timeoutMs: number) => Promise<Result>,
): Promise<Result> {
  const delayMs = bounds.silenceTimeoutMs;
  if (timeoutMs <= delayMs) return first;
  return new Promise((resolve, reject) => {
    let hasSecondStarted = false;
    const timer = setTimeout(() => {
      startSecond(timeoutMs - delayMs).then(resolve, () => first.catch(reject));
      hasSecondStarted = true;
    }, delayMs);
    first.then(
      (result) => {
        clearTimeout(timer);
        resolve(result);
      },
      (error: unknown) => {
        clearTimeout(timer);
        if (!hasSecondStarted) reject(error);
      },
    );
  });
}

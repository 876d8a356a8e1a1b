/**
 * Calls `listener` once when the signal is aborted. Unlike a plain event listener, it also fires immediately
 * if the signal is already aborted.
 */
export function onAbort(signal: AbortSignal, listener: () => void): void {
  if (signal.aborted) listener();
  else signal.addEventListener("abort", listener, { once: true });
}

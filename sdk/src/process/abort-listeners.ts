/** The listeners of each signal. */
const listeners = new WeakMap<AbortSignal, Set<() => void>>();

/**
 * Registers an abort listener and returns a function that removes it. The listener is not called if the
 * signal is already aborted.
 *
 * All listeners of a signal share one native listener, because Node.js warns of a leak above ten listeners,
 * and adding one gets slower as their number grows.
 */
export function onAbort(signal: AbortSignal, listener: () => void): () => void {
  const own = () => listener();
  let callbacks = listeners.get(signal);
  if (callbacks === undefined) {
    callbacks = listen(signal);
    listeners.set(signal, callbacks);
  }
  callbacks.add(own);
  const waiting = callbacks;
  return () => {
    if (!waiting.delete(own) || waiting.size > 0) return;
    if (listeners.get(signal) === waiting) stop(signal);
  };
}

/** Like `onAbort`, but calls the listener immediately if the signal is already aborted. */
export function onceAborted(signal: AbortSignal, listener: () => void): () => void {
  if (!signal.aborted) return onAbort(signal, listener);
  listener();
  return () => undefined;
}

/** Resolves when the signal is aborted, at once if it is already. */
export function abortOf(signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => onceAborted(signal, resolve));
}

/**
 * Aborts `stop` as soon as any of `causes` is aborted, with the same reason. Returns a function that
 * unsubscribes.
 */
export function abortWith(stop: AbortController, causes: readonly AbortSignal[]): () => void {
  const forgets = causes.map((cause) => onceAborted(cause, () => stop.abort(cause.reason)));
  return () => {
    for (const forget of forgets) forget();
  };
}

/** Maps each signal to the function that removes its native listener. */
const stops = new WeakMap<AbortSignal, () => void>();

function listen(signal: AbortSignal): Set<() => void> {
  const callbacks = new Set<() => void>();
  const notify = (): void => {
    stop(signal);
    for (const listener of [...callbacks]) if (callbacks.delete(listener)) listener();
  };
  stops.set(signal, () => signal.removeEventListener("abort", notify));
  signal.addEventListener("abort", notify, { once: true });
  return callbacks;
}

function stop(signal: AbortSignal): void {
  stops.get(signal)?.();
  stops.delete(signal);
  listeners.delete(signal);
}

import { Listeners } from "./listeners.ts";

/** The listeners of one signal. */
interface Callbacks {
  readonly waiting: Listeners;
  /** Removes the native listener that calls them. */
  readonly stop: () => void;
}

const listeners = new WeakMap<AbortSignal, Callbacks>();

/**
 * Registers an abort listener and returns a function that removes it. The listener is not called if the
 * signal is already aborted.
 *
 * All listeners of a signal share one native listener, because Node.js warns of a leak above ten listeners,
 * and adding one gets slower as their number grows.
 */
export function onAbort(signal: AbortSignal, listener: () => void): () => void {
  let callbacks = listeners.get(signal);
  if (callbacks === undefined) {
    callbacks = listen(signal);
    listeners.set(signal, callbacks);
  }
  const remove = callbacks.waiting.add(listener);
  return () => {
    remove();
    if (callbacks.waiting.isEmpty && listeners.get(signal) === callbacks) callbacks.stop();
  };
}

/** Like `onAbort`, but calls the listener immediately if the signal is already aborted. */
export function onceAborted(signal: AbortSignal, listener: () => void): () => void {
  if (!signal.aborted) return onAbort(signal, listener);
  listener();
  return () => undefined;
}

/** Resolves when the signal is aborted, at once if it is already. */
export function untilAborted(signal: AbortSignal): Promise<void> {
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

function listen(signal: AbortSignal): Callbacks {
  const waiting = new Listeners();
  const stop = (): void => {
    signal.removeEventListener("abort", notify);
    listeners.delete(signal);
  };
  const notify = (): void => {
    stop();
    waiting.notify();
  };
  signal.addEventListener("abort", notify);
  return { waiting, stop };
}

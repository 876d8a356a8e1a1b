import { inContextOf } from "./work-context.js";

/**
 * An AbortController whose signal calls `check` whenever its state is read. A plain signal is aborted by
 * timers, which run late after a long computation or a process pause, so work that reads `signal.aborted`
 * first would continue without its lock. `check` must abort the controller synchronously if needed; its
 * result is ignored. If the signal was given to a function under a lock, its listeners are part of that.
 */
export function lazyAbortController(check: () => unknown): AbortController {
  const controller = new AbortController();
  const { signal } = controller;
  const plain: AbortSignal = Object.getPrototypeOf(signal);
  const checkedGetter = (name: "aborted" | "reason"): PropertyDescriptor => ({
    configurable: true,
    get: () => {
      check();
      return Reflect.get(plain, name, signal);
    },
  });
  const throwIfAborted = (): void => {
    if (signal.aborted) throw signal.reason;
  };
  Object.defineProperties(signal, {
    aborted: checkedGetter("aborted"),
    reason: checkedGetter("reason"),
    throwIfAborted: { configurable: true, value: throwIfAborted },
  });
  return { signal, abort: (reason) => inContextOf(signal, () => controller.abort(reason)) };
}

import { inContextOf } from "./work-context.ts";

const CHECK = Symbol("check");

interface CheckedSignal extends AbortSignal {
  readonly [CHECK]: () => unknown;
}

/** All signals share this prototype, because accessors of their own would make each of them a slow object. */
const checked: object = Object.setPrototypeOf(
  {
    get aborted(): boolean {
      return readChecked(this as CheckedSignal, "aborted");
    },
    get reason(): unknown {
      return readChecked(this as CheckedSignal, "reason");
    },
    throwIfAborted(): void {
      if (this.aborted) throw this.reason;
    },
  },
  AbortSignal.prototype,
);

function readChecked<Name extends "aborted" | "reason">(
  signal: CheckedSignal,
  name: Name,
): AbortSignal[Name] {
  signal[CHECK]();
  return Reflect.get(AbortSignal.prototype, name, signal);
}

/**
 * An AbortController whose signal calls `check` whenever its state is read. A plain signal is aborted by
 * timers, which run late after a long computation or a process pause, so work that reads `signal.aborted`
 * first would continue without its lock. `check` must abort the controller synchronously if needed; its
 * result is ignored. If the signal was given to a function under a lock, its listeners are part of that.
 */
export function lazyAbortController(check: () => unknown): AbortController {
  const controller = new AbortController();
  const signal = Object.assign(Object.setPrototypeOf(controller.signal, checked), { [CHECK]: check });
  return { signal, abort: (reason) => inContextOf(signal, () => controller.abort(reason)) };
}

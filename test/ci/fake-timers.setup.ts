// Vitest's fake `refresh` changes the deadline of a timer before it removes the timer from its heap. That breaks
// the order of the heap, and other timers fire late or never. Clearing the timer first avoids it.
import { vi } from "vitest";

// A worker may run this once for each of several files.
const original = Symbol.for("useFakeTimers");
const useFakeTimers: typeof vi.useFakeTimers = Reflect.get(vi, original) ?? vi.useFakeTimers;
Reflect.set(vi, original, useFakeTimers);

vi.useFakeTimers = (options) => {
  useFakeTimers(options);
  if ("clock" in setTimeout) globalThis.setTimeout = new Proxy(setTimeout, { apply: startRefreshable });
  return vi;
};

function startRefreshable(start: typeof setTimeout, self: unknown, args: unknown[]): NodeJS.Timeout {
  const timer: NodeJS.Timeout = Reflect.apply(start, self, args);
  const { refresh } = timer;
  timer.refresh = () => {
    clearTimeout(timer);
    return refresh.call(timer);
  };
  return timer;
}

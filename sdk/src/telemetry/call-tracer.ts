import { Handle } from "../process/handle.ts";
import { processWide } from "../process/process-wide.ts";
import { CallSpan, type Instruments } from "./call-span.ts";

type Method = (this: unknown, ...given: unknown[]) => unknown;

/**
 * The calls that run until they are stopped, so that their own span would never end. Those whose function has
 * an end get a span for each run of it.
 */
const endlessCalls: ReadonlyMap<string, "each run" | "none"> = new Map([
  ["watch", "none"],
  ["observe", "none"],
  ["runWhileLocked", "none"],
  ["runWhileLeading", "none"],
  ["everyCron", "each run"],
  ["queue.consume", "each run"],
]);

/** The prototypes whose methods are traced. */
const tracedPrototypes = processWide("traced-prototypes", new WeakSet<object>());

/**
 * Traces the calls of a client, and of every object that it returns or passes to a function of the
 * application. A call is a method that returns a promise or an asynchronous iterator, in a class with a static
 * `tracedAs`, which is the prefix of its spans' names.
 *
 * A traced object gets another prototype, so the objects of other clients run no code for tracing.
 */
export class CallTracer {
  readonly #instruments: Instruments;
  /** The traced counterpart of each class's prototype. */
  readonly #prototypes = new Map<object, object>();

  constructor(instruments: Instruments) {
    this.#instruments = instruments;
  }

  /** Traces the calls of `value` and of its public fields, if it is such an object. Returns it. */
  trace<Value>(value: Value): Value {
    const prefix = prefixOf(value);
    if (prefix === undefined || !isObject(value)) return value;
    const original: object = Object.getPrototypeOf(value);
    if (tracedPrototypes.has(original)) return value;
    const traced = this.#prototypes.get(original) ?? this.#derive(original, prefix);
    Object.setPrototypeOf(value, traced);
    for (const field of Object.values(value).flat()) this.trace(field);
    return value;
  }

  #derive(original: object, prefix: string): object {
    const traced: object = Object.create(original);
    for (let at = original; at !== Object.prototype; at = Object.getPrototypeOf(at)) {
      for (const [name, { value }] of Object.entries(Object.getOwnPropertyDescriptors(at))) {
        if (!isMethod(value) || name === "constructor" || Object.hasOwn(traced, name)) continue;
        const method = this.#wrap(prefix === "" ? name : `${prefix}.${name}`, value);
        Object.defineProperty(traced, name, { value: method, configurable: true, writable: true });
      }
    }
    this.#prototypes.set(original, traced);
    tracedPrototypes.add(traced);
    return traced;
  }

  #wrap(name: string, method: Method): Method {
    const tracer = this;
    const endless = endlessCalls.get(name);
    /** Whether the method is known to return at once, like a cache's `get`. */
    let isLocal = false;
    return function (...given) {
      if (isLocal) return tracer.trace(method.apply(this, given));
      const newSpan = (): CallSpan =>
        new CallSpan(tracer.#instruments, name, () => pathOf(this, given), endless !== undefined);
      const spanOfRun = endless === "each run" ? newSpan : undefined;
      const passed = given.map((each) => (isMethod(each) ? tracer.#wrapCallback(each, spanOfRun) : each));
      if (endless !== undefined) return method.apply(this, passed);
      const span = newSpan();
      const result = span.run(() => method.apply(this, passed));
      if (result instanceof Promise) {
        const followed = span.follow(result).then((value) => tracer.trace(value));
        // Its transaction reports the failure, so the application need not await it.
        if (name === "tx.get") followed.catch(() => undefined);
        return followed;
      }
      if (isObject(result) && Symbol.asyncIterator in result) return followIteration(result, span);
      span.end();
      isLocal = true;
      return tracer.trace(result);
    };
  }

  /** A proxy keeps the properties by which a function is validated, such as being async. */
  #wrapCallback(callback: Method, spanOfRun: (() => CallSpan) | undefined): Method {
    return new Proxy(callback, {
      apply: (_, receiver, given: unknown[]) => {
        for (const each of given) this.trace(each);
        if (spanOfRun === undefined) return callback.apply(receiver, given);
        const span = spanOfRun();
        return span.follow(span.run(async () => await callback.apply(receiver, given)));
      },
    });
  }
}

/** The prefix of the names of an object's spans; undefined if it has no calls to trace. */
export function prefixOf(value: unknown): string | undefined {
  const type: unknown = isObject(value) ? value.constructor : undefined;
  return isMethod(type) && "tracedAs" in type ? String(type.tracedAs) : undefined;
}

/** Makes `span` last from the first step of an iteration until its end. */
function followIteration(iterator: object, span: CallSpan): object {
  const isDone = (result: unknown): boolean => isObject(result) && "done" in result && result.done === true;
  for (const name of ["next", "return", "throw"]) {
    const step: unknown = Reflect.get(iterator, name);
    if (!isMethod(step)) continue;
    const value: Method = (...given) =>
      span.follow(Promise.resolve(span.run(() => step.apply(iterator, given))), isDone);
    Object.defineProperty(iterator, name, { value, configurable: true, writable: true });
  }
  return iterator;
}

/** The object's own path comes first, because its methods take values, which must not be reported. */
function pathOf(receiver: unknown, [first]: readonly unknown[]): string | undefined {
  const shown = receiver instanceof Handle ? receiver.toJSON() : {};
  const path = shown.path ?? shown.key ?? first;
  return typeof path === "string" && path.startsWith("/") ? path : undefined;
}

function isObject(value: unknown): value is object {
  return typeof value === "object" && value !== null;
}

function isMethod(value: unknown): value is Method {
  return typeof value === "function";
}

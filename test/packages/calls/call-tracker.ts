/** The folder of the program. Calls from other places, such as the SDK's own, do not count. */
const PROGRAM = new URL(".", import.meta.url).href;

type Callable = (...given: unknown[]) => unknown;

/**
 * Finds the functions that a program can reach, and notes which of them it calls. Starting from a module's
 * exports, it follows properties, results and the arguments of callbacks, so it needs no list of the API.
 */
export class CallTracker {
  readonly #found = new Set<string>();
  readonly #called = new Set<string>();
  readonly #seen = new WeakSet<object>();
  readonly #ignored: readonly RegExp[];

  /** `ignored` matches the names of members that are neither tracked nor followed. */
  constructor(ignored: readonly RegExp[]) {
    this.#ignored = ignored;
  }

  /** The functions that were not called, named as `Lock.release` or `compare.value().equals`. */
  get uncalled(): string[] {
    return [...this.#found].filter((name) => !this.#called.has(name)).sort();
  }

  /** Returns a copy of a module's exports whose functions are tracked. */
  track<Exports extends object>(exports: Exports): Exports {
    const copy = { ...exports };
    this.#follow(copy, "");
    return copy;
  }

  #follow(value: unknown, path: string): void {
    if (typeof value !== "object" || value === null || ArrayBuffer.isView(value)) return;
    if (this.#seen.has(value)) return;
    this.#seen.add(value);
    if (Array.isArray(value)) {
      for (const each of value) this.#follow(each, `${path}[]`);
      return;
    }
    for (let holder = value; holder !== null; holder = Object.getPrototypeOf(holder)) {
      const Class: unknown = holder.constructor;
      const className = typeof Class === "function" && Class !== Object ? Class.name : undefined;
      if (className !== undefined && Reflect.get(globalThis, className) === Class) return;
      for (const key of Reflect.ownKeys(holder)) {
        const name = [className ?? path, typeof key === "symbol" ? key.description : key]
          .filter(Boolean)
          .join(".");
        if (key === "constructor" || key === "__proto__") continue;
        if (!this.#ignored.some((pattern) => pattern.test(name)))
          this.#followMember(value, holder, key, name);
      }
    }
  }

  /** Tracks a member of `value`. `holder` is the object or prototype that defines it. */
  #followMember(value: object, holder: object, key: string | symbol, name: string): void {
    const member: unknown = Object.getOwnPropertyDescriptor(holder, key)?.value;
    if (!isCallable(member)) return this.#follow(Reflect.get(value, key), name);
    if (this.#seen.has(member) || String(member).endsWith("{ [native code] }")) return;
    Object.defineProperty(holder, key, { value: this.#wrap(member, name) });
  }

  #wrap(original: Callable, name: string): Callable {
    this.#found.add(name);
    const apply = (_: Callable, self: unknown, given: unknown[]): unknown => {
      if (!isCalledByProgram(apply)) return Reflect.apply(original, self, given);
      this.#called.add(name);
      const passed = given.map((each) => (isCallable(each) ? this.#callback(each, name) : each));
      return this.#result(Reflect.apply(original, self, passed), `${name}()`);
    };
    const construct = (_: Callable, given: unknown[]): object => {
      this.#called.add(name);
      const instance: object = Reflect.construct(original, given);
      this.#follow(instance, name);
      return instance;
    };
    const wrapped = new Proxy(original, { apply, construct });
    this.#seen.add(wrapped);
    return wrapped;
  }

  #callback(callback: Callable, name: string): Callable {
    return (...given) => {
      this.#follow(given, `${name}(callback)`);
      return callback(...given);
    };
  }

  #result(result: unknown, name: string): unknown {
    if (result instanceof Promise) return result.then((value) => this.#result(value, name));
    if (isCallable(result)) return this.#wrap(result, name);
    this.#follow(result, name);
    return result;
  }
}

function isCallable(value: unknown): value is Callable {
  return typeof value === "function";
}

/** Whether the program is the direct caller of the running function `callee`. */
function isCalledByProgram(callee: (...given: never[]) => unknown): boolean {
  const trace = { stack: "" };
  Error.captureStackTrace(trace, callee);
  return trace.stack.split("\n")[1]?.includes(PROGRAM) === true;
}

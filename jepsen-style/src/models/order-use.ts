import { inspect } from "node:util";

/** The members of a Set or Map that reveal nothing about the order of its entries. */
const unorderedMembers: ReadonlySet<PropertyKey> = new Set([
  "add",
  "clear",
  "delete",
  "get",
  "has",
  "set",
  "size",
  "toJSON",
]);

/**
 * Whether `step` may look at the order of the entries in a Set, Map or object of a state. If it does not, its
 * result is the same for every order. `newState` returns a copy of the state, which must be a tree.
 */
export function mayUseOrder(newState: () => unknown, step: (state: unknown) => unknown): boolean {
  const probe = new OrderProbe();
  const { structuredClone } = globalThis;
  // Native code rejects a proxy without calling a trap, and a model may catch that error.
  globalThis.structuredClone = (value) => {
    probe.isUsed = true;
    return value;
  };
  try {
    const result = probe.textOf(step(probe.watch(newState())));
    return probe.isUsed || result !== probe.textOf(step(newState()));
  } catch {
    return true;
  } finally {
    globalThis.structuredClone = structuredClone;
  }
}

/** Replaces the collections of a state with proxies, which notice an iteration. */
class OrderProbe {
  isUsed = false;
  readonly #targets = new Map<unknown, object>();
  readonly #use = (): string => {
    this.isUsed = true;
    return "";
  };

  /** The elements of a Set and the keys of a Map need no proxy, since only an iteration can reach them. */
  watch(value: unknown): unknown {
    if (typeof value !== "object" || value === null || value instanceof Date) return value;
    if (Array.isArray(value)) return value.map((each) => this.watch(each));
    if (value instanceof Map) for (const [key, each] of value) value.set(key, this.watch(each));
    for (const [name, each] of Object.entries(value)) Reflect.set(value, name, this.watch(each));
    const isCollection = value instanceof Set || value instanceof Map;
    if (!isCollection && Object.keys(value).length < 2) return value;
    // `inspect` reads the target of a proxy.
    Object.defineProperty(value, inspect.custom, { value: this.#use });
    const proxy = new Proxy(value, {
      get: (target, name, receiver) =>
        isCollection ? this.#memberOf(target, name, receiver) : Reflect.get(target, name),
      ownKeys: (target) => {
        this.#use();
        return Reflect.ownKeys(target);
      },
    });
    this.#targets.set(proxy, value);
    return proxy;
  }

  /** Encodes a result for comparison. An output's own `toJSON` may turn a collection into an ordered list. */
  textOf(result: unknown): string {
    const use = this.#use;
    const targets = this.#targets;
    return JSON.stringify(result, function (this: Record<string, unknown>, name, part: unknown) {
      if (!Object.is(this[name], part) && typeof part === "object") use();
      const value = targets.get(part) ?? part;
      if (value instanceof Set || value instanceof Map) return [...value];
      return typeof value === "bigint" ? String(value) : value;
    });
  }

  #memberOf(collection: object, name: PropertyKey, proxy: unknown): unknown {
    if (!unorderedMembers.has(name)) this.#use();
    const member: unknown = Reflect.get(collection, name);
    if (typeof member !== "function") return member;
    return (...given: unknown[]) => {
      const result: unknown = member.apply(collection, given);
      return result === collection ? proxy : result;
    };
  }
}

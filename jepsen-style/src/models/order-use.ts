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
 * Whether `step` may look at the order of the entries in a Set, Map or object of `state`. If it does not, its
 * result is the same for every order. `state` must be a tree, and is consumed.
 */
export function mayUseOrder(state: unknown, step: (state: unknown) => unknown): boolean {
  let isUsed = false;
  const proxies = new Set<unknown>();
  const ownKeys = (target: object): (string | symbol)[] => {
    isUsed = true;
    return Reflect.ownKeys(target);
  };
  const get = (target: object, name: PropertyKey, proxy: unknown): unknown => {
    isUsed ||= !unorderedMembers.has(name);
    const member: unknown = Reflect.get(target, name);
    if (typeof member !== "function") return member;
    return (...given: unknown[]) => {
      const result: unknown = member.apply(target, given);
      return result === target ? proxy : result;
    };
  };
  // The elements of a Set and the keys of a Map need no proxy, since only an iteration can reach them.
  const watch = (value: unknown): unknown => {
    if (typeof value !== "object" || value === null || value instanceof Date) return value;
    if (Array.isArray(value)) return value.map(watch);
    if (value instanceof Map) for (const [key, each] of value) value.set(key, watch(each));
    for (const [name, each] of Object.entries(value)) Reflect.set(value, name, watch(each));
    const isCollection = value instanceof Set || value instanceof Map;
    if (!isCollection && Object.keys(value).length < 2) return value;
    const proxy = new Proxy(value, isCollection ? { get, ownKeys } : { ownKeys });
    proxies.add(proxy);
    return proxy;
  };
  try {
    // This runs the getters and `toJSON` methods of an output.
    JSON.stringify(step(watch(state)), (_, part) =>
      proxies.has(part) || typeof part === "bigint" ? 0 : part,
    );
    return isUsed;
  } catch {
    // What reads a collection without its methods, such as `structuredClone`, rejects a proxy.
    return true;
  }
}

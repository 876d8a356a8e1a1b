/**
 * Reads a property of a thrown value, or returns undefined if it is not an object. Use this instead of
 * `instanceof Error`, which is false for Node.js's own errors under Jest, where they are of another realm.
 */
export function propertyOf(thrown: unknown, name: string): unknown {
  return typeof thrown === "object" && thrown !== null ? Reflect.get(thrown, name) : undefined;
}

/**
 * The method by which an object tells Node.js what `console.log` shows. The symbol is a registered one, so it
 * needs no import from Node.js, which a bundler for another platform could not resolve.
 */
const inspectCustom: unique symbol = Symbol.for("nodejs.util.inspect.custom");

/**
 * An object with private state that the application holds. When it is logged or serialized as JSON, it shows
 * a summary of that state.
 */
export abstract class Handle {
  /** The fields to show. They must never include credentials or the values of keys. */
  abstract toJSON(): Readonly<Record<string, unknown>>;

  /** What `console.log` of Node.js shows. */
  [inspectCustom](
    _depth: number,
    options: object,
    inspect: (value: unknown, options: object) => string,
  ): string {
    return `${this.constructor.name} ${inspect(this.toJSON(), options)}`;
  }
}

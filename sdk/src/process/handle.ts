import { matchAcrossCopies } from "../errors/error-class.ts";

/**
 * The symbol for customizing `console.log` output in Node.js. It is taken from the global symbol registry to
 * avoid a Node.js import, which bundlers for other platforms could not resolve.
 */
const inspectCustom: unique symbol = Symbol.for("nodejs.util.inspect.custom");

/**
 * Base class for objects with private state that are returned to the application. Logging or serializing one
 * shows a summary of that state.
 */
export abstract class Handle {
  /** The fields to show. They must never include credentials or the values of keys. */
  abstract toJSON(): Readonly<Record<string, unknown>>;

  /** Formats the object for `console.log` in Node.js. */
  [inspectCustom](
    _depth: number,
    options: object,
    inspect: (value: unknown, options: object) => string,
  ): string {
    return `${this.constructor.name} ${inspect(this.toJSON(), options)}`;
  }
}

matchAcrossCopies(Handle, "Handle");

import { inspect } from "node:util";

/** Invalid input, usually a flag. The message names the input and what was expected. */
export class InputError extends Error {
  override readonly name = "InputError";
}

/** The error for a wrong argument of a library function. */
export function invalidArgument(name: string, expected: string, found: unknown): InputError {
  const text = inspect(found, { depth: 0, breakLength: Number.POSITIVE_INFINITY, maxStringLength: 100 });
  return new InputError(`${name}: expected ${expected}, found ${text}`);
}

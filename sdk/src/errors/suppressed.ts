import { propertyOf } from "./property.ts";

/**
 * Unwraps a `SuppressedError`, which results when both a block and its `await using` disposal fail, as in an
 * outage. The block's error comes first.
 */
export function errorsIn(error: unknown): readonly unknown[] {
  // Match by name: where Node.js lacks this class, compilers emulate it with a plain Error.
  if (propertyOf(error, "name") !== "SuppressedError") return [error];
  return [...errorsIn(propertyOf(error, "suppressed")), ...errorsIn(propertyOf(error, "error"))];
}

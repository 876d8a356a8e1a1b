/**
 * Unwraps a `SuppressedError`, which results when both a block and its `await using` disposal fail, as in an
 * outage. The block's error comes first.
 */
export function errorsIn(error: unknown): readonly unknown[] {
  // Match by name: where Node.js lacks this class, compilers emulate it with a plain Error.
  const isBoth =
    error instanceof Error && error.name === "SuppressedError" && "suppressed" in error && "error" in error;
  return isBoth ? [...errorsIn(error.suppressed), ...errorsIn(error.error)] : [error];
}

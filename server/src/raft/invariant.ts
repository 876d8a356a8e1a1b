/** Thrown when a Raft invariant is violated, which indicates a bug or corrupt data. The node must stop. */
export class InvariantViolation extends Error {
  override readonly name = "InvariantViolation";
}

/**
 * Throws InvariantViolation unless `condition` holds. Checks that run for every entry or message pass
 * `message` as a function, since building the text costs more than the check.
 */
export function invariant(condition: boolean, message: string | (() => string)): asserts condition {
  if (!condition) throw new InvariantViolation(typeof message === "string" ? message : message());
}

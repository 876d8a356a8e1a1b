/**
 * Asserts an invariant. A violation stops the node, because its state could otherwise diverge from the other
 * nodes'. Checks that run for every command pass `message` as a function, since building the text costs more
 * than the check.
 * @throws Error if `condition` is false.
 */
export function invariant(condition: boolean, message: string | (() => string)): asserts condition {
  if (condition) return;
  throw new Error(`state machine invariant broken: ${typeof message === "string" ? message : message()}`);
}

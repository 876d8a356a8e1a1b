/**
 * Asserts an invariant. A violation stops the node, because its state could otherwise diverge from the other
 * nodes'.
 * @throws Error if `condition` is false.
 */
export function invariant(condition: boolean, message: string): asserts condition {
  if (!condition) throw new Error(`state machine invariant broken: ${message}`);
}

import type { Terminal } from "../terminal.ts";

/** Names on stderr what a command has removed by replacing `subject`: the items that only `before` has. */
export function reportRemoved(
  terminal: Terminal,
  subject: string,
  before: readonly string[],
  after: readonly string[],
): void {
  const removed = before.filter((item) => !after.includes(item));
  if (removed.length > 0) terminal.error(`note: removed from ${subject}: ${removed.join(" ")}`);
}

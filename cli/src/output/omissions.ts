import { CommandFailure } from "../errors/command-failure.ts";
import { exitCode } from "../errors/exit-code.ts";
import type { Terminal } from "../terminal.ts";

/**
 * Says that a search has left out what the user may not read.
 * @throws CommandFailure if it has found nothing, which must not pass for "there are none".
 */
export function reportOmissions(terminal: Terminal, things: string, path: string, found: number): void {
  if (found === 0)
    throw new CommandFailure(
      exitCode.notAllowed,
      `${path}: you may not read all of it, and found no ${things} in the rest. Give a path that you may read.`,
    );
  terminal.error(`quorate: the ${things} that you may not read are left out`);
}

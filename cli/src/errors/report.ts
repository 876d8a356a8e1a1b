import type { Terminal } from "../terminal.ts";
import { CommandFailure } from "./command-failure.ts";
import type { ExitCode } from "./exit-code.ts";

/** Reports on one line why a command failed and what to do, and returns the exit code. */
export async function reportFailure(error: unknown, terminal: Terminal): Promise<ExitCode> {
  if (error instanceof CommandFailure) {
    // A closed pipe needs no message.
    if (error.message === "") return error.exitCode;
    terminal.error(`quorate: ${oneLine(error.message)}`);
    if (terminal.env.QUORATE_DEBUG === "1") terminal.error(error.stack ?? "");
    return error.exitCode;
  }
  const [{ adviceFor, exitCodeOf }, { QuorateError }] = await Promise.all([
    import("./cluster-error.ts"),
    import("#sdk"),
  ]);
  const message = error instanceof Error ? error.message : String(error);
  const advice = adviceFor(error);
  terminal.error(`quorate: ${oneLine(message)}${advice === undefined ? "" : ` (${advice})`}`);
  if (terminal.env.QUORATE_DEBUG === "1" && error instanceof Error) terminal.error(error.stack ?? "");
  // System errors, such as an unwritable file, are not reported as bugs.
  const isSystemError = error instanceof Error && "syscall" in error;
  if (!(error instanceof QuorateError) && !isSystemError) {
    terminal.error("quorate: this is a bug; QUORATE_DEBUG=1 shows where it happened");
  }
  return exitCodeOf(error);
}

function oneLine(message: string): string {
  return message.trim().replace(/\s*\n\s*/g, "; ");
}

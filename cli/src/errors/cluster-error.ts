import { errorDefinitions, QuorateError } from "#sdk";
import { CommandFailure } from "./command-failure.ts";
import { type ExitCode, exitCode } from "./exit-code.ts";

/** Maps an error to an exit code using the SDK's `errorDefinitions`. */
export function exitCodeOf(error: unknown): ExitCode {
  if (error instanceof CommandFailure) return error.exitCode;
  return error instanceof QuorateError ? errorDefinitions[error.code].exitCode : exitCode.failed;
}

/** Advice to append to an error's message on stderr; undefined if the message needs none. */
export function adviceFor(error: unknown): string | undefined {
  return error instanceof QuorateError ? errorDefinitions[error.code].remedy : undefined;
}

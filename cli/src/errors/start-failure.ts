import { CommandFailure } from "./command-failure.ts";

/** The conventional shell exit codes for "command not found" and "cannot execute". */
const NOT_FOUND_EXIT_CODE = 127;
const NOT_EXECUTABLE_EXIT_CODE = 126;

/**
 * Builds the error for a child command that failed to start. `code` and `reason` come from the system error.
 */
export function startFailure(program: string, code: string, reason: string): CommandFailure {
  return code === "ENOENT"
    ? new CommandFailure(NOT_FOUND_EXIT_CODE, `${program}: no such command`)
    : new CommandFailure(NOT_EXECUTABLE_EXIT_CODE, `${program}: ${reason}`);
}

import { tokenInFile } from "@quorate/common/variables";
import { CommandFailure } from "../errors/command-failure.js";
import { exitCode } from "../errors/exit-code.js";

/** Reads the token in a file. @throws CommandFailure (usage) if the file is unreadable. */
export function readTokenFile(path: string): string {
  try {
    return tokenInFile(path);
  } catch (cause) {
    const reason = cause instanceof Error ? cause.message : String(cause);
    throw new CommandFailure(exitCode.usage, `the token cannot be read: ${reason}`, { cause });
  }
}

import { CommandFailure } from "../../errors/command-failure.ts";
import { exitCode } from "../../errors/exit-code.ts";

/** The names of server errors whose messages can be shown without a stack trace. */
const exitCodesByName = new Map([
  ["ConfigurationError", exitCode.usage],
  ["UnusableDataDirectory", exitCode.usage],
  ["SqliteMissing", exitCode.usage],
  ["UnsupportedPlatform", exitCode.usage],
  ["CorruptData", exitCode.failed],
  ["UnknownFormat", exitCode.failed],
]);

/**
 * Runs server code and converts its errors to CLI failures. Errors are matched by name, because the CLI does
 * not import their classes.
 */
export async function translateErrors<Result>(work: () => Promise<Result>): Promise<Result> {
  try {
    return await work();
  } catch (cause) {
    const code = cause instanceof Error ? exitCodesByName.get(cause.name) : undefined;
    if (code === undefined || !(cause instanceof Error)) throw cause;
    throw new CommandFailure(code, cause.message, { cause });
  }
}

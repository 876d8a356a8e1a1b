import { type ExportedKey, parseExportRecord } from "#common/backup/exported-key";
import { CommandFailure } from "../../errors/command-failure.ts";
import { exitCode } from "../../errors/exit-code.ts";

export type { ExportedKey };

/**
 * Parses one line of an export as JSON.
 *
 * @throws CommandFailure (usage) that names the line.
 */
export function parsedLine(line: string, number: number): unknown {
  try {
    return JSON.parse(line);
  } catch (error) {
    throw invalidLine(number, `is not valid JSON: ${error instanceof Error ? error.message : error}`);
  }
}

/**
 * Validates an export record and returns its key.
 *
 * @throws CommandFailure (usage) that names the line on which the record starts.
 */
export function exportedRecord(record: unknown, number: number): ExportedKey {
  const parsed = parseExportRecord(record);
  if ("problem" in parsed) throw invalidLine(number, parsed.problem);
  const { key, value, encoding, leased, origin, remainingMs } = parsed;
  return { key, value: Buffer.from(value, encoding), leased, origin, remainingMs };
}

/** Builds the error for an invalid line in an export. */
export function invalidLine(line: number, why: string, cause?: unknown): CommandFailure {
  const message = `import: line ${line} ${why}; \`quorate export\` prints the expected format`;
  return new CommandFailure(exitCode.usage, message, { cause });
}

import { CommandFailure } from "../../errors/command-failure.js";
import { exitCode } from "../../errors/exit-code.js";
import { slipsIn } from "../../files/text.js";

/** A key as `quorate export` printed it. */
export interface ExportedKey {
  readonly key: string;
  readonly value: Uint8Array;
  /** Whether it lived on a lease. */
  readonly leased: boolean;
}

/**
 * What a line of an export says as JSON.
 *
 * @throws CommandFailure (usage) that names the line.
 */
export function parsedLine(line: string, number: number): unknown {
  try {
    return JSON.parse(line);
  } catch {
    throw refused(number, `is no JSON${slipsIn(line)}`);
  }
}

/**
 * The key in a record of an export that is on this line, or starts there.
 *
 * @throws CommandFailure (usage) that names the line.
 */
export function exportedRecord(record: unknown, number: number): ExportedKey {
  if (typeof record !== "object" || record === null) throw refused(number, "is no object");
  const { key, value, encoding, lease } = {
    key: null,
    value: null,
    encoding: undefined,
    lease: 0,
    ...record,
  };
  if (typeof key !== "string") throw refused(number, "has no key and value");
  if (typeof value === "number" || typeof value === "boolean")
    throw refused(number, `has the value ${value}, which is no text: write it in quotes`);
  if (typeof value !== "string") throw refused(number, "has no key and value");
  if (encoding !== undefined && encoding !== "base64") throw refused(number, `has an unknown encoding`);
  const bytes = Buffer.from(value, encoding === "base64" ? "base64" : "utf8");
  // Node.js skips invalid characters.
  if (encoding === "base64" && bytes.toString("base64") !== value)
    throw refused(number, "has a value that is no base64");
  return { key, value: bytes, leased: lease !== 0 };
}

/** The failure for a line that does not belong in an export. */
export function refused(line: number, why: string, cause?: unknown): CommandFailure {
  const message = `import: line ${line} ${why}; \`quorate export\` prints what it takes`;
  return new CommandFailure(exitCode.usage, message, { cause });
}

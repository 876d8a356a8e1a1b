import { isText, LineDecoder, LineError } from "#common/line-decoder";
import { decodeTextFile } from "#common/text-encoding";
import { CommandFailure } from "../errors/command-failure.ts";
import { exitCode } from "../errors/exit-code.ts";
import { INPUT_BYTES_MAX, inputTooLongError } from "./read-input.ts";

/** What Node.js substitutes for invalid UTF-8. */
const replacement = "\uFFFD";

/**
 * Rejects arguments with bytes that are not UTF-8: Node.js has already replaced them, and two different keys
 * may have become one.
 *
 * @throws CommandFailure (usage).
 */
export function checkArguments(argv: readonly string[]): void {
  const broken = argv.find((argument) => argument.includes(replacement));
  if (broken === undefined) return;
  throw new CommandFailure(
    exitCode.usage,
    `"${broken}" is not valid UTF-8; pass binary values in a file or on stdin`,
  );
}

/**
 * Decodes UTF-8, or UTF-16 with a byte order mark. @throws CommandFailure (usage), prefixed with `what`, when
 * the bytes are invalid.
 */
export function textIn(bytes: Uint8Array, what: string): string {
  try {
    return decodeTextFile(bytes);
  } catch (cause) {
    throw new CommandFailure(exitCode.usage, `${what} is not valid UTF-8`, { cause });
  }
}

/**
 * Yields the lines of a text stream. @throws CommandFailure (usage) if a line is invalid or the input cannot
 * be read.
 */
export async function* readLines(
  input: AsyncIterable<Uint8Array>,
  what: string,
  adviceOnLongLine?: string,
): AsyncGenerator<string> {
  const decoder = new LineDecoder(INPUT_BYTES_MAX);
  let number = 0;
  const checked = (line: string): string => {
    number += 1;
    if (isText(line)) return line;
    throw new CommandFailure(exitCode.usage, `${what}: line ${number} is not valid UTF-8`);
  };
  try {
    for await (const chunk of input) for (const line of decoder.push(chunk)) yield checked(line);
    for (const line of decoder.end()) yield checked(line);
  } catch (cause) {
    if (cause instanceof LineError) {
      throw cause.reason === "too long"
        ? inputTooLongError(`${what}: line ${cause.line}`, adviceOnLongLine)
        : new CommandFailure(exitCode.usage, `${what}: the text is not valid UTF-16`, { cause });
    }
    if (cause instanceof CommandFailure || !(cause instanceof Error && "syscall" in cause)) throw cause;
    throw new CommandFailure(exitCode.usage, `${what}: ${cause.message}`, { cause });
  }
}

import { decodeTextFile, encodingOf } from "@quorate/common/text-encoding";
import { CommandFailure } from "../errors/command-failure.js";
import { exitCode } from "../errors/exit-code.js";
import { INPUT_BYTES_MAX, inputTooLongError } from "./read-input.js";

/** What Node.js substitutes for invalid UTF-8. */
const replacement = "\uFFFD";
const LINE_FEED = 0x0a;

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
 * Returns an error message suffix that names any characters, typically pasted from an editor, web page or
 * chat, that JSON and YAML do not accept. Returns "" if there are none.
 */
export function strayCharacterHint(text: string): string {
  if (/\r[^\n]/.test(text)) return "; it has CR-only line endings: save it with LF or CRLF line endings";
  if (/^\s*```/.test(text)) return "; it begins with a Markdown code fence: delete the lines with ```";
  if (/^\s*\/[/*]\s/m.test(text)) return "; it has a comment with a slash, which JSON does not allow";
  if (text.includes("\u00a0"))
    return "; it has no-break spaces, as text copied from web pages often does: replace them with ordinary spaces";
  return /^ *\t/m.test(text) ? "; it has lines that begin with a tab: indent with spaces" : "";
}

/** Transcodes a text stream to UTF-8. @throws CommandFailure (usage) for invalid UTF-16. */
async function* transcodeToUtf8(input: AsyncIterable<Uint8Array>, what: string): AsyncGenerator<Uint8Array> {
  let first: Uint8Array | undefined = Buffer.of();
  let utf16: InstanceType<typeof TextDecoder> | undefined;
  const recoded = (chunk?: Uint8Array): Uint8Array => {
    try {
      return Buffer.from(utf16?.decode(chunk, { stream: chunk !== undefined }) ?? "");
    } catch (cause) {
      throw new CommandFailure(exitCode.usage, `${what}: the text is not valid UTF-16`, { cause });
    }
  };
  for await (const read of input) {
    let chunk = read;
    if (first !== undefined) {
      chunk = Buffer.concat([first, read]);
      // Wait for more input only after a partial byte order mark. Any other single byte may be complete
      // interactive input.
      if (chunk.length === 0 || (chunk.length === 1 && (chunk[0] ?? 0) >= 0xfe)) {
        first = chunk;
        continue;
      }
      first = undefined;
      const encoding = encodingOf(chunk);
      if (encoding !== "utf-8") utf16 = new TextDecoder(encoding, { fatal: true });
    }
    yield utf16 === undefined ? chunk : recoded(chunk);
  }
  if (first !== undefined) yield first;
  if (utf16 !== undefined) yield recoded();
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
  let number = 0;
  const line = (bytes: Uint8Array): string => {
    number += 1;
    return textIn(bytes, `${what}: line ${number}`).replace(/\r$/, "");
  };
  let rest: Uint8Array[] = [];
  let restBytes = 0;
  try {
    for await (const chunk of transcodeToUtf8(input, what)) {
      let from = 0;
      for (let end = chunk.indexOf(LINE_FEED); end >= 0; end = chunk.indexOf(LINE_FEED, from)) {
        yield line(Buffer.concat([...rest, chunk.subarray(from, end)]));
        rest = [];
        restBytes = 0;
        from = end + 1;
      }
      if (from < chunk.length) rest.push(chunk.subarray(from));
      restBytes += chunk.length - from;
      if (restBytes > INPUT_BYTES_MAX)
        throw inputTooLongError(`${what}: line ${number + 1}`, adviceOnLongLine);
    }
  } catch (cause) {
    if (cause instanceof CommandFailure || !(cause instanceof Error && "syscall" in cause)) throw cause;
    throw new CommandFailure(exitCode.usage, `${what}: ${cause.message}`, { cause });
  }
  if (rest.length > 0) yield line(Buffer.concat(rest));
}

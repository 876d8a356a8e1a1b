import { createReadStream } from "node:fs";
import { CommandFailure } from "../errors/command-failure.ts";
import { exitCode } from "../errors/exit-code.ts";

/**
 * The maximum size of a file, stdin or a line that is read into memory. It exceeds the size of any request.
 */
export const INPUT_BYTES_MAX = 16_777_216;

/** The maximum size of a value: the highest `--value-bytes-max` that a server accepts. */
export const VALUE_BYTES_MAX = 10_485_760;

/**
 * Reads an input to its end.
 * @throws CommandFailure (usage), prefixed with `what`, as soon as it exceeds `inputBytesMax` bytes, since
 * the input may be endless.
 */
export async function readToEnd(input: AsyncIterable<Uint8Array>, what: string): Promise<Uint8Array> {
  const chunks: Uint8Array[] = [];
  let bytes = 0;
  for await (const chunk of input) {
    bytes += chunk.byteLength;
    if (bytes > INPUT_BYTES_MAX) throw inputTooLongError(what);
    chunks.push(chunk);
  }
  return Buffer.concat(chunks);
}

/**
 * Reads a whole file. @throws CommandFailure (usage), prefixed with `what`, if it is too large or unreadable.
 */
export async function readInputFile(path: string, what: string): Promise<Uint8Array> {
  try {
    return await readToEnd(createReadStream(path), what);
  } catch (cause) {
    if (cause instanceof CommandFailure || !(cause instanceof Error)) throw cause;
    throw new CommandFailure(exitCode.usage, `${what}: ${cause.message}`, { cause });
  }
}

/** Builds the error for input that exceeds the cluster's size limits. */
export function inputTooLongError(
  what: string,
  advice = `values are limited to ${VALUE_BYTES_MAX} bytes`,
): CommandFailure {
  return new CommandFailure(exitCode.usage, `${what} exceeds ${INPUT_BYTES_MAX} bytes; ${advice}`);
}

import { closeSync, fstatSync, openSync, readSync } from "node:fs";
import { CommandFailure } from "../../errors/command-failure.ts";
import { exitCode } from "../../errors/exit-code.ts";
import { byteProgress } from "../../output/progress.ts";
import type { Terminal } from "../../terminal.ts";

/** The read size in bytes: large enough for few system calls, and small enough for the CPU cache. */
const PIECE_BYTES = 262_144;

/** Reads a file, or stdin for -, and shows the progress. Each piece is valid until the next is requested. */
export async function* readPieces(file: string, terminal: Terminal): AsyncGenerator<Uint8Array> {
  const onProgress = byteProgress(terminal, "read");
  if (file === "-") {
    for await (const piece of terminal.input()) {
      onProgress(piece.length, 0);
      yield piece;
    }
    return;
  }
  let opened: number | undefined;
  try {
    opened = openSync(file, "r");
    const { size } = fstatSync(opened);
    const buffer = Buffer.allocUnsafe(PIECE_BYTES);
    for (let length = readSync(opened, buffer); length > 0; length = readSync(opened, buffer)) {
      onProgress(length, size);
      yield buffer.subarray(0, length);
    }
  } catch (cause) {
    const why = cause instanceof Error ? cause.message : String(cause);
    throw new CommandFailure(exitCode.failed, `cannot read ${file}: ${why}`, { cause });
  } finally {
    if (opened !== undefined) closeSync(opened);
  }
}

/**
 * Runs a function that reads a snapshot, and adds `source` to the error message if the snapshot is invalid.
 */
export async function withSourceInErrors<Result>(
  source: string,
  work: () => Promise<Result>,
): Promise<Result> {
  try {
    return await work();
  } catch (cause) {
    // Match the error by name, because the server's bundle has its own copy of the class.
    if (!(cause instanceof Error && cause.name === "InvalidSnapshot")) throw cause;
    throw new CommandFailure(exitCode.failed, `${source} is not a valid snapshot: ${cause.message}`, {
      cause,
    });
  }
}

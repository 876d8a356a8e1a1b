import { randomUUID } from "node:crypto";
import { createReadStream } from "node:fs";
import { type FileHandle, open, stat, unlink } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { CommandFailure } from "../../errors/command-failure.ts";
import { exitCode } from "../../errors/exit-code.ts";
import type { Terminal } from "../../terminal.ts";

/** The bytes that are read from a temporary copy at once. */
const PIECE_BYTES = 65_536;

/** Where a backup is read from. */
export interface BackupSource {
  /** The file's name, as the user gave it. */
  readonly name: string;
  /** @throws CommandFailure if it cannot be read, which says nothing about its contents. */
  read(): AsyncIterable<Uint8Array>;
}

/** Returns the source for a file, or for stdin if `file` is `-`. */
export function sourceOf(file: string, terminal: Terminal): BackupSource {
  // In a container, stdin is often a socket or another user's pipe, which cannot be opened by name.
  const isStdin = file === "-" || file === "/dev/stdin";
  return {
    name: file,
    async *read() {
      try {
        yield* isStdin ? terminal.input() : createReadStream(file);
      } catch (cause) {
        throw failure(`cannot read ${file}`, cause);
      }
    },
  };
}

/**
 * Returns a source that can be read repeatedly. A pipe is copied to a temporary file that has no name, so the
 * copy disappears however the process ends.
 * @throws CommandFailure
 */
export async function rereadableSourceOf(
  file: string,
  terminal: Terminal,
): Promise<BackupSource & AsyncDisposable> {
  const source = sourceOf(file, terminal);
  const isPipe = ["-", "/dev/stdin"].includes(file) || (await stat(file).catch(() => undefined))?.isFIFO();
  if (!isPipe) return { ...source, [Symbol.asyncDispose]: async () => undefined };
  const path = join(tmpdir(), `quorate-${randomUUID()}`);
  await using cleanup = new AsyncDisposableStack();
  try {
    const copy = cleanup.use(await open(path, "wx+", 0o600));
    await unlink(path);
    await copy.writeFile(source.read());
    cleanup.move();
    return { name: file, read: () => piecesOf(copy), [Symbol.asyncDispose]: () => copy.close() };
  } catch (cause) {
    throw failure(`cannot keep a copy of ${file} in ${tmpdir()} (set TMPDIR, or name a file)`, cause);
  }
}

async function* piecesOf(file: FileHandle): AsyncGenerator<Uint8Array> {
  for (let position = 0; ;) {
    const { buffer, bytesRead } = await file.read(Buffer.allocUnsafe(PIECE_BYTES), { position });
    if (bytesRead === 0) return;
    position += bytesRead;
    yield buffer.subarray(0, bytesRead);
  }
}

function failure(what: string, cause: unknown): CommandFailure {
  if (cause instanceof CommandFailure) return cause;
  const why = cause instanceof Error ? cause.message : String(cause);
  return new CommandFailure(exitCode.failed, `${what}: ${why}`, { cause });
}

import { resolve } from "node:path";
import type { FileStatus } from "./file-system.ts";
import { writeFileSync } from "./file-system.ts";
import { OpenFile, type OpenFlags } from "./open-file.ts";
import { currentDisk, nextTurn } from "./simulated-disk.ts";

// Implements the subset of node:fs/promises that the server uses, on the current process's simulated disk. As
// in Node, every call takes effect in a later event-loop iteration.

/** A file that a process has open. */
export class FileHandle {
  readonly #file: OpenFile;

  constructor(file: OpenFile) {
    this.#file = file;
  }

  async read<Target extends Uint8Array>(
    buffer: Target,
    offset = 0,
    length: number = buffer.length - offset,
    position: number | null = null,
  ): Promise<{ readonly bytesRead: number; readonly buffer: Target }> {
    await nextTurn();
    return { bytesRead: this.#file.read(buffer.subarray(offset, offset + length), position), buffer };
  }

  async write<Source extends Uint8Array>(
    buffer: Source,
    offset = 0,
    length: number = buffer.length - offset,
    position: number | null = null,
  ): Promise<{ readonly bytesWritten: number; readonly buffer: Source }> {
    await nextTurn();
    return { bytesWritten: this.#file.write(buffer.subarray(offset, offset + length), position), buffer };
  }

  async writev(
    buffers: readonly Uint8Array[],
    position: number | null = null,
  ): Promise<{ readonly bytesWritten: number; readonly buffers: readonly Uint8Array[] }> {
    await nextTurn();
    const joined = buffers.length === 1 ? buffers[0] : undefined;
    return { bytesWritten: this.#file.write(joined ?? Buffer.concat([...buffers]), position), buffers };
  }

  async sync(): Promise<void> {
    await new Promise<void>((resolved) => currentDisk().afterLatency(resolved));
    this.#file.sync("backgroundSync");
  }

  async datasync(): Promise<void> {
    await this.sync();
  }

  async truncate(length = 0): Promise<void> {
    await nextTurn();
    this.#file.truncate(length);
  }

  async stat(): Promise<FileStatus> {
    await nextTurn();
    return { size: this.#file.size, isFile: () => true, isDirectory: () => false };
  }

  async readFile(): Promise<Buffer> {
    await nextTurn();
    return this.#file.readAll();
  }

  async close(): Promise<void> {
    await nextTurn();
    this.#file.close();
  }
}

/** Opens a file on the current process's disk. */
export async function open(path: string, flags: OpenFlags = "r", _mode?: number): Promise<FileHandle> {
  const disk = currentDisk();
  const boot = disk.bootNumber;
  disk.enter(boot);
  await nextTurn();
  disk.enter(boot);
  return new FileHandle(OpenFile.open(disk, resolve(path), flags));
}

export async function writeFile(path: string, data: string | Uint8Array): Promise<void> {
  writeFileSync(path, data);
}

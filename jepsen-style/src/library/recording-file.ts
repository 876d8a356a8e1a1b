import { closeSync, fstatSync, openSync, statSync, writeFileSync } from "node:fs";

/** A recorder has no end, so its file stays open for as long as the recorder can be used. */
const unreachable = new FinalizationRegistry(closeSync);

/** A file of lines. Writes are synchronous, so that they survive the death of the process. */
export class RecordingFile {
  readonly #descriptor: number;

  /** Throws the errors of the file system. */
  constructor(path: string, flags: "w" | "wx") {
    this.#descriptor = openSync(path, flags);
    unreachable.register(this, this.#descriptor, this);
  }

  /** Whether `path` names this file. */
  isAt(path: string): boolean {
    const own = fstatSync(this.#descriptor, { bigint: true });
    const other = statSync(path, { bigint: true, throwIfNoEntry: false });
    return other?.ino === own.ino && other.dev === own.dev;
  }

  append(line: string): void {
    writeFileSync(this.#descriptor, `${line}\n`);
  }

  close(): void {
    unreachable.unregister(this);
    closeSync(this.#descriptor);
  }
}

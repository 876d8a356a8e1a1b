import { closeSync, openSync, statSync, writeFileSync } from "node:fs";
import { resolve } from "node:path";

/** A recorder has no end, so its file stays open for as long as the recorder can be used. */
const unreachable = new FinalizationRegistry(closeSync);

/** A file of lines. Writes are synchronous, so that they survive the death of the process. */
export class RecordingFile {
  readonly #path: string;
  readonly #descriptor: number;

  /** Throws the errors of the file system. */
  constructor(path: string) {
    this.#path = resolve(path);
    this.#descriptor = openSync(path, "wx");
    unreachable.register(this, this.#descriptor);
  }

  /** Whether `path` names this file. */
  isAt(path: string): boolean {
    const [own, other] = [this.#path, path].map((each) =>
      statSync(each, { bigint: true, throwIfNoEntry: false }),
    );
    return own !== undefined && other?.ino === own.ino && other.dev === own.dev;
  }

  append(line: string): void {
    writeFileSync(this.#descriptor, `${line}\n`);
  }
}

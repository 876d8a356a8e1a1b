import { readFileSync } from "node:fs";
import { writeDurably } from "./durable-file.ts";
import { statusOf } from "./file-presence.ts";

/** A file that the next start needs, and that a running node can make again. */
export interface Restorable {
  readonly path: string;
  /**
   * Makes the file again if it was deleted or truncated, and returns whether it did.
   * @throws Error if that fails.
   */
  restore(): boolean;
}

/** A small JSON file whose text this process remembers. */
export class KeptFile implements Restorable {
  readonly path: string;
  #text: string | undefined;

  constructor(path: string) {
    this.path = path;
  }

  read(): string {
    this.#text = readFileSync(this.path, "utf8");
    return this.#text;
  }

  /** Replaces the file atomically and durably. */
  write(text: string): void {
    writeDurably(this.path, text);
    this.#text = text;
  }

  /** Other JSON is left alone: it is the work of a person or of another process, and may be newer. */
  restore(): boolean {
    const text = this.#text;
    if (text === undefined) return false;
    const found = statusOf(this.path);
    if (found !== undefined) {
      if (found.size === Buffer.byteLength(text)) return false;
      if (isJson(readFileSync(this.path, "utf8")))
        throw new Error("another program has changed it; delete it to have it written again");
    }
    this.write(text);
    return true;
  }
}

function isJson(text: string): boolean {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}

import { CorruptData } from "../../../server/src/storage/errors.ts";
import { PlainFile } from "./plain-file.ts";
import { StateDatabase } from "./state-database.ts";

/** What one file lost in a power failure. */
export interface InodeLoss {
  readonly stateWrites: number;
}

/**
 * A file is held either as raw bytes or as a state database. The other form is computed on demand, and cached
 * until the next write.
 */
type Holding =
  | { readonly kind: "bytes"; readonly file: PlainFile; readonly state: StateDatabase | undefined }
  | { readonly kind: "state"; readonly database: StateDatabase; encoded: Uint8Array | undefined };

/** A file's contents, independent of any directory entry. The file may be unlinked. */
export class Inode {
  #holding: Holding = { kind: "bytes", file: new PlainFile(), state: undefined };

  /** Returns a new file whose durable content is this file's visible content. */
  copy(): Inode {
    const copy = new Inode();
    copy.#holding = { kind: "bytes", file: new PlainFile(this.bytes), state: undefined };
    return copy;
  }

  /** The contents visible to processes. Valid until the next modification. */
  get bytes(): Uint8Array {
    const holding = this.#holding;
    if (holding.kind === "bytes") return holding.file.bytes;
    holding.encoded ??= holding.database.encode();
    return holding.encoded;
  }

  /** Returns the file as writable raw bytes. A database is first converted to its byte encoding. */
  get plain(): PlainFile {
    const holding = this.#holding;
    const file = holding.kind === "bytes" ? holding.file : new PlainFile(this.bytes);
    this.#holding = { kind: "bytes", file, state: undefined };
    return file;
  }

  /** The raw file to sync. Undefined for a database, which handles its own syncs. */
  get syncable(): PlainFile | undefined {
    return this.#holding.kind === "bytes" ? this.#holding.file : undefined;
  }

  /** Opens the file as a state database. As in SQLite, an empty file becomes an empty database. */
  openState(path: string): StateDatabase {
    const holding = this.#holding;
    switch (holding.kind) {
      case "state":
        if (holding.database.rotten) throw damaged(path);
        return holding.database;
      case "bytes": {
        if (holding.state !== undefined) return holding.state;
        const { file } = holding;
        if (file.bytes.length === 0) {
          const database = new StateDatabase();
          this.#holding = { kind: "state", database, encoded: undefined };
          return database;
        }
        const state = StateDatabase.decode(file.bytes);
        if (state === undefined) throw damaged(path);
        this.#holding = { kind: "bytes", file, state };
        return state;
      }
    }
  }

  /** Called before the database changes, to invalidate its cached bytes. */
  stateChanges(): void {
    const holding = this.#holding;
    if (holding.kind === "state") holding.encoded = undefined;
    else if (holding.kind === "bytes" && holding.state !== undefined) {
      this.#holding = { kind: "state", database: holding.state, encoded: undefined };
    }
  }

  /** Corrupts the state database, so that it can no longer be opened. */
  decayState(): void {
    if (this.#holding.kind === "state") this.#holding.database.rotten = true;
    else if (this.#holding.kind === "bytes") this.plain.rot(this.bytes.length - 1);
  }

  losePower(survivors: (count: number) => number): InodeLoss {
    const holding = this.#holding;
    switch (holding.kind) {
      case "bytes":
        this.#holding = { kind: "bytes", file: holding.file.afterPowerFailure(survivors), state: undefined };
        return { stateWrites: 0 };
      case "state": {
        holding.encoded = undefined;
        return { stateWrites: holding.database.losePower(survivors) };
      }
    }
  }
}

function damaged(path: string): CorruptData {
  return new CorruptData(`${path} is damaged: file is not a database`);
}

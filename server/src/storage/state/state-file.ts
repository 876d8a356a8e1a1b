import type { StateDelta } from "../../state-machine/state-image.ts";
import { UnusableDataDirectory } from "../errors.ts";
import { encodeParts } from "./delta-parts.ts";
import { StateReader } from "./state-reader.ts";
import { openStateDatabase } from "./state-tables.ts";
import { verifyState } from "./state-verification.ts";
import { StateWriter } from "./state-writer.ts";

/** A state file for offline tools: every call blocks. A running node uses `ThreadedState`. */
export class StateFile extends StateReader {
  readonly #writer = new StateWriter(this.db, this.file);

  /**
   * Opens the state in `file`, creating an empty one when there is none.
   * @throws UnusableDataDirectory when it was written in another format.
   */
  static open(file: string): StateFile {
    return new StateFile(openStateDatabase(file), file);
  }

  /** Writes a delta and its applied index in one transaction. It is durable after `sync`. */
  write(delta: StateDelta): void {
    for (const part of encodeParts(delta)) if (part !== undefined) this.#writer.write(part);
    this.#writer.deleteAllPending();
    this.written(delta.meta);
  }

  /**
   * Makes what was written durable, and lets the write-ahead log start over. Closing does that too, but
   * SQLite ignores errors there.
   * @throws UnusableDataDirectory when another process is reading the file.
   */
  sync(): void {
    if (!this.#writer.sync()) throw new UnusableDataDirectory(`${this.file} is in use by another process`);
  }

  /**
   * Reads every table.
   * @throws CorruptData when a row is damaged or missing.
   */
  verify(): void {
    verifyState(this.db, this.file);
  }

  /** Closes the file, with everything written to it durable. */
  close(): void {
    this.db.close();
  }
}

import { dirname } from "node:path";
import type { StateDelta, StateMeta } from "../../state-machine/state-image.js";
import type { StateStorage } from "../../state-machine/state-storage.js";
import type { Steps } from "../../state-machine/steps.js";
import { replaceDatabase } from "../database-files.js";
import { FilePresence } from "../file-presence.js";
import { checkFreeSpace } from "../free-space.js";
import { partsOf } from "./delta-parts.js";
import { StateReader } from "./state-reader.js";
import { openStateDatabase } from "./state-tables.js";
import { StateThread } from "./state-thread.js";
import { sizeOf } from "./state-upkeep.js";
import type { DeltaPart } from "./state-writer.js";

/**
 * The state file of a running node. The event loop only reads it; a thread writes, syncs and scrubs it, and
 * each copy has a thread of its own. In SQLite's WAL mode, none of them waits for another.
 */
export class ThreadedState extends StateReader implements StateStorage {
  readonly #presence = new FilePresence(this.file);
  readonly #writer = new StateThread(this.file);
  readonly #copiers = new Set<StateThread>();

  /**
   * Opens the state in `file`, creating an empty one when there is none.
   * @throws UnusableDataDirectory when it was written in another format.
   */
  static open(file: string): ThreadedState {
    return new ThreadedState(openStateDatabase(file), file);
  }

  openWriter(): Promise<void> {
    return this.#writer.call("open", undefined);
  }

  *writing(delta: StateDelta): Steps<Promise<void>> {
    const parts: DeltaPart[] = [];
    for (const part of partsOf(delta)) {
      if (part !== undefined) parts.push(part);
      else {
        // Ignore the error here, since sending the last part fails with the same one.
        this.#send(parts.splice(0)).catch(() => undefined);
        yield;
      }
    }
    return this.#send(parts).then(() => this.written(delta.meta));
  }

  #send(parts: readonly DeltaPart[]): Promise<void> {
    const buffers = parts.flatMap((part) => ("buffer" in part ? [part.buffer] : []));
    return this.#writer.call("write", parts, buffers);
  }

  sync(): Promise<boolean> {
    return this.#writer.call("sync", undefined);
  }

  maintain(): Promise<void> {
    return this.#writer.call("maintain", undefined);
  }

  separateValues(): Promise<void> {
    return this.#writer.call("separateValues", undefined);
  }

  verify(): Promise<number> {
    return this.#writer.call("verify", undefined);
  }

  lostFile(): string | undefined {
    return this.#presence.lostFile();
  }

  get copyBytes(): number {
    return this.reading(() => sizeOf(this.db).usedBytes);
  }

  async backup(file: string, reserveBytes = 0): Promise<StateMeta | undefined> {
    // The copier opens the file by its path, and would report another file as corruption.
    if (this.lostFile() !== undefined) throw new Error(`${this.file} was deleted, moved or replaced`);
    checkFreeSpace(dirname(file), "a copy of the state", this.copyBytes, reserveBytes);
    const copier = new StateThread(this.file);
    this.#copiers.add(copier);
    try {
      return await copier.call("copy", { to: file, reserveBytes });
    } finally {
      await copier.close();
      this.#copiers.delete(copier);
    }
  }

  /** Stops running copies first, because they would block the writer's final checkpoint. */
  async stopWriting(): Promise<void> {
    await Promise.all([...this.#copiers].map((copier) => copier.close()));
    await this.#writer.close();
  }

  replaceWith(file: string): ThreadedState {
    replaceDatabase(this.file, file, () => this.db.close());
    const replacement = ThreadedState.open(this.file);
    // Ignore the error here, since the first write fails with the same one.
    replacement.openWriter().catch(() => undefined);
    return replacement;
  }

  /**
   * Closes the writer's connection last, so that its thread runs the final checkpoint and removes the
   * write-ahead log.
   */
  async close(): Promise<void> {
    this.db.close();
    await this.stopWriting();
  }
}

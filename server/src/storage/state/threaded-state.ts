import { dirname } from "node:path";
import type { StateDelta, StateMeta } from "../../state-machine/state-image.js";
import type { StateStorage } from "../../state-machine/state-storage.js";
import type { Steps } from "../../state-machine/steps.js";
import { checkRoom } from "../disk-room.js";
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
  readonly #writer = new StateThread(this.file);
  readonly #copiers = new Set<StateThread>();

  /**
   * Opens the state in `file`, creating an empty one when there is none.
   * @throws UnusableDataDirectory when it was written in another format.
   */
  static open(file: string): ThreadedState {
    return new ThreadedState(openStateDatabase(file), file);
  }

  *writing(delta: StateDelta): Steps<Promise<void>> {
    const parts: DeltaPart[] = [];
    for (const part of partsOf(delta)) {
      if (part !== undefined) parts.push(part);
      else {
        // The call for the last part fails with the same error.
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

  async backup(file: string): Promise<StateMeta | undefined> {
    checkRoom(dirname(file), "a copy of the state", sizeOf(this.db).usedBytes);
    const copier = new StateThread(this.file);
    this.#copiers.add(copier);
    try {
      return await copier.call("copy", file);
    } finally {
      this.#copiers.delete(copier);
      copier.close();
    }
  }

  /** The last connection to close makes a checkpoint, and removes the write-ahead log. */
  override close(): void {
    for (const thread of [...this.#copiers, this.#writer]) thread.close();
    super.close();
  }
}

import { existsSync, statSync } from "node:fs";
import { join } from "node:path";
import { encodeSnapshotFile, snapshotBytes } from "#common/backup/snapshot-file";
import type { Node } from "../node/node.ts";
import { RequestError } from "../operations/errors.ts";
import { StateReader } from "../operations/state-reader.ts";
import { COPY_FILES, TLS_FILE } from "../storage/data-directory.ts";
import { removeDatabase } from "../storage/database-files.ts";
import { CopyUnavailable, NotEnoughSpace } from "../storage/errors.ts";
import { readPieces } from "../storage/file-pieces.ts";
import { backupBounds } from "./bounds.ts";

const INSTEAD = "use `quorate backup create`";

/** The dependencies of `PhysicalBackups`. */
export interface PhysicalBackupsParts {
  readonly node: Pick<Node, "machine" | "read" | "afterApply" | "stateCopies" | "name">;
  /** The data directory, which this process has locked. */
  readonly directory: string;
  readonly serverVersion: string;
}

/** Receives a physical backup. Either method can abort the backup by throwing. */
export interface BackupReceiver {
  /** Called once the request is accepted, before the state is copied. */
  accepted(): void;
  /** Resolves when the receiver is ready for the next chunk. The `piece` buffer is then reused. */
  write(piece: Uint8Array, totalBytes: number): Promise<void>;
}

/**
 * Sends snapshot files. They are read from a temporary copy of the state, so a slow client holds up neither
 * compaction nor SQLite's checkpoints. A node sends one at a time, since each takes the state's disk space.
 */
export class PhysicalBackups {
  readonly #parts: PhysicalBackupsParts;
  readonly #state: StateReader;
  readonly #file: string;
  #isBusy = false;

  /** Removes the copy that a crash may have left. */
  constructor(parts: PhysicalBackupsParts) {
    this.#parts = parts;
    this.#state = new StateReader(parts.node);
    this.#file = join(parts.directory, COPY_FILES.backup);
    if (existsSync(this.#file)) removeDatabase(this.#file);
  }

  /**
   * Sends a snapshot that includes every write acknowledged before this call.
   * @throws RequestError without a quorum, permission or disk space, and while another one is being sent.
   */
  async send(user: string, receiver: BackupReceiver): Promise<void> {
    await this.#state.linearizableRead(() => this.#checkPermission(user));
    if (this.#isBusy) {
      const message = `${this.#parts.node.name} is already sending a snapshot: retry later, or use another node`;
      throw new RequestError("OVERLOADED", message, 0, backupBounds.physicalBackupRetryMs);
    }
    this.#isBusy = true;
    try {
      this.#checkOnDisk();
      // Check before accepting the request, so that the client tries another node.
      this.#parts.node.stateCopies.checkReserve("planned");
      receiver.accepted();
      const { revision } = await this.#parts.node.stateCopies.copyTo(this.#file);
      // The copy may include users that were added after the first check.
      await this.#state.afterApply(() => this.#checkPermission(user));
      await this.#sendCopy(revision, receiver);
    } catch (error) {
      if (error instanceof CopyUnavailable)
        throw new RequestError("UNAVAILABLE", `${this.#parts.node.name}: ${error.message}`);
      if (!(error instanceof NotEnoughSpace)) throw error;
      throw new RequestError(
        "UNAVAILABLE",
        `${this.#parts.node.name} has too little free disk space (${error.message}): free some, or ${INSTEAD}`,
      );
    } finally {
      this.#isBusy = false;
      removeDatabase(this.#file);
    }
  }

  async #sendCopy(revision: number, receiver: BackupReceiver): Promise<void> {
    const { node, serverVersion } = this.#parts;
    const header = {
      created: new Date().toISOString(),
      revision,
      history: this.#state.historyId || null,
      member: node.name,
      serverVersion,
      stateBytes: statSync(this.#file).size,
      ...(existsSync(join(this.#parts.directory, TLS_FILE)) && ({ needsTls: true } as const)),
    };
    for await (const piece of encodeSnapshotFile(
      header,
      readPieces(this.#file, backupBounds.physicalBackupPieceBytes),
    )) {
      node.stateCopies.checkReserve();
      await receiver.write(piece, snapshotBytes(header));
    }
  }

  #checkPermission(user: string): void {
    if (this.#state.auth.mayBackUp(user)) return;
    throw new RequestError(
      "PERMISSION_DENIED",
      "a snapshot contains the users, so it requires an administrator's token, even while authentication is off: pass one, or use `quorate backup create --without-users`",
    );
  }

  #checkOnDisk(): void {
    const { node, directory } = this.#parts;
    node.stateCopies.checkCopy();
    if (existsSync(join(directory, "state.db"))) return;
    throw new RequestError(
      "INVALID_ARGUMENT",
      `${node.name} keeps its state in memory, so it has no file to send: ${INSTEAD}`,
    );
  }
}

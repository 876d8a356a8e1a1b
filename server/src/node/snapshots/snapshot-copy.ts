import { createHash } from "node:crypto";
import { create } from "@bufbuild/protobuf";
import { type Snapshot, SnapshotSchema } from "#proto";
import { removeDatabase } from "../../storage/database-files.ts";
import { readPieces } from "../../storage/file-pieces.ts";
import { statusOf } from "../../storage/file-presence.ts";
import type { StateKeeper } from "../state/state-keeper.ts";

/** A copy of the state in a separate file, for sending as a snapshot. */
export class SnapshotCopy {
  /** The metadata that is sent to receivers. */
  readonly snapshot: Snapshot;
  /** Index of the last log entry in it. */
  readonly index: number;
  readonly size: number;
  readonly #file: string;
  readonly #pieceBytesMax: number;

  private constructor(file: string, snapshot: Snapshot, pieceBytesMax: number) {
    this.#file = file;
    this.snapshot = snapshot;
    this.index = Number(snapshot.lastIndex);
    this.size = Number(snapshot.size);
    this.#pieceBytesMax = pieceBytesMax;
  }

  /** Copies the state into `file`, in the background. A failure leaves no file behind. */
  static async create(state: StateKeeper, file: string, pieceBytesMax: number): Promise<SnapshotCopy> {
    try {
      const { appliedIndex, appliedTerm } = await state.copyTo(file);
      const hash = createHash("sha256");
      let size = 0;
      for await (const data of readPieces(file, pieceBytesMax)) {
        hash.update(data);
        size += data.length;
      }
      const snapshot = create(SnapshotSchema, {
        lastIndex: BigInt(appliedIndex),
        lastTerm: BigInt(appliedTerm),
        size: BigInt(size),
        sha256: hash.digest(),
      });
      return new SnapshotCopy(file, snapshot, pieceBytesMax);
    } catch (error) {
      removeDatabase(file);
      throw error;
    }
  }

  /** Whether the file was deleted or truncated. */
  get isLost(): boolean {
    return statusOf(this.#file)?.size !== this.size;
  }

  /**
   * Yields the file's chunks, starting at `offset`. `wantedBytes` limits the size of each. A chunk is valid
   * only until the next is requested.
   */
  pieces(offset: number, wantedBytes: () => number): AsyncGenerator<Uint8Array> {
    return readPieces(this.#file, this.#pieceBytesMax, offset, wantedBytes);
  }

  remove(): void {
    removeDatabase(this.#file);
  }
}

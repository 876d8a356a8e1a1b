import { createHash } from "node:crypto";
import { open } from "node:fs/promises";
import { create } from "@bufbuild/protobuf";
import { type Snapshot, SnapshotSchema } from "@quorate/proto";
import { removeDatabase, type StateKeeper } from "../state/state-keeper.js";

/** A copy of the state in its own file, made to be sent. The file is not kept open between calls. */
export class SnapshotCopy {
  /** How it is described to its receivers. */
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
  static async of(state: StateKeeper, file: string, pieceBytesMax: number): Promise<SnapshotCopy> {
    try {
      const { appliedIndex, appliedTerm } = await state.copyTo(file);
      const hash = createHash("sha256");
      let size = 0;
      for (;;) {
        const data = await read(file, size, pieceBytesMax);
        if (data.length === 0) break;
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

  /** The piece at `offset`, which is never empty. */
  async piece(offset: number): Promise<Uint8Array> {
    const data = await read(this.#file, offset, this.#pieceBytesMax);
    if (data.length === 0) throw new Error(`the copy of the state ends at ${offset} of ${this.size} bytes`);
    return data;
  }

  remove(): void {
    removeDatabase(this.#file);
  }
}

async function read(file: string, offset: number, bytesMax: number): Promise<Uint8Array> {
  const handle = await open(file, "r");
  try {
    const { buffer, bytesRead } = await handle.read(Buffer.allocUnsafe(bytesMax), 0, bytesMax, offset);
    return buffer.subarray(0, bytesRead);
  } finally {
    await handle.close();
  }
}

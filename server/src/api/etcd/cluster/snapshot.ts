import { Readable } from "node:stream";
import { constants, createGzip } from "node:zlib";
import type { Written } from "#proto";
import type { SnapshotResponse } from "#proto/etcd";
import type { BeginBackup } from "../../../backup/requested-backup.ts";
import { bounds } from "../../../bounds.ts";
import { RequestError } from "../../../operations/errors.ts";
import { ETCD_CLUSTER_VERSION } from "../etcd-version.ts";
import type { Headers } from "../header.ts";
import type { EtcdStream, StreamHandler } from "../method.ts";
import { toEtcdError } from "../serving.ts";

/** The size of a snapshot chunk, in bytes. */
const PIECE_BYTES = 65_536;
/** etcd clients consider a snapshot complete if its length is a whole number of pages plus a SHA-256. */
const PAGE_BYTES = 512;
const SUM_BYTES = 32;

/** Streams a backup of the current revision, in the format that `quorate backup restore` reads. */
export class SnapshotStream implements StreamHandler<unknown> {
  readonly #stream: EtcdStream<Written<SnapshotResponse>>;
  readonly #beginBackup: BeginBackup;
  readonly #headers: Headers;
  #isBegun = false;
  #isOver = false;
  /** Interrupts the wait for the client to read a chunk. */
  #interrupt: (() => void) | undefined;

  constructor(stream: EtcdStream<Written<SnapshotResponse>>, beginBackup: BeginBackup, headers: Headers) {
    this.#stream = stream;
    this.#beginBackup = beginBackup;
    this.#headers = headers;
  }

  request(): void {
    // Ignore further requests: the JSON gateway delivers each document in the body as a request.
    if (this.#isBegun) return;
    this.#isBegun = true;
    this.#send().then(
      () => this.#stream.end(),
      (thrown: unknown) => this.#isOver || this.#stream.end(toEtcdError(thrown)),
    );
  }

  finished(): void {}

  closed(): void {
    this.#isOver = true;
    this.#interrupt?.();
  }

  async #send(): Promise<void> {
    const { lines, spaceBytes, release } = await this.#beginBackup(this.#stream.client.user, () => {
      if (this.#isOver) throw gone();
    });
    const packed = createGzip({ level: constants.Z_BEST_SPEED, chunkSize: PIECE_BYTES });
    const source = Readable.from(lines).on("error", (error) => packed.destroy(error));
    let bytes = 0;
    try {
      for await (const piece of source.pipe(packed) as AsyncIterable<Buffer>) {
        bytes += piece.length;
        await this.#sendPiece(piece, Math.max(1, spaceBytes - bytes));
      }
      await this.#sendPiece(gzipPadding(bytes), 0);
    } finally {
      release();
      source.destroy();
      packed.destroy();
    }
  }

  /**
   * Sends a chunk and waits for the client to accept it. Rejects if the client disconnects or stops reading,
   * so that the held revision is released. `left` is the approximate number of bytes remaining.
   */
  async #sendPiece(blob: Buffer, left: number): Promise<void> {
    if (this.#isOver) throw gone();
    const header = this.#headers.now();
    const piece = {
      $typeName: "etcdserverpb.SnapshotResponse",
      version: ETCD_CLUSTER_VERSION,
      header,
      remainingBytes: left,
      blob,
    } as const;
    const stalled = setTimeout(() => this.#interrupt?.(), bounds.historyHeldMs);
    await new Promise<void>((resolve, reject) => {
      this.#interrupt = () => reject(gone());
      this.#stream.write(piece, resolve);
    }).finally(() => clearTimeout(stalled));
  }
}

function gone(): RequestError {
  return new RequestError("CANCELLED", "the client stopped reading the snapshot: request a new one");
}

/** Returns an empty gzip member whose comment pads the snapshot to a length that etcd clients accept. */
export function gzipPadding(bytes: number): Buffer {
  const head = Buffer.from([0x1f, 0x8b, 8, 16, 0, 0, 0, 0, 0, 0xff]);
  const end = Buffer.from([3, 0, 0, 0, 0, 0, 0, 0, 0, 0]);
  const surplus = (bytes + head.length + end.length + PAGE_BYTES - SUM_BYTES) % PAGE_BYTES;
  return Buffer.concat([head, Buffer.alloc(PAGE_BYTES - surplus - 1, " "), Buffer.alloc(1), end]);
}

import { Readable } from "node:stream";
import { constants, createGzip } from "node:zlib";
import type { Written } from "@quorate/proto";
import type { SnapshotResponse } from "@quorate/proto/etcd";
import { archiveOf } from "../../backup/archive.js";
import type { Node } from "../../node/node.js";
import { freshly } from "../../operations/fresh-state.js";
import type { Headers } from "../header.js";
import type { EtcdStream, StreamHandler } from "../method.js";
import { toEtcdError } from "../serving.js";

type SavedNode = Pick<Node, "machine" | "read" | "whole" | "heldHistory">;

/** Bytes of a piece. */
const PIECE_BYTES = 65_536;
/** etcd's clients take a snapshot for whole if its length is that of some pages and a SHA-256. */
const PAGE_BYTES = 512;
const SUM_BYTES = 32;

/** Sends a backup as of the present revision, which `quorate backup restore` reads. */
export class SnapshotStream implements StreamHandler<unknown> {
  readonly #stream: EtcdStream<Written<SnapshotResponse>>;
  readonly #node: SavedNode;
  readonly #headers: Headers;
  #isOver = false;

  constructor(stream: EtcdStream<Written<SnapshotResponse>>, node: SavedNode, headers: Headers) {
    this.#stream = stream;
    this.#node = node;
    this.#headers = headers;
  }

  request(): void {
    this.#send().then(
      () => this.#stream.end(),
      (thrown: unknown) => this.#isOver || this.#stream.end(toEtcdError(thrown)),
    );
  }

  finished(): void {}

  closed(): void {
    this.#isOver = true;
  }

  async #send(): Promise<void> {
    const { machine, heldHistory } = this.#node;
    await freshly(this.#node, () => undefined);
    await this.#node.whole();
    const { revision, auth, spaceBytes } = machine;
    const release = heldHistory.hold(revision);
    const goOn = async (): Promise<void> => {
      if (this.#isOver) throw new Error("the client is gone");
      // A follower has its leader keep the revision by that.
      heldHistory.readOn(revision, performance.now());
      await this.#node.whole();
    };
    // While authentication is off, everybody may ask, but not for what passwords can be guessed from.
    const withUsers = auth.person(this.#stream.client.user)?.isAdministrator === true;
    const created = new Date().toISOString();
    const lines = archiveOf({ machine, revision, created, goOn, withUsers }, { keys: 0 });
    const packed = createGzip({ level: constants.Z_BEST_SPEED, chunkSize: PIECE_BYTES });
    const source = Readable.from(lines).on("error", (error) => packed.destroy(error));
    let bytes = 0;
    try {
      for await (const piece of source.pipe(packed) as AsyncIterable<Buffer>) {
        bytes += piece.length;
        await this.#sendPiece(piece, Math.max(1, spaceBytes - bytes));
      }
      await this.#sendPiece(filling(bytes), 0);
    } finally {
      release();
      source.destroy();
      packed.destroy();
    }
  }

  /** Resolves when the client can have read the piece. `left`: about how many bytes follow. */
  async #sendPiece(blob: Buffer, left: number): Promise<void> {
    const header = this.#headers.now();
    const piece = { $typeName: "etcdserverpb.SnapshotResponse", header, remainingBytes: left, blob } as const;
    await new Promise<void>((resolve) => this.#stream.write(piece, resolve));
  }
}

/**
 * An empty member of a gzip file with a comment, such that the whole has a length that etcd's clients accept.
 */
export function filling(bytes: number): Buffer {
  const head = Buffer.from([0x1f, 0x8b, 8, 16, 0, 0, 0, 0, 0, 0xff]);
  const end = Buffer.from([3, 0, 0, 0, 0, 0, 0, 0, 0, 0]);
  const surplus = (bytes + head.length + end.length + PAGE_BYTES - SUM_BYTES) % PAGE_BYTES;
  return Buffer.concat([head, Buffer.alloc(PAGE_BYTES - surplus - 1, " "), Buffer.alloc(1), end]);
}

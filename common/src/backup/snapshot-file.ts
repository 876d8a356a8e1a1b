// A snapshot file is a physical backup. It has a header of fixed size (a signature line, then JSON padded
// with spaces), a copy of `state.db`, and the SHA-256 of both.
import { createHash } from "node:crypto";
import { parseObject } from "../json.ts";

const SIGNATURE = Buffer.from("quorate snapshot\n");
const GZIP_SIGNATURE = Buffer.from([0x1f, 0x8b]);
const FORMAT_VERSION = 1;
const HEADER_BYTES = 4_096;
const CHECKSUM_BYTES = 32;

/** The metadata at the start of a snapshot file. */
export interface SnapshotHeader {
  /** The creation time, in ISO 8601. */
  readonly created: string;
  readonly revision: number;
  readonly history: string | null;
  /** The name and version of the node that created the snapshot. */
  readonly member: string;
  readonly serverVersion: string;
  readonly stateBytes: number;
  /** Present if that node uses TLS between the nodes. One that restores the snapshot then needs it too. */
  readonly needsTls?: true;
}

/**
 * Thrown if a file is not a complete, intact snapshot. The message gives the reason but not the file name.
 */
export class InvalidSnapshot extends Error {
  override readonly name = "InvalidSnapshot";
}

/** Whether the bytes start with the snapshot signature. */
export function isSnapshotStart(bytes: Uint8Array): boolean {
  return SIGNATURE.equals(bytes.subarray(0, SIGNATURE.length));
}

/** Returns the total size of the snapshot file, in bytes. */
export function snapshotBytes({ stateBytes }: SnapshotHeader): number {
  return HEADER_BYTES + stateBytes + CHECKSUM_BYTES;
}

/** Yields the chunks of a snapshot file, computing the checksum as it goes. */
export async function* encodeSnapshotFile(
  header: SnapshotHeader,
  state: AsyncIterable<Uint8Array> | Iterable<Uint8Array>,
): AsyncGenerator<Uint8Array> {
  const head = Buffer.alloc(HEADER_BYTES, " ");
  head.write(`${SIGNATURE}${JSON.stringify({ format: FORMAT_VERSION, ...header })}\n`);
  const hash = createHash("sha256").update(head);
  yield head;
  for await (const piece of state) {
    hash.update(piece);
    yield piece;
  }
  yield hash.digest();
}

/** Validates a snapshot file incrementally, in chunks of any size. Its methods throw InvalidSnapshot. */
export class SnapshotReader {
  readonly #hash = createHash("sha256");
  #head = Buffer.alloc(0);
  #header: SnapshotHeader | undefined;
  #stateBytes = 0;
  #checksum = Buffer.alloc(0);

  /** Undefined until the header has been read. Its integrity is not verified until `end`. */
  get header(): SnapshotHeader | undefined {
    return this.#header;
  }

  /** Consumes the next chunk of the file, and returns the bytes of `state.db` that it contains. */
  add(piece: Uint8Array): Uint8Array {
    const headBytes = HEADER_BYTES - this.#head.length;
    const rest = piece.subarray(headBytes);
    if (this.#header === undefined) {
      this.#head = Buffer.concat([this.#head, piece.subarray(0, headBytes)]);
      if (this.#head.length < HEADER_BYTES) return rest;
      this.#header = parseHeader(this.#head);
      this.#hash.update(this.#head);
    }
    const state = rest.subarray(0, this.#header.stateBytes - this.#stateBytes);
    this.#stateBytes += state.length;
    this.#hash.update(state);
    this.#checksum = Buffer.concat([this.#checksum, rest.subarray(state.length)]);
    if (this.#checksum.length > CHECKSUM_BYTES) throw new InvalidSnapshot("it has unexpected trailing data");
    return state;
  }

  /** Checks that the file was complete and intact. */
  end(): SnapshotHeader {
    checkSignature(this.#head);
    if (this.#header === undefined || this.#checksum.length < CHECKSUM_BYTES) {
      throw new InvalidSnapshot("it is truncated");
    }
    if (!this.#hash.digest().equals(this.#checksum)) throw new InvalidSnapshot("its checksum is wrong");
    return this.#header;
  }
}

function checkSignature(head: Buffer): void {
  if (isSnapshotStart(head)) return;
  throw new InvalidSnapshot(
    GZIP_SIGNATURE.equals(head.subarray(0, GZIP_SIGNATURE.length))
      ? "it is a gzip file, like a logical backup; use `quorate backup verify` or `quorate backup restore` for that, or decompress a compressed snapshot first"
      : "unrecognised header; `quorate snapshot save` makes snapshots, and `quorate import etcd` copies a running etcd",
  );
}

function parseHeader(head: Buffer): SnapshotHeader {
  checkSignature(head);
  const fields = parseObject(head.toString("utf8", SIGNATURE.length));
  const { format, created, revision, history, member, serverVersion, stateBytes } = fields;
  if (isCount(format) && format > FORMAT_VERSION) {
    throw new InvalidSnapshot(`it has format ${format}, which needs a newer version of Quorate`);
  }
  if (format !== FORMAT_VERSION || !isCount(revision) || !isCount(stateBytes)) {
    throw new InvalidSnapshot("its header is damaged");
  }
  return {
    created: String(created),
    revision,
    history: typeof history === "string" ? history : null,
    member: String(member),
    serverVersion: String(serverVersion),
    stateBytes,
    ...(fields.needsTls === true && { needsTls: true }),
  };
}

function isCount(value: unknown): value is number {
  return typeof value === "number" && Number.isSafeInteger(value) && value >= 0;
}

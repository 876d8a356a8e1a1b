import { createHash, type Hash } from "node:crypto";
import { open } from "node:fs/promises";
import { dirname } from "node:path";
import { crc32 } from "node:zlib";
import type { SendSnapshotRequest } from "#proto";
import { removeDatabase } from "../../storage/database-files.ts";
import { statusOf } from "../../storage/file-presence.ts";
import { checkFreeSpace } from "../../storage/free-space.ts";
import { findOsError } from "../../storage/os-error.ts";
import { DamagedSnapshot, type SnapshotProgress } from "../../transport/snapshot-service.ts";
import type { NodeOptions } from "../node-options.ts";

/** Maximum bytes written between two syncs: syncing a large file at once would delay writes to the log. */
const UNSYNCED_BYTES_MAX = 16_777_216;
const SHA256_BYTES = 32;

/** A snapshot that is whole, durable and verified. */
export interface ReceivedSnapshot {
  /**
   * The term of the request that completed the snapshot, even if other chunks arrived in a later term. Using
   * the later term would make the sender look like that term's leader.
   */
  readonly term: number;
  readonly lastIndex: number;
  readonly lastTerm: number;
}

/** Where received snapshots go. */
export interface SnapshotTarget {
  /** Returns the known commit index. A snapshot at or below it is not needed. */
  committedIndex(): number;
  /**
   * Replaces the state with the file, if it is still wanted. Until this resolves, nothing else touches the
   * file.
   * @throws when the file does not hold the state that was announced.
   */
  install(snapshot: ReceivedSnapshot): Promise<void>;
}

interface Announced {
  /** Identifies the snapshot file. It includes the checksum, so different files have different IDs. */
  readonly id: string;
  readonly lastIndex: number;
  readonly lastTerm: number;
  readonly size: number;
  readonly sha256: Uint8Array;
}

interface Transfer {
  readonly announced: Announced;
  /** The newest term among the requests of this transfer. */
  term: number;
  /** Bytes written to the file and added to `hash`. */
  offset: number;
  /** How many of the written bytes are durable. */
  synced: number;
  readonly hash: Hash;
  verified: boolean;
}

/**
 * Writes the pieces of a snapshot to a file and verifies the result. There is one file, so there is one
 * transfer at a time, and calls are handled one by one: until a complete snapshot is installed, nothing else
 * touches its file.
 *
 * The snapshot itself, not the leader's term, tells which transfer a piece belongs to: a snapshot holds only
 * committed entries, so it stays valid, and its transfer continues, when the term changes. Received pieces
 * are kept while the sender is away. Only a newer snapshot replaces them: one of a later term, or of the same
 * term and no lower index. A transfer does not survive a restart of the process.
 *
 * Invariant: the first `offset` bytes of the snapshot are in the file and in the hash, as verified by the
 * checksums of their pieces. The file is not kept open between calls.
 */
export class SnapshotReceiver {
  readonly file: string;
  readonly #makeRoom: NodeOptions["makeRoom"];
  #transfer: Transfer | undefined;
  #last: Promise<unknown> = Promise.resolve();

  constructor(file: string, makeRoom?: NodeOptions["makeRoom"]) {
    this.file = file;
    this.#makeRoom = makeRoom;
  }

  /**
   * Receives one piece; a request without data queries the resume offset. After the last piece, syncs and
   * verifies the snapshot and passes it to `target`.
   * @throws DamagedSnapshot if the snapshot does not match its checksum or the announced state. Throws Error,
   * keeping the pieces received so far, if the piece is corrupt or out of order, or its snapshot is
   * superseded or has a later term than its sender.
   */
  receive(piece: SendSnapshotRequest, target: SnapshotTarget): Promise<SnapshotProgress> {
    const received = this.#last.then(() => this.#take(piece, target));
    this.#last = received.catch(() => undefined);
    return received;
  }

  async #take(piece: SendSnapshotRequest, target: SnapshotTarget): Promise<SnapshotProgress> {
    const announced = announcedBy(piece);
    if (announced.lastIndex <= target.committedIndex()) {
      if (this.#transfer?.announced.id === announced.id) this.#drop();
      return { nextOffset: announced.size, installed: true };
    }
    const term = Number(piece.term);
    const transfer =
      piece.data.length === 0 ? await this.#begin(announced, term) : this.#transferOf(announced.id);
    transfer.term = Math.max(transfer.term, term);
    if (piece.data.length > 0) await this.#append(transfer, piece);
    if (transfer.offset < announced.size) return { nextOffset: transfer.offset, installed: false };
    return this.#finish(transfer, term, target);
  }

  /** Resumes the transfer, or begins it unless the one under way is newer. */
  async #begin(announced: Announced, term: number): Promise<Transfer> {
    const current = this.#transfer;
    const isSame = current?.announced.id === announced.id;
    // The transfer starts over if its file was deleted or truncated.
    if (isSame && (statusOf(this.file)?.size ?? -1) >= current.offset) return current;
    if (current !== undefined && !isSame && !isNewer(announced, term, current)) {
      throw new Error(
        `received a snapshot at index ${announced.lastIndex} in term ${term}, while one at index ${current.announced.lastIndex} in term ${current.term} is being received`,
      );
    }
    this.#drop();
    await this.#makeRoom?.(announced.size);
    checkFreeSpace(dirname(this.file), "a snapshot", announced.size);
    await (await open(this.file, "w", 0o600)).close();
    const transfer = { announced, term, offset: 0, synced: 0, hash: createHash("sha256"), verified: false };
    this.#transfer = transfer;
    return transfer;
  }

  #transferOf(id: string): Transfer {
    if (this.#transfer?.announced.id === id) return this.#transfer;
    throw new Error("received a chunk of a snapshot that is not in progress");
  }

  /** Checks the piece before anything is changed, so that one that was rejected can be sent again. */
  async #append(transfer: Transfer, piece: SendSnapshotRequest): Promise<void> {
    const { data } = piece;
    const offset = Number(piece.offset);
    if (offset !== transfer.offset || offset + data.length > transfer.announced.size) {
      throw new Error(
        `received a snapshot chunk of ${data.length} bytes at offset ${offset} after ${transfer.offset} of ${transfer.announced.size} bytes`,
      );
    }
    if (crc32(data) !== piece.crc32) {
      throw new Error(`the snapshot chunk at offset ${offset} does not match its checksum`);
    }
    await this.#write(data, offset);
    transfer.hash.update(data);
    transfer.offset += data.length;
    if (transfer.offset - transfer.synced >= UNSYNCED_BYTES_MAX) await this.#sync(transfer);
  }

  async #write(data: Uint8Array, offset: number): Promise<void> {
    const handle = await open(this.file, "r+");
    try {
      for (let written = 0; written < data.length;) {
        const { bytesWritten } = await handle.write(data, written, data.length - written, offset + written);
        written += bytesWritten;
      }
    } finally {
      await handle.close();
    }
  }

  /** After a failed sync, data may be lost even if a second one succeeds: the transfer starts over. */
  async #sync(transfer: Transfer): Promise<void> {
    try {
      const handle = await open(this.file, "r+");
      try {
        await handle.sync();
      } finally {
        await handle.close();
      }
    } catch (error) {
      this.#drop();
      throw error;
    }
    transfer.synced = transfer.offset;
  }

  async #finish(transfer: Transfer, term: number, target: SnapshotTarget): Promise<SnapshotProgress> {
    const { lastIndex, lastTerm, size, sha256 } = transfer.announced;
    if (!transfer.verified) {
      await this.#sync(transfer);
      if (Buffer.compare(transfer.hash.digest(), sha256) !== 0) {
        this.#drop();
        throw new DamagedSnapshot("the snapshot does not match its checksum");
      }
      transfer.verified = true;
    }
    try {
      await target.install({ term, lastIndex, lastTerm });
    } catch (cause) {
      this.#drop();
      // After a system error, such as a full disk, the file is still valid and the sender needs no new copy.
      if (findOsError(cause) !== undefined) throw cause;
      throw new DamagedSnapshot(`the snapshot cannot be installed: ${String(cause)}`, { cause });
    }
    const installed = target.committedIndex() >= lastIndex;
    if (installed) this.#drop();
    return { nextOffset: size, installed };
  }

  /** Forgets the transfer and removes its file. */
  #drop(): void {
    this.#transfer = undefined;
    removeDatabase(this.file);
  }
}

/**
 * An equal index counts as newer, because all snapshots in a term come from one leader, whose latest transfer
 * supersedes its earlier ones.
 */
function isNewer({ lastIndex }: Announced, term: number, current: Transfer): boolean {
  if (term !== current.term) return term > current.term;
  return lastIndex >= current.announced.lastIndex;
}

function announcedBy({ term, snapshot }: SendSnapshotRequest): Announced {
  if (snapshot === undefined) throw new Error("received a chunk that belongs to no snapshot");
  const lastIndex = Number(snapshot.lastIndex);
  const lastTerm = Number(snapshot.lastTerm);
  const size = Number(snapshot.size);
  const { sha256 } = snapshot;
  if (snapshot.lastTerm > term) {
    throw new Error(`received a chunk of a snapshot of term ${lastTerm} from a leader of term ${term}`);
  }
  if (!Number.isSafeInteger(size) || size === 0 || sha256.length !== SHA256_BYTES) {
    throw new Error("received a snapshot chunk without a size or checksum");
  }
  const id = `${lastIndex}/${lastTerm}/${size}/${Buffer.from(sha256).toString("hex")}`;
  return { id, lastIndex, lastTerm, size, sha256 };
}

import { Socket } from "node:net";
import type { Process } from "../world/process.ts";
import { currentProcess, currentWorld } from "../world/world.ts";
import { currentNetwork } from "./ambient.ts";
import type { Connection } from "./connection.ts";

/** How the network treats the bytes of one write. */
export interface Passage {
  /** Whether the write as a whole may be lost, duplicated or reordered. */
  readonly lossy: boolean;
  /** Transmission time of the write, in milliseconds. */
  readonly bytesMs: number;
  /** Size of the write, checked by links that drop large writes. A size of 0 passes every link. */
  readonly bytes: number;
  readonly detail?: () => string;
}

const plain: Passage = { lossy: false, bytesMs: 0, bytes: 0 };

/** Fraction of reads that return only part of the available bytes. */
const PARTIAL_SHARE = 0.2;
/** Half of the partial reads return at most this many bytes, and so end inside a header. */
const SHORT_READ_BYTES = 5;
/** Mean milliseconds until the next read after a partial one. Later writes may arrive meanwhile. */
const NEXT_READ_MS = 0.05;
/** Milliseconds between two chunks of a write with a long transmission time. */
const PIECE_MS = 250;

const ends = new WeakMap<Connection, SimulatedSocket[]>();

/**
 * One end of a TCP connection without keepalives, so it cannot detect an unresponsive peer. Read boundaries
 * are independent of write boundaries.
 */
export class SimulatedSocket extends Socket {
  protected readonly owner: Process = currentProcess();
  protected connection: Connection | undefined;
  /** Writes queued before the connection was established. */
  readonly #early: (() => void)[] = [];
  #unread: Buffer = Buffer.alloc(0);
  #readsLater = false;

  /** Connects to a listener. */
  dial(address: string): this {
    currentNetwork().dial(this.owner, address, undefined, (connection) => {
      if (connection === undefined) this.destroy();
      else if (this.destroyed) connection.close(this.owner, "not wanted");
      else this.attach(connection);
    });
    return this;
  }

  /** Attaches this socket to an established connection. */
  attach(connection: Connection): this {
    this.connection = connection;
    ends.set(connection, [...(ends.get(connection) ?? []), this]);
    connection.handle(this.owner, { broken: () => this.destroy() });
    for (const send of this.#early.splice(0)) send();
    return this;
  }

  override write(data: Uint8Array | string, taken?: BufferEncoding | ((error: undefined) => void)): boolean {
    if (this.destroyed) return false;
    const bytes = Buffer.from(data);
    this.transmit(
      bytes,
      this.written(bytes),
      typeof taken === "function" ? () => taken(undefined) : undefined,
    );
    return true;
  }

  /** Called for each write. Returns how the network should treat it. */
  protected written(_bytes: Buffer): Passage {
    return plain;
  }

  protected transmit(bytes: Buffer, passage: Passage, taken?: () => void): void {
    const { connection, owner } = this;
    if (connection === undefined) {
      this.#early.push(() => this.transmit(bytes, passage, taken));
      return;
    }
    const isHeld = connection.holds(owner);
    const count = Math.max(1, Math.ceil(passage.bytesMs / PIECE_MS));
    const offset = (piece: number): number => Math.ceil((bytes.length * piece) / count);
    for (let piece = 0; piece < count; piece++) {
      const deliver = (): void => {
        if (isHeld && taken !== undefined && piece === count - 1)
          currentWorld().after(0, owner, "taken", taken);
        const other = ends.get(connection)?.find((end) => end !== this);
        if (other !== undefined) other.#arrived(bytes.subarray(offset(piece), offset(piece + 1)));
      };
      const { lossy, detail, bytesMs } = passage;
      connection.send(owner, "bytes", deliver, lossy && count === 1, detail, bytesMs / count, passage.bytes);
    }
    if (!isHeld && taken !== undefined) process.nextTick(taken);
  }

  #arrived(bytes: Buffer): void {
    this.#unread = this.#unread.length === 0 ? bytes : Buffer.concat([this.#unread, bytes]);
    if (!this.#readsLater) this.#read();
  }

  #read(): void {
    if (this.destroyed) return;
    const { random, world } = currentNetwork();
    const unread = this.#unread;
    let count = unread.length;
    if (random.chance(PARTIAL_SHARE))
      count = random.integer(0, random.chance(0.5) ? count : Math.min(count, SHORT_READ_BYTES));
    this.#unread = unread.subarray(count);
    this.#readsLater = this.#unread.length > 0;
    if (this.#readsLater)
      world.after(random.exponential(NEXT_READ_MS), this.owner, "read", () => this.#read());
    if (count > 0) this.received(unread.subarray(0, count));
  }

  /** Passes a chunk to the code under test. */
  protected received(chunk: Buffer): void {
    this.emit("data", chunk);
  }

  /** Does nothing: the socket is always in flowing mode. */
  override resume(): this {
    return this;
  }

  /** Destroys the socket. Unread bytes are discarded, as after a TCP reset. */
  override destroy(): this {
    if (this.destroyed) return this;
    this.connection?.close(this.owner, "the socket was closed");
    return super.destroy();
  }
}

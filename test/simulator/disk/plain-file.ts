import type { Durability } from "./disk-faults.ts";

/** Minimum capacity of a growing file, in bytes. */
const CAPACITY_BYTES_MIN = 4_096;

/** Size of the unit that a disk writes atomically, in bytes. */
const SECTOR_BYTES = 512;

type Operation =
  | { readonly kind: "write"; readonly offset: number; readonly data: Uint8Array }
  | { readonly kind: "truncate"; readonly length: number };

/** A growable buffer. */
class Content {
  #bytes: Uint8Array;
  #length: number;

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes;
    this.#length = bytes.length;
  }

  /** The current content; valid until the next change. */
  get view(): Uint8Array {
    return this.#bytes.subarray(0, this.#length);
  }

  apply(operation: Operation): void {
    switch (operation.kind) {
      case "write": {
        const end = operation.offset + operation.data.length;
        this.#reserve(end);
        this.#bytes.set(operation.data, operation.offset);
        this.#length = Math.max(this.#length, end);
        return;
      }
      case "truncate":
        this.#reserve(operation.length);
        this.#bytes.fill(0, operation.length);
        this.#length = operation.length;
        return;
    }
  }

  #reserve(length: number): void {
    if (length <= this.#bytes.length) return;
    const grown = new Uint8Array(Math.max(CAPACITY_BYTES_MIN, 2 * length));
    grown.set(this.view);
    this.#bytes = grown;
  }
}

/**
 * A regular file. Tracks both the contents visible to processes and the contents that survive a power
 * failure.
 */
export class PlainFile {
  readonly #visible: Content;
  readonly #durable: Content;
  // Operations that are visible but not yet durable.
  #unsynced: Operation[] = [];

  constructor(bytes: Uint8Array = new Uint8Array(0)) {
    // Avoid slice(), which does not copy when called on a Buffer.
    this.#visible = new Content(new Uint8Array(bytes));
    this.#durable = new Content(new Uint8Array(bytes));
  }

  /** The contents visible to processes. Valid until the next modification. */
  get bytes(): Uint8Array {
    return this.#visible.view;
  }

  /** Writes a copy of `data` at `offset`. */
  write(offset: number, data: Uint8Array): void {
    this.#do({ kind: "write", offset, data: new Uint8Array(data) });
  }

  truncate(length: number): void {
    this.#do({ kind: "truncate", length });
  }

  #do(operation: Operation): void {
    this.#visible.apply(operation);
    this.#unsynced.push(operation);
  }

  /** Simulates an fsync with the given outcome. Returns the data of the writes that became durable. */
  sync(durability: Durability): Uint8Array[] {
    const operations = this.#unsynced;
    if (durability === "unsynced") return [];
    this.#unsynced = [];
    // After a failed sync, the OS marks the pages clean, so the next sync succeeds without writing them.
    if (durability === "failed") return [];
    for (const operation of operations) this.#durable.apply(operation);
    return operations.flatMap((operation) => (operation.kind === "write" ? [operation.data] : []));
  }

  /** Flips bits of one byte, in both the visible and the durable content. */
  rot(at: number, bits = 0xff): void {
    for (const content of [this.#visible, this.#durable]) {
      const byte = content.view[at];
      if (byte !== undefined) content.view[at] = byte ^ bits;
    }
  }

  /** Zeroes the sector at `at`, in both the visible and the durable content. */
  blank(at: number): void {
    for (const content of [this.#visible, this.#durable]) content.view.fill(0, at, at + SECTOR_BYTES);
  }

  /** Truncates both the visible and the durable content. */
  shorten(length: number): void {
    for (const content of [this.#visible, this.#durable]) {
      if (length < content.view.length) content.apply({ kind: "truncate", length });
    }
  }

  /**
   * Simulates a power failure: keeps the durable content and a prefix of the unsynced operations. The last
   * one may be torn, leaving some sectors of an overwrite or the first bytes of an append. `survivors(n)`
   * picks how many of n items survive.
   */
  afterPowerFailure(survivors: (count: number) => number): PlainFile {
    const left = new PlainFile(this.#durable.view);
    const count = this.#unsynced.length;
    const whole = count === 0 ? 0 : survivors(count);
    for (const operation of this.#unsynced.slice(0, whole)) left.#do(operation);
    const torn = this.#unsynced[whole];
    if (torn?.kind === "write") {
      if (torn.offset + torn.data.length <= left.bytes.length) left.#tear(torn, survivors);
      else left.#do({ ...torn, data: torn.data.subarray(0, survivors(torn.data.length)) });
    }
    left.sync("durable");
    return left;
  }

  #tear({ offset, data }: Extract<Operation, { kind: "write" }>, survivors: (count: number) => number): void {
    for (let from = 0; from < data.length;) {
      const sectorEnd = SECTOR_BYTES * (Math.floor((offset + from) / SECTOR_BYTES) + 1) - offset;
      const to = Math.min(data.length, sectorEnd);
      if (survivors(1) === 1)
        this.#do({ kind: "write", offset: offset + from, data: data.subarray(from, to) });
      from = to;
    }
  }
}

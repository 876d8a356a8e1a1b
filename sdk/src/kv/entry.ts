import { markAsUntransferable } from "node:worker_threads";
import { parseJson } from "#common/json";
import type { Entry as WireEntry } from "#proto";
import { TooLarge } from "../errors/quorate-error.ts";
import { exactLeaseId } from "./lease-id.ts";
import { failOnRead } from "./unreadable-field.ts";

/**
 * Maximum extra bytes of its message that a value may keep in memory. Node.js's pooled buffers have a similar
 * overhead.
 */
const BESIDES_BYTES_MAX = 16 * 1024;

/** Preserves a byte order mark, so that values are read back exactly as written. */
const decoder = new TextDecoder("utf-8", { ignoreBOM: true });

/** A key with its value, as it stood at one revision. */
export class Entry {
  /** Absolute path, for example "/app/db/primary". */
  readonly path: string;
  /** The value. Empty if the request was for keys only. Reading it throws TooLarge if `valueOmitted` is set. */
  readonly value: Uint8Array;
  /** Revision at which the key was created: it changes when a deleted key is created again. */
  readonly createRevision: number;
  /** Revision of the last change. */
  readonly modRevision: number;
  /** 1 for a new key, incremented by each change. */
  readonly version: number;
  /**
   * The ID of the lease that the key is attached to; 0 for none. If the ID is negative or too large for a
   * number (see `exactLease`), this is a server-assigned alias, which calls accept in place of the ID.
   */
  readonly lease: number;
  /** The id of the lease as decimal text, if it is negative or above 2^53 - 1, as those from etcd are. */
  declare readonly exactLease?: `${bigint}`;
  /**
   * Set by reads on an etcd client's entry in the queue of a lock or election, if the entry is no longer
   * attached to the lease that it is named after.
   */
  declare readonly queued?: true;
  /**
   * Name of the user who wrote this version. Empty for unauthenticated clients, for changes that the cluster
   * made, and if the request was for keys only.
   */
  readonly user: string;
  /**
   * When this version was written: Unix time in milliseconds, by the clock of the leader. A later change can
   * have an earlier time. Undefined for changes from before feature level 16, and for keys imported from etcd.
   */
  readonly timeMs?: number | undefined;
  /** For a key that was put with `ttlMs`: the milliseconds that this version had to live when it was written. */
  declare readonly ttlMs?: number;
  /**
   * With `ttlMs`: the milliseconds that the key had left when `get`, `list` or `walk` read it. For an older
   * version, the time that it would have had left, or 0. Entries from watches and transactions do not have it.
   */
  declare readonly remainingMs?: number;
  /**
   * The value was omitted because the transaction's response reached its limit of about 4 MiB. Use `get` to
   * read the value.
   */
  readonly valueOmitted: boolean;

  constructor(wire: WireEntry) {
    this.path = wire.path;
    this.value = keptBytes(wire.value);
    this.createRevision = Number(wire.createRevision);
    this.modRevision = Number(wire.modRevision);
    this.version = Number(wire.version);
    this.lease = Number(wire.leaseAlias ?? wire.leaseId);
    if (wire.queued) this.queued = true;
    const exactLease = wire.leaseId === 0n ? undefined : exactLeaseId(wire.leaseId);
    if (exactLease !== undefined) this.exactLease = exactLease;
    this.user = wire.user;
    this.timeMs = timeOf(wire);
    if (wire.ttlMs !== 0n) this.ttlMs = Number(wire.ttlMs);
    if (wire.remainingMs !== undefined) this.remainingMs = Number(wire.remainingMs);
    this.valueOmitted = wire.valueOmitted;
    if (wire.valueOmitted) {
      const message = `the value of ${wire.path} was omitted because the transaction's response was too large; read it with get`;
      failOnRead<Entry>(this, "value", () => new TooLarge(message));
    }
  }

  /** The value as UTF-8 text. Throws TooLarge when the value was omitted. */
  text(): string {
    return decoder.decode(this.value);
  }

  /**
   * The value parsed as JSON, without any byte order mark. Throws SyntaxError when it is not valid JSON, and
   * TooLarge when the value was omitted.
   */
  json(): unknown {
    return parseJson(this.text());
  }
}

/** The time of a change; see `Entry.timeMs`. */
export function timeOf({ timeMs }: WireEntry): number | undefined {
  return timeMs === 0n ? undefined : Number(timeMs);
}

/** Converts an optional entry from its wire form. */
export function entryOf(wire: WireEntry | undefined): Entry | undefined {
  return wire === undefined ? undefined : new Entry(wire);
}

/**
 * Converts a received value to the Buffer returned to the application. The value is a view into a message of
 * up to several MiB, so a relatively small value is copied to avoid retaining the whole message. Values that
 * are not copied cannot be transferred to another thread, since that would detach the other views.
 */
function keptBytes(received: Uint8Array): Uint8Array {
  if (received.buffer.byteLength > 2 * received.byteLength + BESIDES_BYTES_MAX) return Buffer.from(received);
  markAsUntransferable(received.buffer);
  if (Buffer.isBuffer(received)) return received;
  return Buffer.from(received.buffer, received.byteOffset, received.byteLength);
}

import type { EtcdChange } from "./etcd-watch.js";
import { rangeBelow } from "./key-range.js";

/** Milliseconds after which a side is looked at again, whatever its watch tells. */
export const LOOK_MS = 1_000;

/** One of the two stores that are kept the same. */
export interface MirrorSide {
  /**
   * Changes that others than the mirror made since the last call, in their order. `revision`: everything up
   * to it has been told. Revisions are whole.
   * @throws what its watch has failed with.
   */
  take(): { readonly changes: readonly EtcdChange[]; readonly revision: number };
  /** Resolves when there is something to take, or the signal is aborted. */
  any(signal: AbortSignal): Promise<void>;
  /** The present entry of each key, as the change that wrote it; undefined for a key that does not exist. */
  read(keys: readonly Uint8Array[]): Promise<readonly (EtcdChange | undefined)[]>;
  /**
   * Makes these changes here in one transaction, which also notes how far the other side has been read. Keys
   * that have a lease are put on the mirror's lease.
   */
  write(changes: readonly EtcdChange[], place: Place): Promise<void>;
}

/** A revision of a store. */
export interface Place {
  /** Identifies the store: a cluster that lost its data is another one. */
  readonly of: string;
  readonly revision: number;
}

/** Where the mirror notes its place on both sides. Its own transactions are known by it. */
function placeKey(path: string | undefined): Buffer {
  const name = Buffer.from("quorate-mirror");
  return path === undefined ? name : Buffer.concat([rangeBelow(path).key, name]);
}

/** The key that marks the mirror's lease on each side: see `CopyLease`. */
function markerKey(path: string | undefined): Buffer {
  return Buffer.concat([placeKey(path), Buffer.from("-lease")]);
}

/** The keys of the mirror itself. */
export interface MirrorKeys {
  readonly place: Buffer;
  readonly marker: Buffer;
}

export function mirrorKeys(path: string | undefined): MirrorKeys {
  return { place: placeKey(path), marker: markerKey(path) };
}

export function isMirrorKey({ place, marker }: MirrorKeys, key: Uint8Array): boolean {
  return place.equals(key) || marker.equals(key);
}

/** Whether a change puts a key on a lease. */
export function isLeased({ value, lease }: EtcdChange): boolean {
  return value !== undefined && lease !== 0n;
}

export function placeOf(value: Uint8Array | undefined): Place | undefined {
  if (value === undefined) return undefined;
  const { of, revision } = JSON.parse(Buffer.from(value).toString()) as Partial<Place>;
  return typeof of === "string" && typeof revision === "number" ? { of, revision } : undefined;
}

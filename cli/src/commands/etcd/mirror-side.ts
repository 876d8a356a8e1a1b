import type { EtcdChange } from "./etcd-watch.js";
import { rangeBelow } from "./key-range.js";

/** Milliseconds after which a side is looked at again, whatever its watch tells. */
export const LOOK_MS = 1_000;

/** One of the two stores that are kept the same. */
export interface MirrorSide {
  /**
   * Changes that others than the mirror made since the last call, in their order. `revision`: everything up
   * to it has been told.
   * @throws what its watch has failed with.
   */
  take(): { readonly changes: readonly EtcdChange[]; readonly revision: number };
  /** Resolves when there is something to take, or the signal is aborted. */
  any(signal: AbortSignal): Promise<void>;
  /** Of these changes, those that are the newest ones of their keys. */
  newest(changes: readonly EtcdChange[]): Promise<readonly EtcdChange[]>;
  /** Makes these changes here in one transaction, which also notes how far the other side has been read. */
  write(changes: readonly EtcdChange[], place: Place): Promise<void>;
}

/** A revision of a store. */
export interface Place {
  /** Identifies the store: a cluster that lost its data is another one. */
  readonly of: string;
  readonly revision: number;
}

/** Where the mirror notes its place on both sides. Its own transactions are known by it. */
export function placeKey(path: string | undefined): Buffer {
  const name = Buffer.from("quorate-mirror");
  return path === undefined ? name : Buffer.concat([rangeBelow(path).key, name]);
}

export function placeOf(value: Uint8Array | undefined): Place | undefined {
  if (value === undefined) return undefined;
  const { of, revision } = JSON.parse(Buffer.from(value).toString()) as Partial<Place>;
  return typeof of === "string" && typeof revision === "number" ? { of, revision } : undefined;
}

import type { EtcdChange } from "./etcd-watch.ts";
import { rangeBelow } from "./key-range.ts";

/** The interval at which each side is polled regardless of watch events, in milliseconds. */
export const POLL_MS = 1_000;

/** One of the two mirrored stores. */
export interface MirrorSide {
  /**
   * Returns the changes made since the last call, in order and in whole revisions, excluding the mirror's
   * own. All changes up to `revision` have been delivered.
   * @throws the watch's error if it has failed.
   */
  take(): { readonly changes: readonly EtcdChange[]; readonly revision: number };
  /** Resolves when changes are available, or the signal is aborted. */
  wait(signal: AbortSignal): Promise<void>;
  /**
   * Reads the current entry of each key and returns it as a change, or undefined if the key does not exist.
   */
  read(keys: readonly Uint8Array[]): Promise<readonly (EtcdChange | undefined)[]>;
  /**
   * Applies the changes in one transaction, which also records a checkpoint of how far the other side has
   * been read. Leased keys are attached to the mirror's lease.
   */
  write(changes: readonly EtcdChange[], checkpoint: Checkpoint): Promise<void>;
}

/** A revision of a store. */
export interface Checkpoint {
  /** Identifies the store. A cluster that has lost its data gets a new identity. */
  readonly of: string;
  readonly revision: number;
}

/**
 * The key of the mirror's checkpoint on each side. A write to it identifies the mirror's own transactions.
 */
function checkpointKey(path: string | undefined): Buffer {
  const name = Buffer.from("quorate-mirror");
  return path === undefined ? name : Buffer.concat([rangeBelow(path).key, name]);
}

/** The key that marks the mirror's lease on each side: see `CopyLease`. */
function markerKey(path: string | undefined): Buffer {
  return Buffer.concat([checkpointKey(path), Buffer.from("-lease")]);
}

/** The keys in which the mirror stores its own state. */
export interface MirrorKeys {
  readonly checkpoint: Buffer;
  readonly marker: Buffer;
}

export function mirrorKeys(path: string | undefined): MirrorKeys {
  return { checkpoint: checkpointKey(path), marker: markerKey(path) };
}

export function isMirrorKey({ checkpoint, marker }: MirrorKeys, key: Uint8Array): boolean {
  return checkpoint.equals(key) || marker.equals(key);
}

/** Whether the change is a put with a lease. */
export function isLeased({ value, lease }: EtcdChange): boolean {
  return value !== undefined && lease !== 0n;
}

export function placeOf(value: Uint8Array | undefined): Checkpoint | undefined {
  if (value === undefined) return undefined;
  const { of, revision } = JSON.parse(Buffer.from(value).toString()) as Partial<Checkpoint>;
  return typeof of === "string" && typeof revision === "number" ? { of, revision } : undefined;
}

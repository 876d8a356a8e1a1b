import { writeBatch } from "./batch-writes.ts";
import { changeBatches } from "./change-batches.ts";
import type { EtcdChange } from "./etcd-watch.ts";
import { isMirrorKey, type MirrorKeys, type MirrorSide } from "./mirror-side.ts";

/**
 * The interval for writing a checkpoint when idle, in milliseconds, so that a restarted mirror does not
 * resume from a compacted revision.
 */
const CHECKPOINT_INTERVAL_MS = 30_000;

/** The number of operations that the mirror adds to each transaction: its checkpoint and its lease marker. */
const OWN_PARTS = 2;

/** The source and destination of one mirroring direction. */
export interface Direction {
  readonly from: MirrorSide;
  /** The ID of the source store. */
  readonly sourceId: string;
  readonly to: MirrorSide;
  /** All changes up to this source revision have been copied. */
  revision: number;
  /** The number of changes copied. */
  copied: number;
}

/**
 * Copies changes in both directions until the signal is aborted.
 *
 * Invariants: only one transaction is in flight, in either direction. A change is copied only if it is the
 * latest for its key, and never if the mirror made it. Concurrent changes to a key therefore converge, and no
 * change is echoed back. Expiry of the mirror's own lease never deletes an original key.
 */
export async function mirrorBothWays(
  directions: readonly [Direction, Direction],
  keys: MirrorKeys,
  onProgress: () => void,
  signal: AbortSignal,
): Promise<void> {
  const [one, other] = directions;
  let checkpointAtMs = Number.NEGATIVE_INFINITY;
  for (let isLast = false; !isLast;) {
    // Run once more after the abort, to write the checkpoints.
    isLast = signal.aborted;
    const isCheckpointDue = isLast || performance.now() - checkpointAtMs > CHECKPOINT_INTERVAL_MS;
    if (isCheckpointDue) checkpointAtMs = performance.now();
    await copy(one, other, keys, isCheckpointDue);
    await copy(other, one, keys, isCheckpointDue);
    onProgress();
    if (isLast) return;
    const either = new AbortController();
    const wait = AbortSignal.any([signal, either.signal, AbortSignal.timeout(CHECKPOINT_INTERVAL_MS)]);
    await Promise.race(directions.map(({ from }) => from.wait(wait)));
    either.abort();
  }
}

async function copy(
  direction: Direction,
  back: Direction,
  keys: MirrorKeys,
  isCheckpointDue: boolean,
): Promise<void> {
  const { from, sourceId, to } = direction;
  const { changes, revision } = from.take();
  const newest = await newestOf(from, lastOfKeys(changes.filter(({ key }) => !isMirrorKey(keys, key))));
  const ends = leaseEnds(changes, keys);
  const lapsed = newest.filter((change) => ends.has(change.revision));
  const { originals, deletes } = await sortOutLapsed(lapsed, to, keys);
  for (const batch of changeBatches(originals, OWN_PARTS)) {
    await writeBatch(batch, (part) => from.write(part, { of: back.sourceId, revision: back.revision }));
  }
  const due = newest.filter((change) => !ends.has(change.revision) || deletes.has(change));
  const batches = changeBatches(due, OWN_PARTS);
  for (const [at, batch] of batches.entries()) {
    // Advance the checkpoint only with the last batch, so that a restart before then replays all of the
    // batches.
    await writeBatch(batch, (part, isLast) =>
      to.write(part, {
        of: sourceId,
        revision: isLast && at === batches.length - 1 ? revision : direction.revision,
      }),
    );
    direction.copied += batch.length;
  }
  if (batches.length === 0 && isCheckpointDue) await to.write([], { of: sourceId, revision });
  direction.revision = revision;
}

/** Keeps only the changes that are still the latest for their keys. */
async function newestOf(side: MirrorSide, changes: readonly EtcdChange[]): Promise<EtcdChange[]> {
  const present = await side.read(changes.map(({ key }) => key));
  return changes.filter(({ value, revision }, at) => {
    const entry = present[at];
    return entry === undefined ? value === undefined : entry.revision === revision;
  });
}

/**
 * Finds the revisions at which the mirror's lease ended: those that delete the marker key but not the
 * checkpoint. A delete of the whole range removes both.
 */
function leaseEnds(changes: readonly EtcdChange[], { checkpoint, marker }: MirrorKeys): ReadonlySet<number> {
  const deletesOf = (own: Buffer): number[] =>
    changes.flatMap(({ key, value, revision }) => (value === undefined && own.equals(key) ? [revision] : []));
  const cleared = new Set(deletesOf(checkpoint));
  return new Set(deletesOf(marker).filter((revision) => !cleared.has(revision)));
}

/**
 * Classifies the keys deleted in a revision at which the mirror's lease ended. For expired copies, the
 * `originals` in the other store are copied again. Keys of application leases that expired in the same
 * revision are returned as `deletes`, to be mirrored.
 */
async function sortOutLapsed(
  lapsed: readonly EtcdChange[],
  other: MirrorSide,
  { marker }: MirrorKeys,
): Promise<{ readonly originals: readonly EtcdChange[]; readonly deletes: ReadonlySet<EtcdChange> }> {
  const originals: EtcdChange[] = [];
  const deletes = new Set<EtcdChange>();
  if (lapsed.length === 0) return { originals, deletes };
  const [marked, ...present] = await other.read([marker, ...lapsed.map(({ key }) => key)]);
  for (const [at, change] of lapsed.entries()) {
    const entry = present[at];
    if (entry === undefined) continue;
    if (entry.lease === marked?.lease) deletes.add(change);
    else originals.push(entry);
  }
  return { originals, deletes };
}

function lastOfKeys(changes: readonly EtcdChange[]): EtcdChange[] {
  const last = new Map(changes.map((change) => [Buffer.from(change.key).toString("latin1"), change]));
  return changes.filter((change) => last.get(Buffer.from(change.key).toString("latin1")) === change);
}

import type { Random } from "../world/random.ts";
import { boundTables, productionBounds } from "./bound-tables.ts";

/** Overrides for server limits that a run of a few seconds would otherwise never reach. */
export interface DrawnBounds extends Partial<ReaderBounds> {
  readonly appendInFlightMax: number;
  readonly idleResultBytesMax: number;
  readonly watchRecentRevisions: number;
  readonly sharedReplyBytesMin: number;
  readonly watchReplyBytesMax: number;
  readonly logCacheBytesMax: number;
  readonly applyBytesMax: number;
  readonly applyStepKeysMax: number;
  readonly stateStepRowsMax: number;
  readonly unwrittenChangesMax: number;
  readonly uncommittedBytesMax: number;
  readonly snapshotCatchUpMs: number;
  readonly snapshotVerifiedChangesMax: number;
  readonly logSegmentBytes: number;
  readonly keepAlivesGatheredLeasesMin: number;
  readonly requestsPerTurnMax: number;
  readonly proposedCostMax: number;
  readonly valueCacheBytesMax: number;
  readonly sessionQueuedBytesMax: number;
  readonly flushResultsPerInterval: number;
  readonly logGroupBytes: number;
  readonly logQueueBytesMax: number;
}

/** Limits on the data buffered for slow clients, and on watch catch-up. */
interface ReaderBounds {
  readonly streamUnsentBytesMax: number;
  readonly watchCatchUpChangesMax: number;
  readonly watchCatchUpBytesMax: number;
  readonly watchCatchUpFetchMax: number;
  readonly clientStalledMs: number;
  readonly watchProgressIntervalMs: number;
}

/** Salts for forks of the options' random source; each must be unique. */
const SEGMENT_SALT = 2;
const READERS_SALT = 3;
const STEPS_SALT = 4;

/**
 * Picks a reduced or the production value for each limit. Reduced limits exercise queueing, splitting, disk
 * reads and rejections.
 */
export function drawBounds(random: Random): DrawnBounds {
  const {
    appendInFlightMax,
    watchReplyBytesMax,
    logCacheBytesMax,
    applyBytesMax,
    uncommittedBytesMax,
    snapshotCatchUpMs,
    snapshotVerifiedChangesMax,
  } = productionBounds;
  const readers = random.fork(READERS_SALT);
  const steps = random.fork(STEPS_SALT);
  return {
    appendInFlightMax: random.pick([2, 8, appendInFlightMax]),
    watchReplyBytesMax: random.pick([200, watchReplyBytesMax]),
    logCacheBytesMax: random.pick([500, logCacheBytesMax]),
    applyBytesMax: random.pick([1, applyBytesMax]),
    applyStepKeysMax: steps.pick([1, 3, productionBounds.applyStepKeysMax]),
    stateStepRowsMax: steps.pick([2, 20, productionBounds.stateStepRowsMax]),
    unwrittenChangesMax: steps.pick([1, 10, productionBounds.unwrittenChangesMax]),
    keepAlivesGatheredLeasesMin: steps.pick([1, productionBounds.keepAlivesGatheredLeasesMin]),
    requestsPerTurnMax: steps.pick([2, productionBounds.requestsPerTurnMax]),
    proposedCostMax: steps.pick([32, productionBounds.proposedCostMax]),
    valueCacheBytesMax: steps.pick([0, productionBounds.valueCacheBytesMax]),
    logGroupBytes: steps.pick([2_000, productionBounds.logGroupBytes]),
    logQueueBytesMax: steps.pick([10_000, productionBounds.logQueueBytesMax]),
    sessionQueuedBytesMax: steps.pick([4_000, productionBounds.sessionQueuedBytesMax]),
    idleResultBytesMax: steps.pick([0, productionBounds.idleResultBytesMax]),
    watchRecentRevisions: steps.pick([3, productionBounds.watchRecentRevisions]),
    sharedReplyBytesMin: steps.pick([100, productionBounds.sharedReplyBytesMin]),
    flushResultsPerInterval: steps.pick([16, productionBounds.flushResultsPerInterval]),
    uncommittedBytesMax: random.pick([1_000, uncommittedBytesMax, uncommittedBytesMax]),
    snapshotCatchUpMs: random.pick([500, snapshotCatchUpMs]),
    snapshotVerifiedChangesMax: random.pick([1, snapshotVerifiedChangesMax]),
    // Never the production size, which every node start would have to allocate in memory.
    logSegmentBytes: random.fork(SEGMENT_SALT).pick([2_048, 8_192, 65_536]),
    ...(readers.chance(0.5) ? drawReaderBounds(readers) : {}),
  };
}

/** Picks limits so low that a watcher that lags by a second is treated as slow, and catches up in batches. */
export function drawReaderBounds(random: Random): ReaderBounds {
  const { clientStalledMs, watchProgressIntervalMs } = productionBounds;
  return {
    streamUnsentBytesMax: random.pick([300, 1_000, 3_000]),
    watchCatchUpChangesMax: random.pick([1, 20]),
    watchCatchUpBytesMax: random.pick([100, 5_000]),
    watchCatchUpFetchMax: random.pick([16, 64]),
    clientStalledMs: random.pick([2_000, clientStalledMs]),
    watchProgressIntervalMs: random.pick([500, 500, watchProgressIntervalMs]),
  };
}

/** Limits that are reduced in every run, so that a few seconds are enough to reach them. */
const smallBounds = {
  logEntriesHeldMin: 1,
  snapshotChunkBytesMax: 2_048,
  steadyMs: 3_000,
  autopilotRetryMs: 1_000,
  preferenceRememberedMs: 15_000,
};

/** Sets the bounds of every server started from now on. Later runs on the same thread share the tables. */
export function setBounds(
  drawn: DrawnBounds & { readonly appendBytesMax: number; readonly pendingReadsMax: number },
): void {
  for (const [name, value] of Object.entries({ ...productionBounds, ...smallBounds, ...drawn })) {
    for (const table of boundTables) if (name in table) Object.assign(table, { [name]: value });
  }
}

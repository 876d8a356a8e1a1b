import { setTimeout as sleep } from "node:timers/promises";
import { BackupChecksum, type BackupLease, backupHeader, generateHeaderLine } from "#common/backup/archive";
import { type ExportedValue, exportRecord, exportValue } from "#common/backup/exported-key";
import type { Node } from "../node/node.ts";
import { firstKey } from "../operations/byte-keys.ts";
import { remainingTimes } from "../operations/leases/remaining-times.ts";
import { directoryPathOf, pathOf } from "../operations/path.ts";
import {
  authOnKey,
  authRange,
  type Entry,
  type Key,
  type KeyRange,
  type LeaseId,
  type RangeResult,
  type StateMachine,
  savedLine,
  type Value,
} from "../state-machine/index.ts";
import { backupBounds } from "./bounds.ts";

/** The inputs of a backup. */
export interface ArchiveSource {
  /** `node.machine` must be read again after every await, because installing a snapshot replaces it. */
  readonly node: Pick<Node, "machine" | "renewLeases" | "remainingMs">;
  /** The revision at which everything is read. */
  readonly revision: number;
  /** In ISO 8601. */
  readonly created: string;
  /** Whether the backup includes users, roles, and password and token hashes. */
  readonly withUsers: boolean;
  /**
   * Called before each chunk is read. Resolves when no log entry is partly applied, or throws to abort the
   * backup.
   */
  readonly beforePiece: () => Promise<void>;
}

/** Counts of the saved items. They are final once all text is generated. */
export interface ArchiveCount {
  keys: number;
}

/**
 * Generates a backup in chunks: a header with quotas and leases, then users and related records, then one key
 * per line, and finally a checksum.
 *
 * After each chunk it sleeps three times as long as the chunk took, to limit the impact on clients.
 *
 * @throws Error if the revision is compacted before the backup completes.
 */
export async function* generateArchive(source: ArchiveSource, count: ArchiveCount): AsyncGenerator<string> {
  const { revision, beforePiece, withUsers } = source;
  const checksum = new BackupChecksum();
  await beforePiece();
  const header = headerOf(source);
  // Read nothing at revision 0: the store was empty, and a read would interpret 0 as the current revision.
  const ranges = revision === 0 ? [] : withUsers ? [authRange, clientKeyRange] : [clientKeyRange];
  for await (const text of generateHeaderLine(header, generateLeases(source))) yield checksum.add(text);
  for (const { key, end } of ranges) {
    for (let from: Key | undefined = key; from !== undefined;) {
      await beforePiece();
      const beganMs = performance.now();
      const piece = pieceOf(source, { key: from, end });
      from = piece.next;
      count.keys += piece.keys;
      const text = checksum.add(piece.text);
      const workedMs = performance.now() - beganMs;
      yield text;
      await sleep(3 * workedMs);
    }
  }
  yield checksum.trailerLine(count.keys);
}

/** Separate from the generator, whose variables would hold the state machine while a client is slow. */
function headerOf({ node, revision, created, withUsers }: ArchiveSource): ReturnType<typeof backupHeader> {
  const { machine } = node;
  const quotas = machine
    .quotas()
    .map(({ key, keysMax, bytesMax }) => ({ path: directoryPathOf(key), keysMax, bytesMax }));
  const enabled =
    revision > 0 && read(machine, { key: authOnKey, end: undefined }, revision).entries.length > 0;
  return backupHeader(
    { created, revision, history: machine.historyId, continues: machine.continuedHistories, quotas },
    { enabled, isSaved: withUsers },
  );
}

/**
 * Generates pages of all leases except sessions. Leases are not versioned, so these are the
 * current ones. If a lease ended after the backup's revision, a restore omits its keys, unless they have a TTL.
 */
async function* generateLeases({ node, beforePiece }: ArchiveSource): AsyncGenerator<BackupLease[]> {
  const pageAfter = (id: LeaseId) => node.machine.leasesAfter(id, backupBounds.backupPageLeases);
  for (let after: LeaseId | undefined = 0; after !== undefined;) {
    await beforePiece();
    const page = pageAfter(after);
    after = page[backupBounds.backupPageLeases - 1]?.id;
    const leases = page.filter(({ isSession }) => !isSession);
    const times = await remainingTimes(node, leases);
    yield leases.map(({ id, ttlMs, owner, isShared, deadlineMs }, at) => ({
      id,
      ttlMs,
      remainingMs: times[at] ?? ttlMs,
      // A lease without a user is restored as a shared one.
      user: isShared ? "" : owner,
      ...(deadlineMs !== undefined && { endsWithKeys: true }),
    }));
    if (after !== undefined) await sleep(1);
  }
}

/** The range that covers all client keys. */
const clientKeyRange = { key: firstKey, end: "" } as const;

interface Piece {
  readonly text: string;
  /** The number of client keys, excluding internal ones. */
  readonly keys: number;
  /** The first key of the next piece; undefined after the last. */
  readonly next: Key | undefined;
}

/** Reads the next piece of a backup: about a millisecond of work, or one large value. */
function pieceOf({ node, revision }: ArchiveSource, { key, end }: KeyRange): Piece {
  const { machine } = node;
  let text = "";
  let keys = 0;
  for (let next = key; ;) {
    const page = read(machine, { key: next, end }, revision);
    for (const { entry } of page.entries) {
      if (entry === undefined) continue;
      const isClientKey = end === clientKeyRange.end;
      const line = isClientKey ? lineOf(entry, entry.ttlMs && node.remainingMs(entry)) : savedLine(entry);
      if (line !== undefined) text += `${line}\n`;
      if (isClientKey) keys += 1;
    }
    const last = page.entries.at(-1);
    if (!page.more || last === undefined) return { text, keys, next: undefined };
    next = `${last.key}\0`;
    if (text.length >= backupBounds.backupPieceLength) return { text, keys, next };
  }
}

function read(machine: StateMachine, range: KeyRange, revision: number): RangeResult {
  const plain = { keysOnly: false, countOnly: false, uncounted: true, childrenOf: undefined } as const;
  const page = machine.read({
    kind: "range",
    ...range,
    ...plain,
    limit: backupBounds.backupPageKeys,
    revision,
  });
  if (page.kind === "error") throw new Error(page.message);
  return page;
}

function lineOf(entry: Entry, remainingMs: number | undefined): string {
  const { key, value, createRevision, modRevision, version, lease, queued } = entry;
  const metadata = { createRevision, modRevision, version, lease, remainingMs, ...(queued && { queued }) };
  return JSON.stringify(exportRecord(pathOf(key), valueFields(value), metadata));
}

const ASCII = /^[\0-\x7f]*$/;

function valueFields(value: Value): ExportedValue {
  if (typeof value === "string" && ASCII.test(value)) return { value };
  const bytes = typeof value === "string" ? Buffer.from(value, "latin1") : value;
  return exportValue(bytes, () => Buffer.from(bytes).toString("base64"));
}

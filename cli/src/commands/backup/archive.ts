import { Readable } from "node:stream";
import { createGunzip } from "node:zlib";
import {
  BackupChecksum,
  type BackupHeader,
  type BackupLease,
  backupHeader,
  generateHeaderLine,
  parseBackupTrailer,
} from "#common/backup/archive";
import { isSnapshotStart } from "#common/backup/snapshot-file";
import type { Entry, LeaseId } from "#sdk";
import { CommandFailure } from "../../errors/command-failure.ts";
import { exitCode } from "../../errors/exit-code.ts";
import { entryJson } from "../../output/entry.ts";
import { isResumedEntry } from "../etcd/resumed-entries.ts";
import { type ExportedKey, exportedRecord, parsedLine } from "../keys/exported-key.ts";
import { HeaderLine } from "./header-line.ts";
import type { BackupSource } from "./source.ts";

/**
 * The number of characters hashed and compressed at once. It is large because each zlib call goes through the
 * thread pool.
 */
export const PIECE_LENGTH = 65_536;

const UNRECOGNISED = "unrecognised header, or made by a newer version";
const FOR_SNAPSHOTS = "use `quorate snapshot verify` or `quorate snapshot restore`";

/**
 * Generates the lines of a backup: the header, the auth records, one line per key as in `quorate export`, and
 * the checksum.
 */
export async function* generateBackupLines(
  head: Omit<BackupHeader, "quorateBackup" | "auth">,
  leases: AsyncIterable<readonly BackupLease[]>,
  { enabled, records }: { readonly enabled: boolean; readonly records: readonly string[] | undefined },
  entries: AsyncIterable<Entry>,
  onKey: () => void,
): AsyncGenerator<string> {
  const checksum = new BackupChecksum();
  const auth = { enabled, isSaved: records !== undefined };
  for await (const text of generateHeaderLine(backupHeader(head, auth), leases)) yield checksum.add(text);
  for (const record of records ?? []) yield checksum.add(`${record}\n`);
  let keys = 0;
  let piece = "";
  for await (const entry of entries) {
    piece += `${JSON.stringify(entryJson(entry))}\n`;
    keys += 1;
    onKey();
    if (piece.length < PIECE_LENGTH) continue;
    yield checksum.add(piece);
    piece = "";
  }
  yield checksum.add(piece);
  yield checksum.trailerLine(keys);
}

/** A backup that is being read in order: the header, the auth records, then the keys. */
export interface OpenBackup {
  readonly head: BackupHeader;
  /** The number of leases; undefined for a backup of a release that did not save them. */
  readonly leases: number | undefined;
  /**
   * Users, roles, passwords and tokens, as `client.auth.restore` takes them; undefined when the backup has
   * none.
   */
  readonly authRecords: readonly string[] | undefined;
  /** To be iterated once. Throws CommandFailure at the end if the backup is incomplete or damaged. */
  readonly keys: AsyncIterable<SavedKey>;
}

/** A key in a backup, with its raw line in the format of `quorate export`. */
export interface SavedKey extends ExportedKey {
  readonly line: string;
  /** The id of its lease; 0 for none. */
  readonly lease: LeaseId;
  readonly createRevision: number;
  readonly modRevision: number;
  readonly version: number;
  /** See `Entry.queued`. */
  readonly queued: boolean;
}

/**
 * Opens a backup. Calls `onLease` with each lease that had not ended when it was saved, before it resolves.
 *
 * @throws CommandFailure when it cannot be read or is not a backup.
 */
export async function openBackup(
  source: BackupSource,
  onLease: (lease: BackupLease) => void = () => undefined,
): Promise<OpenBackup> {
  const broken = (why: string, cause?: unknown): CommandFailure =>
    new CommandFailure(exitCode.failed, `${source.name} is not a valid backup: ${why}`, { cause });
  const texts = decompress(Readable.from(source.read()), broken);
  const checksum = new BackupChecksum();
  const onSaved = (lease: BackupLease): void => {
    // A key that is overwritten during a backup ends its lease, which nodes then list with their minimum of 1 ms.
    if (!lease.endsWithKeys || lease.remainingMs > 1) onLease(lease);
  };
  const { head, leases, after } = await readHeader(texts, checksum, onSaved, broken);
  const pieces = splitLines(after, texts);
  const records: string[] = [];
  const lines = await readAuthRecords(pieces, records);
  for (const record of records) checksum.add(`${record}\n`);
  const authRecords = head.auth?.isSaved === true ? records : undefined;
  const readRest = async function* (): AsyncGenerator<readonly string[]> {
    yield lines;
    yield* pieces;
  };
  return { head, leases, authRecords, keys: parseKeys(checksum, 1 + records.length, readRest(), broken) };
}

/** Adds the auth records to `records`, and returns the lines that were read beyond them. */
async function readAuthRecords(pieces: AsyncIterator<string[]>, records: string[]): Promise<string[]> {
  for (let piece = await pieces.next(); piece.done !== true; piece = await pieces.next()) {
    for (const [at, line] of piece.value.entries()) {
      if (!line.startsWith('{"auth":')) return piece.value.slice(at);
      records.push(line);
    }
  }
  return [];
}

/** Reads the first line. `after` is the text that was read beyond it. */
async function readHeader(
  texts: AsyncIterator<string>,
  checksum: BackupChecksum,
  onLease: (lease: BackupLease) => void,
  broken: (why: string, cause?: unknown) => CommandFailure,
): Promise<Pick<OpenBackup, "head" | "leases"> & { readonly after: string }> {
  const line = new HeaderLine(onLease);
  let after: string | undefined;
  for (let isFirst = true; after === undefined; isFirst = false) {
    const { value: text = "\n" } = await texts.next();
    if (isFirst && isSnapshotStart(Buffer.from(text))) {
      throw broken(`it is a compressed snapshot; decompress it, and ${FOR_SNAPSHOTS}`);
    }
    // Another kind of file may be very large, and have no line feed.
    if (isFirst && !text.startsWith("{")) throw broken(UNRECOGNISED);
    const length = text.indexOf("\n") + 1;
    if (length > 0) after = text.slice(length);
    try {
      line.add(checksum.add(length > 0 ? text.slice(0, length) : text));
    } catch (error) {
      throw broken("its line 1 is damaged", error);
    }
  }
  const head = line.end();
  if (head === undefined) throw broken(UNRECOGNISED);
  return { head, leases: line.leases, after };
}

/** Decompresses a backup. */
async function* decompress(
  source: Readable,
  broken: (why: string, cause: unknown) => CommandFailure,
): AsyncGenerator<string> {
  const unpacked = createGunzip({ chunkSize: PIECE_LENGTH });
  let otherKind =
    "unrecognised header; use `quorate import` for the output of `quorate export`, and `quorate import etcd` to copy a running etcd";
  source.on("error", (error: Error) => unpacked.destroy(error));
  source.once("data", (start: Uint8Array) => {
    if (isSnapshotStart(start)) otherKind = `it is a snapshot; ${FOR_SNAPSHOTS}`;
  });
  try {
    yield* source.pipe(unpacked).setEncoding("utf8");
  } catch (error) {
    if (error instanceof CommandFailure) throw error;
    if (!source.readableDidRead)
      throw broken("it is empty. To pipe a file into a container, pass -i to `exec` or `run`", error);
    const why = error instanceof Error ? error.message : String(error);
    // zlib reports this message for any input that is not gzip.
    throw broken(why === "incorrect header check" ? otherKind : why, error);
  }
}

/**
 * Yields the complete lines of each text together. Lines end only at a line feed. readline also splits at
 * U+2028 and U+2029, which JSON does not escape in values.
 */
async function* splitLines(start: string, texts: AsyncIterable<string>): AsyncGenerator<string[]> {
  const lines = start.split("\n");
  let rest = lines.pop() ?? "";
  yield lines;
  for await (const text of texts) {
    const end = text.lastIndexOf("\n");
    if (end < 0) rest += text;
    else {
      yield (rest + text.slice(0, end)).split("\n");
      rest = text.slice(end + 1);
    }
  }
  if (rest !== "") yield [rest];
}

async function* parseKeys(
  checksum: BackupChecksum,
  linesBefore: number,
  pieces: AsyncIterable<readonly string[]>,
  broken: (why: string) => CommandFailure,
): AsyncGenerator<SavedKey> {
  let keys = 0;
  let isComplete = false;
  // Read to the end of the stream, to detect truncation of its last bytes.
  for await (const lines of pieces) {
    for (const line of lines) {
      if (isComplete) throw broken("it has unexpected trailing data");
      // Skip key lines here, to avoid parsing them twice.
      const trailer = line.startsWith('{"key":') ? undefined : parseBackupTrailer(line);
      if (trailer === undefined) {
        checksum.add(`${line}\n`);
        keys += 1;
        yield keyOf(line, linesBefore + keys, broken);
      } else if (checksum.matches(trailer, keys)) isComplete = true;
      else throw broken("its checksum is wrong");
    }
  }
  if (!isComplete) throw broken("it is truncated");
}

function keyOf(line: string, number: number, broken: (why: string) => CommandFailure): SavedKey {
  try {
    const record = parsedLine(line, number);
    const defaults = { lease: 0, createRevision: 1, modRevision: 1, version: 1, queued: false };
    const { lease, createRevision, modRevision, version, queued: isMarked } = Object.assign(defaults, record);
    const exported = exportedRecord(record, number);
    const queued = isMarked || (exported.leased && isResumedEntry(exported.key, BigInt(lease), version));
    return Object.assign(exported, { line, lease, createRevision, modRevision, version, queued });
  } catch {
    throw broken(`its line ${number} is damaged`);
  }
}

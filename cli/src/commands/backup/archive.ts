import { createHash } from "node:crypto";
import { createReadStream } from "node:fs";
import { Readable } from "node:stream";
import { createGunzip } from "node:zlib";
import type { Entry, Quota, SavedLease } from "@quorate/sdk";
import { CommandFailure } from "../../errors/command-failure.js";
import { exitCode } from "../../errors/exit-code.js";
import { entryJson } from "../../output/entry.js";
import type { Terminal } from "../../terminal.js";
import { type ExportedKey, exportedRecord, parsedLine } from "../keys/exported-key.js";

/**
 * Versions of the format: with users, and without. A program that knows only the older one must not restore a
 * secured cluster's backup: the data would be open to everybody.
 */
const FORMAT_VERSION = 2;
const FORMAT_VERSION_WITHOUT_USERS = 1;

/** The first line of a backup, which describes it. */
export interface BackupHead {
  readonly quorateBackup: number;
  /** When it was made, in ISO 8601. */
  readonly created: string;
  /** The revision of all its keys, and the history that this belongs to. */
  readonly revision: number;
  readonly history: string | null;
  readonly quotas: readonly Pick<Quota, "path" | "keysMax" | "bytesMax">[];
  /** All leases except sessions. Undefined in backups of versions that did not save them. */
  readonly leases?: readonly SavedLease[];
  /** Undefined in the older version of the format. */
  readonly auth?: {
    /** Whether authentication was on. */
    readonly enabled: boolean;
    /** Whether users, roles, passwords and tokens follow, one per line, or were left out. */
    readonly isSaved: boolean;
  };
}

/** The last line of a backup, which reveals truncation and damage. */
interface BackupEnd {
  readonly keys: number;
  /** The hash of all lines before, in hexadecimal. */
  readonly sha256: string;
}

/**
 * The lines of a backup: the head, users and the like as the cluster saves them, one line per key as in
 * `quorate export`, and the checksum.
 */
export async function* backupLines(
  head: Omit<BackupHead, "quorateBackup" | "auth">,
  { enabled, records }: { readonly enabled: boolean; readonly records: readonly string[] | undefined },
  entries: AsyncIterable<Entry>,
  onKey: () => void,
): AsyncGenerator<string> {
  const hash = createHash("sha256");
  const summed = (line: string): string => {
    hash.update(line);
    return line;
  };
  const hasAuth = enabled || (records !== undefined && records.length > 0);
  const quorateBackup = hasAuth ? FORMAT_VERSION : FORMAT_VERSION_WITHOUT_USERS;
  const auth = { enabled, isSaved: records !== undefined };
  yield summed(`${JSON.stringify({ quorateBackup, ...head, auth })}\n`);
  for (const record of records ?? []) yield summed(`${record}\n`);
  let keys = 0;
  for await (const entry of entries) {
    yield summed(`${JSON.stringify(entryJson(entry))}\n`);
    keys += 1;
    onKey();
  }
  const end: BackupEnd = { keys, sha256: hash.digest("hex") };
  yield `${JSON.stringify(end)}\n`;
}

/** A backup being read: first the head, then users and the like, then the keys. */
export interface OpenBackup {
  readonly head: BackupHead;
  /**
   * Users, roles, passwords and tokens, as `client.auth.restore` takes them; undefined when the backup has
   * none.
   */
  readonly authRecords: readonly string[] | undefined;
  /** To be iterated once. Throws CommandFailure at the end if the backup is incomplete or damaged. */
  readonly keys: AsyncIterable<SavedKey>;
}

/** A key in a backup, with its line, which is that of `quorate export`. */
export interface SavedKey extends ExportedKey {
  readonly line: string;
  /** The id of its lease; 0 for none. */
  readonly lease: number;
  readonly createRevision: number;
}

/**
 * Opens a backup; - for stdin.
 *
 * @throws CommandFailure when it cannot be read or is not a backup.
 */
export async function openBackup(file: string, terminal: Terminal): Promise<OpenBackup> {
  const broken = (why: string, cause?: unknown): CommandFailure =>
    new CommandFailure(exitCode.failed, `${file} is no whole backup: ${why}`, { cause });
  const unpacked = createGunzip();
  const source = file === "-" ? Readable.from(terminal.input()) : createReadStream(file);
  source.on("error", (error: Error) => unpacked.destroy(error));
  const failed = new Promise<never>((_, reject) => {
    unpacked.once("error", (error: Error) => {
      // What zlib says of anything that is not in gzip.
      const isOther = error.message === "incorrect header check";
      const why =
        "it does not begin like one; what `quorate export` printed is for `quorate import`, and a running etcd is copied by `quorate import etcd`";
      reject(broken(isOther ? why : error.message, error));
    });
  });
  failed.catch(() => undefined);
  const lines = linesOf(source.pipe(unpacked).setEncoding("utf8"));
  const next = async (): Promise<string | undefined> => {
    const { done, value } = await Promise.race([lines.next(), failed]);
    return done === true ? undefined : value;
  };
  const first = (await next()) ?? "";
  const head = headOf(first);
  if (head === undefined) throw broken("it does not begin like one, or is of a newer version");
  const begin = [first];
  let line = await next();
  for (; line?.startsWith('{"auth":') === true; line = await next()) begin.push(line);
  const authRecords = head.auth?.isSaved === true ? begin.slice(1) : undefined;
  const rest = async function* (): AsyncGenerator<string> {
    for (; line !== undefined; line = await next()) yield line;
  };
  return { head, authRecords, keys: keysOf(begin, rest(), broken) };
}

/**
 * Lines end only at a line feed. In newer versions of Node.js, readline also splits at U+2028 and U+2029,
 * which JSON does not escape in values.
 */
async function* linesOf(texts: AsyncIterable<string>): AsyncGenerator<string> {
  let rest = "";
  for await (const text of texts) {
    const end = text.lastIndexOf("\n");
    if (end < 0) rest += text;
    else {
      yield* (rest + text.slice(0, end)).split("\n");
      rest = text.slice(end + 1);
    }
  }
  if (rest !== "") yield rest;
}

async function* keysOf(
  begin: readonly string[],
  lines: AsyncIterable<string>,
  broken: (why: string) => CommandFailure,
): AsyncGenerator<SavedKey> {
  const hash = createHash("sha256");
  for (const line of begin) hash.update(`${line}\n`);
  let keys = 0;
  for await (const line of lines) {
    const end = endOf(line);
    if (end !== undefined) {
      if (end.keys !== keys || end.sha256 !== hash.digest("hex")) throw broken("its checksum is wrong");
      // Reads to the last byte: truncation there shows only now.
      for await (const _ of lines) throw broken("something follows its end");
      return;
    }
    hash.update(`${line}\n`);
    yield keyOf(line, begin.length + keys + 1, broken);
    keys += 1;
  }
  throw broken("its end is missing");
}

function keyOf(line: string, number: number, broken: (why: string) => CommandFailure): SavedKey {
  try {
    const record = parsedLine(line, number);
    const { lease, createRevision } = Object.assign({ lease: 0, createRevision: 0 }, record);
    return { ...exportedRecord(record, number), line, lease, createRevision };
  } catch {
    throw broken(`its line ${number} is damaged`);
  }
}

function headOf(line: string): BackupHead | undefined {
  const record = fieldsOf(line);
  if (record === undefined || !("quorateBackup" in record)) return undefined;
  const { quorateBackup } = record;
  if (quorateBackup !== FORMAT_VERSION && quorateBackup !== FORMAT_VERSION_WITHOUT_USERS) return undefined;
  return Object.assign({ revision: 0, history: null, created: "", quotas: [] }, record, { quorateBackup });
}

function endOf(line: string): BackupEnd | undefined {
  const record = fieldsOf(line);
  if (record === undefined || !("sha256" in record) || !("keys" in record)) return undefined;
  return { keys: Number(record.keys), sha256: String(record.sha256) };
}

function fieldsOf(line: string): object | undefined {
  try {
    const record: unknown = JSON.parse(line);
    return typeof record === "object" && record !== null ? record : undefined;
  } catch {
    return undefined;
  }
}

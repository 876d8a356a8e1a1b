import { existsSync, renameSync, rmSync } from "node:fs";
import type { LogEntry } from "../../raft/index.ts";
import type { DataDirectory } from "../data-directory.ts";
import { syncDirectory } from "../durable-file.ts";
import { CorruptData } from "../errors.ts";
import { LogStore } from "../log/log-store.ts";
import { damageOf } from "../sqlite.ts";
import { SqliteLog } from "./sqlite-log.ts";

/** Bytes of entries written at once. */
const BATCH_BYTES = 4_194_304;

/**
 * Converts a directory whose log has data format 2 to the current format. The new log is made beside the old
 * one, and renamed once it is complete and durable; only then is the old one removed. So after a crash at any
 * moment one of them is whole, and the next start continues from it.
 * @throws CorruptData when the old log is damaged; it stays as it is.
 */
export function convertLog({ path, identityFile, logFolder, oldLogFile }: DataDirectory): void {
  const unfinished = `${logFolder}.new`;
  // Update the format marker first. Otherwise an older version could start with an empty log and vote twice.
  identityFile.modernize();
  if (!existsSync(oldLogFile)) return;
  if (!existsSync(logFolder)) {
    rmSync(unfinished, { recursive: true, force: true });
    const tookPart = identityFile.exists && identityFile.read().standing === "formed";
    try {
      copyLog(oldLogFile, unfinished, tookPart);
    } catch (error) {
      throw damageOf(oldLogFile, error);
    }
    renameSync(unfinished, logFolder);
    syncDirectory(path);
  }
  for (const suffix of ["-wal", "-shm", ""]) rmSync(oldLogFile + suffix, { force: true });
  syncDirectory(path);
}

function copyLog(file: string, folder: string, tookPart: boolean): void {
  const old = new SqliteLog(file);
  try {
    if (old.owner === undefined && tookPart)
      throw new CorruptData(`${file} was emptied: it has no owner record`);
    const log = new LogStore(folder);
    try {
      if (old.owner !== undefined) log.belongTo(old.owner, false);
      log.reset(old.start);
      log.write(old.hardState, []);
      for (const batch of splitIntoBatches(old.entries())) log.write(undefined, batch);
      if (old.announced !== undefined) log.announceInstall(old.announced);
    } finally {
      log.close();
    }
  } finally {
    old.close();
  }
}

function* splitIntoBatches(entries: Iterable<LogEntry>): Generator<LogEntry[]> {
  let batch: LogEntry[] = [];
  let bytes = 0;
  for (const entry of entries) {
    batch.push(entry);
    bytes += entry.data.length;
    if (bytes < BATCH_BYTES) continue;
    yield batch;
    batch = [];
    bytes = 0;
  }
  if (batch.length > 0) yield batch;
}

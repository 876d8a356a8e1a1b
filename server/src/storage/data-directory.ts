import { existsSync, readdirSync, rmSync } from "node:fs";
import { dirname, join } from "node:path";
import { makePrivateDirectory } from "#common/make-directory";
import { syncPath } from "#common/sync-path";
import { syncDirectory, writeDurably } from "./durable-file.ts";
import { UnusableDataDirectory } from "./errors.ts";
import { type Identity, IdentityFile } from "./identity/identity-file.ts";
import { replaceAdvice } from "./identity/member-advice.ts";
import { findOsError } from "./os-error.ts";

/** Paths inside a data directory. */
export interface DataDirectory {
  readonly path: string;
  readonly identityFile: IdentityFile;
  readonly peersFile: string;
  /**
   * Exists if this node bootstrapped a new cluster while a member of the original one was still running. It
   * holds that member's address, and blocks further starts.
   */
  readonly survivorFile: string;
  /** The folder of the log. */
  readonly logFolder: string;
  /** The SQLite log file used up to data format 2. */
  readonly oldLogFile: string;
  /** Whether a log exists, in either the old or the current format. */
  readonly hasLog: boolean;
  /** Locked by the process that uses the directory. */
  readonly lockFile: string;
  readonly stateFile: string;
  /** A snapshot being received; garbage after a crash. */
  readonly incomingFile: string;
  /** A copy of the state being sent; garbage after a crash. */
  readonly outgoingFile: string;
}

/** The file that records where a restore or recovery took the directory's data from. */
export const RECOVERY_FILE = "recovered.json";
/** The files into which a node copies its state, or receives another's. */
export const COPY_FILES = { backup: "backup.db", incoming: "incoming.db", outgoing: "outgoing.db" } as const;
/** Exists in a directory whose data has been served with TLS between the nodes. */
export const TLS_FILE = "needs-tls.txt";
/** The subdirectory with a complete new data directory, while its files replace the old ones. */
export const REPLACEMENT_FOLDER = "new.ready";
/** The start of the names of subdirectories that hold a member's earlier data. */
export const RETIRED_PREFIX = "old";

/** Records that a directory's data must not be served without TLS. */
export function requireTls(path: string): void {
  const file = join(path, TLS_FILE);
  if (!existsSync(file))
    writeDurably(file, "While this file exists, the node refuses to serve other machines without TLS.\n");
}

/** Returns the path of a subdirectory in which a recovery or restore has kept a member's data, if any. */
export function retiredDataIn(path: string): string | undefined {
  return readdirSync(path)
    .filter((name) => name.startsWith(RETIRED_PREFIX))
    .map((name) => join(path, name))
    .find((folder) => new IdentityFile(folder).exists);
}

/**
 * Opens or creates a data directory. The caller must verify its identity, because two nodes that share an
 * identity, votes and log would violate Raft's safety. Operating system errors are rethrown unchanged.
 * @throws UnusableDataDirectory if it cannot be created or is incomplete.
 */
export function openDataDirectory(path: string): DataDirectory {
  try {
    makePrivateDirectory(path);
    // A previous process may have crashed between a rename and its sync, so make the directory durable before
    // relying on its contents.
    syncDirectory(path);
    syncPath(dirname(path));
  } catch (cause) {
    if (findOsError(cause) !== undefined) throw cause;
    throw new UnusableDataDirectory(`cannot create the data directory ${path}: ${String(cause)}`, { cause });
  }
  if (existsSync(join(path, REPLACEMENT_FOLDER))) {
    throw new UnusableDataDirectory(
      `a recovery or restore in ${path} was interrupted, and no data is lost: repeat that command`,
    );
  }
  const identityFile = new IdentityFile(path);
  const logFolder = join(path, "log");
  const oldLogFile = join(path, "log.db");
  const hasLog = existsSync(logFolder) || existsSync(oldLogFile);
  const stateFile = join(path, "state.db");
  if (!identityFile.exists && hasLog) {
    throw new UnusableDataDirectory(
      `${path} holds a log but no identity.json. If a restore or recovery into it was interrupted, repeat that command with --in-place. Otherwise files were removed: restore the whole directory, or ${replaceAdvice()}`,
    );
  }
  if (identityFile.exists && existsSync(stateFile) && !hasLog) {
    // Without its log a node has forgotten its votes, and may vote twice in one term.
    throw new UnusableDataDirectory(
      `${path} holds a state but no log: it is incomplete. Restore the whole directory, or ${replaceAdvice()}`,
    );
  }
  return {
    path,
    identityFile,
    peersFile: join(path, "peers.json"),
    survivorFile: join(path, "survivor.txt"),
    logFolder,
    oldLogFile,
    hasLog,
    lockFile: join(path, "lock"),
    stateFile,
    incomingFile: join(path, COPY_FILES.incoming),
    outgoingFile: join(path, COPY_FILES.outgoing),
  };
}

/** Suffixes of a file, and of those that SQLite or an unfinished replacement leaves beside it. */
const COMPANIONS = ["", "-wal", "-shm", ".new"];

/**
 * Removes the node's files from a directory whose member never participated or was removed. No file in it may
 * be open. The identity file is removed last, so that the call can be repeated after a crash.
 *
 * Invariant: only a `fresh` or `removed` directory that still belongs to the caller is emptied, so no member
 * forgets a vote or an entry. Its records of other members can be dropped, since the member that rejected
 * this node has its own records of all participants.
 */
export function emptyDataDirectory(directory: DataDirectory, { incarnation, standing }: Identity): void {
  const { path, identityFile, stateFile, incomingFile, outgoingFile, peersFile } = directory;
  const { logFolder, oldLogFile, lockFile } = directory;
  if (!identityFile.exists) return;
  const found = identityFile.read();
  const isObsolete = found.standing === "fresh" || (found.standing === "removed" && standing === "removed");
  if (!isObsolete || found.incarnation !== incarnation) return;
  const files = [stateFile, incomingFile, outgoingFile, peersFile, logFolder, oldLogFile, lockFile];
  for (const file of [...files, join(path, RECOVERY_FILE)]) {
    for (const companion of COMPANIONS) rmSync(`${file}${companion}`, { force: true, recursive: true });
    // A crash must not leave a state without a log, which could not be opened again.
    if (file === stateFile) syncDirectory(path);
  }
  syncDirectory(path);
  identityFile.remove();
  syncDirectory(path);
}

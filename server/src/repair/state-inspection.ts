import { constants, copyFileSync, existsSync, mkdtempSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { StateMachine } from "../state-machine/index.ts";
import { UnusableDataDirectory } from "../storage/errors.ts";
import { freeBytesOf } from "../storage/free-space.ts";
import { findOsError } from "../storage/os-error.ts";
import { StateFile } from "../storage/state/state-file.ts";
import type { StateReport } from "./report.ts";

/** File suffixes of a SQLite database. The WAL has the latest writes; a journal undoes an unfinished one. */
const PARTS = ["", "-wal", "-journal"];

/** Copies a database that is not in use, with copy-on-write if the file system supports it. */
export function copyDatabase(from: string, to: string): void {
  for (const part of PARTS) {
    if (existsSync(from + part)) copyFileSync(from + part, to + part, constants.COPYFILE_FICLONE);
  }
}

/** The state in a file. */
export interface InspectedState {
  readonly report: StateReport;
  /** Its file is closed, so large values and older versions cannot be read. */
  readonly machine: StateMachine;
}

/**
 * Reads and verifies a whole state file, including values. It works on a temporary copy, because SQLite's
 * crash recovery would modify the original. `found` is undefined if the file is still empty or is corrupt;
 * `damage` describes the corruption. Operating system errors are rethrown unchanged.
 * @throws UnusableDataDirectory if the copy cannot be created or the format is unknown.
 */
export function inspectState(file: string): {
  readonly found: InspectedState | undefined;
  readonly damage: string | undefined;
} {
  if (!existsSync(file)) return { found: undefined, damage: undefined };
  const folder = temporaryFolder();
  const removeFolder = (): void => rmSync(folder, { recursive: true, force: true });
  try {
    const sizes = PARTS.map((part) => statSync(file + part, { throwIfNoEntry: false })?.size ?? 0);
    const bytes = sizes.reduce((sum, size) => sum + size, 0);
    if ((freeBytesOf(folder) ?? bytes) < bytes) {
      throw new UnusableDataDirectory(
        `not enough space in ${tmpdir()} for a copy of the state, of ${bytes} bytes: set TMPDIR to a directory with enough space`,
      );
    }
    const copy = join(folder, "state.db");
    copyDatabase(file, copy);
    // Reading takes far longer than copying, so the copy loses its name first, in case the process is killed.
    return tryReadState(copy, file, removeFolder);
  } finally {
    removeFolder();
  }
}

/** @throws UnusableDataDirectory if no temporary folder can be created, as in a read-only container. */
function temporaryFolder(): string {
  try {
    return mkdtempSync(join(tmpdir(), "quorate-inspect-"));
  } catch (cause) {
    const reason = cause instanceof Error ? cause.message : String(cause);
    throw new UnusableDataDirectory(
      `cannot create a temporary copy of the state in ${tmpdir()} (${reason}): set TMPDIR to a directory that this user can write to`,
      { cause },
    );
  }
}

function tryReadState(file: string, original: string, onOpened: () => void): ReturnType<typeof inspectState> {
  try {
    return { found: readState(file, onOpened), damage: undefined };
  } catch (error) {
    // A format that this version cannot read is not damage.
    if (error instanceof UnusableDataDirectory)
      throw new UnusableDataDirectory(error.message.replace(file, () => original));
    if (findOsError(error) !== undefined) throw error;
    return { found: undefined, damage: error instanceof Error ? error.message : String(error) };
  }
}

/** Reads the state in a file that SQLite may write to. */
export function readState(file: string, onOpened?: () => void): InspectedState | undefined {
  const store = StateFile.open(file);
  try {
    onOpened?.();
    const image = store.load();
    if (image === undefined) return undefined;
    store.verify();
    const machine = StateMachine.restore(image, store);
    const { appliedIndex, appliedTerm, revision, compactedRevision, historyId } = machine;
    return {
      machine,
      report: {
        appliedIndex,
        appliedTerm,
        revision,
        compactedRevision,
        keys: machine.keyCount,
        leases: machine.leaseCount,
        bytes: machine.spaceBytes,
        history: historyId === "" ? null : historyId,
      },
    };
  } finally {
    store.close();
  }
}

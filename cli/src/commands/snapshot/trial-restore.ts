import { mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { loadRepair } from "../../server-main.js";
import { temporaryPath } from "../../signals/temporary-path.js";

/** A placeholder member for the trial restore. It is never started. */
const MEMBER = { name: "verify", peerAddress: "127.0.0.1:7401", raisedBy: undefined };

/**
 * Restores a snapshot into a temporary directory, then deletes the directory. If the server, SQLite or
 * temporary space is unavailable, returns the reason and leaves the remaining input unread.
 * @throws what `snapshot restore` throws for an invalid snapshot.
 */
export async function tryRestore(
  from: string,
  pieces: AsyncIterator<Uint8Array>,
): Promise<string | undefined> {
  let to: string | undefined;
  try {
    const repair = await loadRepair();
    to = mkdtempSync(join(tmpdir(), "quorate-verify-"));
    using _ = temporaryPath(to);
    // This iterator has no `return` method, so that a failure does not close the input.
    const borrowed = { [Symbol.asyncIterator]: () => ({ next: () => pieces.next() }) };
    await repair.restoreSnapshot({ from, to, ...MEMBER }, borrowed);
    return undefined;
  } catch (error) {
    if (error instanceof Error && (to === undefined || isMachineLimitation(error))) return error.message;
    throw error;
  }
}

/** Matches errors by name, because the server's bundle has its own copies of the classes. */
function isMachineLimitation({ name, code, cause }: NodeJS.ErrnoException): boolean {
  if (name === "SqliteMissing" || name === "UnsupportedPlatform") return true;
  if (code === "ENOSPC" || code === "SQLITE_FULL") return true;
  return cause instanceof Error && cause.name === "NotEnoughSpace";
}

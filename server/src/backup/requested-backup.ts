import type { Node } from "../node/node.ts";
import { StateReader } from "../operations/state-reader.ts";
import { generateArchive } from "./archive.ts";

/** A backup that a client is downloading. */
export interface RequestedBackup {
  readonly lines: AsyncIterable<string>;
  /** The size of the store, used as an estimate of the backup size. */
  readonly spaceBytes: number;
  /** Allows compaction of the backup's revision. Must be called. */
  readonly release: () => void;
}

/** Starts a backup for a user. `checkWanted` is called before each piece, and ends the backup by throwing. */
export type BeginBackup = (user: string, checkWanted: () => void) => Promise<RequestedBackup>;

/** Makes backups that include every write acknowledged before the request. */
export function requestedBackups(
  node: Pick<
    Node,
    "machine" | "read" | "afterApply" | "entryApplied" | "heldHistory" | "renewLeases" | "remainingMs"
  >,
): BeginBackup {
  const state = new StateReader(node);
  return (user, checkWanted) =>
    state.linearizableRead(({ revision, spaceBytes }) => {
      const beforePiece = async (): Promise<void> => {
        checkWanted();
        await node.entryApplied();
      };
      // With authentication off, anybody may request the keys.
      const withUsers = state.auth.mayBackUp(user);
      const created = new Date().toISOString();
      const lines = generateArchive({ node, revision, created, beforePiece, withUsers }, { keys: 0 });
      return { lines, spaceBytes, release: node.heldHistory.hold(revision) };
    });
}

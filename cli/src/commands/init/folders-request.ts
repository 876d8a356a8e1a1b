import type { Terminal } from "../../terminal.ts";
import type { PlannedNode } from "./planned-nodes.ts";

/** The folders to write. */
export interface FoldersRequest {
  /** The directory that contains them. */
  readonly dir: string;
  readonly nodes: readonly PlannedNode[];
  /** Further names for the certificates of all nodes. */
  readonly hosts: readonly string[];
  /** Where the nodes keep their backups; undefined for the default. */
  readonly backupDir: string | undefined;
  readonly terminal: Terminal;
}

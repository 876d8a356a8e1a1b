import type { CommandGroup } from "../../command.ts";
import { snapshotRestore } from "./restore.ts";
import { snapshotSave } from "./save.ts";
import { snapshotVerify } from "./verify.ts";

/** `quorate snapshot …`: physical backups, which copy a node's state file instead of reading its keys. */
export const snapshot: CommandGroup = {
  name: "snapshot",
  summary: "Save and restore physical backups, for large stores",
  commands: [snapshotSave, snapshotVerify, snapshotRestore],
  examples: [
    ["quorate snapshot save nightly.snapshot", "Copy the state of a running cluster"],
    ["quorate snapshot verify nightly.snapshot", "Check the file's integrity"],
  ],
};

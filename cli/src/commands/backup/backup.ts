import type { CommandGroup } from "../../command.ts";
import { backupCreate } from "./create.ts";
import { backupExport } from "./export.ts";
import { backupRestore } from "./restore.ts";
import { backupVerify } from "./verify.ts";

/** `quorate backup …`: manages single-file backups of a cluster. */
export const backup: CommandGroup = {
  name: "backup",
  summary: "Back up and restore a cluster",
  commands: [backupCreate, backupVerify, backupRestore, backupExport],
  examples: [
    ["quorate backup create nightly.quorate", "Back up a running cluster"],
    ["quorate backup verify nightly.quorate", "Check the file's integrity"],
    ["quorate backup restore nightly.quorate --endpoints new:7400", "Restore into a new cluster"],
  ],
};

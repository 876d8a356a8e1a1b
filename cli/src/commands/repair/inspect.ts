import { defineCommand } from "../../command.ts";
import { exitCode } from "../../errors/exit-code.ts";
import { loadRepair } from "../../server-repair.ts";
import { inspectionText } from "./inspection-text.ts";
import { dataDirectoryAt } from "./node-folder.ts";
import { translateErrors } from "./server-errors.ts";

/** `quorate inspect DATA-DIR`: describes a data directory and checks whether a node could start from it. */
export const inspect = defineCommand({
  name: "inspect",
  summary: "Show what a node's data directory holds, and whether the node could start on it",
  details:
    "Use this on a node that is stopped or has damaged files; for a running node, it shows only the identity. It changes nothing, and works on a copy of the state in TMPDIR, which must have enough space. If a node cannot start on the directory, it explains why and what to do, and exits with 1.",
  local: "prints",
  positionals: {
    directory: {
      describe: "The node's --data-dir",
      required: true,
      completes: "file",
    },
  },
  examples: [
    ["quorate inspect /var/lib/quorate", "Show the member, log and state, and any corrupt log files"],
  ],
  async run({ directory }, { output, terminal, exitWith }) {
    const { inspect: read } = loadRepair();
    const inspection = await translateErrors(async () => read(dataDirectoryAt(directory)));
    output.document(inspection, () => inspectionText(inspection, terminal.columns));
    if (inspection.problems.length > 0) exitWith(exitCode.failed);
  },
});

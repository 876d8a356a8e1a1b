import type { Inspection } from "#server/repair";
import { defineCommand } from "../../command.ts";
import { CommandFailure } from "../../errors/command-failure.ts";
import { exitCode } from "../../errors/exit-code.ts";
import { loadRepair } from "../../server-repair.ts";
import type { Terminal } from "../../terminal.ts";
import { missingFlags, newClusterOptions, newClusterText } from "./new-cluster.ts";
import { dataDirectoryAt } from "./node-folder.ts";
import { translateErrors } from "./server-errors.ts";

/** `quorate recover`: creates a new cluster from the data of one surviving node. */
export const recover = defineCommand({
  name: "recover",
  summary: "Create a one-member cluster from a surviving member's data, after the quorum is permanently lost",
  details:
    "Use this when too few members are left to ever elect a leader again; `quorate runbook quorum-lost` has every step. The new cluster contains every entry of the survivor's log, acknowledged or not. Entries that only the lost members had are lost, so choose the survivor whose last entry has the highest term and then the highest index, as `quorate inspect` shows. Its files are not changed. Never start an old member again.",
  local: "prints",
  options: {
    from: {
      type: "string",
      value: "DIR",
      describe: "The survivor's --data-dir; its node must be stopped",
      completes: "file",
    },
    ...newClusterOptions,
    force: {
      type: "boolean",
      describe: "Recover the readable part of a corrupt directory",
    },
    yes: { type: "boolean", short: "y", describe: "Do not ask for confirmation" },
  },
  examples: [
    [
      "quorate recover --from /var/lib/quorate --to /var/lib/quorate-new --name n1 --peer-address 10.0.0.1:7401",
      "Show what may be lost, and ask for confirmation",
    ],
  ],
  async run({ from, to, inPlace, name, peerAddress, force, yes }, { terminal, output }) {
    if (from === undefined || to === undefined || name === undefined || peerAddress === undefined) {
      throw missingFlags("recover", { from, to, name, "peer-address": peerAddress });
    }
    const repair = loadRepair();
    const made = await translateErrors(() =>
      repair.recover(
        { from: dataDirectoryAt(from), to: dataDirectoryAt(to), inPlace, name, peerAddress, force },
        (survivor) => consent(survivor, yes, terminal),
      ),
    );
    if (made === undefined) throw new CommandFailure(exitCode.failed, "nothing was created");
    output.document(made, () => newClusterText(made, peerAddress));
  },
});

/** Shows the consequences of abandoning the old cluster, and asks for confirmation. */
async function consent(survivor: Inspection, yes: boolean, terminal: Terminal): Promise<boolean> {
  const warning = warningOf(survivor);
  terminal.error(warning);
  if (yes) return true;
  const agreed = await terminal.confirm("Abandon the old cluster?");
  if (agreed !== undefined) return agreed;
  throw new CommandFailure(
    exitCode.usage,
    "recover permanently abandons the old cluster: add --yes to confirm",
  );
}

function warningOf({ directory, identity, last, members, problems }: Inspection): string {
  const name = identity?.name ?? directory;
  const others = members.map((member) => member.name).filter((each) => each !== name);
  const damage = problems
    .map((problem) => `${problem}\nAny data that cannot be read will be LOST.\n`)
    .join("");
  return `${damage}The last entry of ${name} has term ${last.term} and index ${last.index}.
Any later write acknowledged by ${others.join(" and ") || "others"} will be LOST. Before you continue:
- Run \`quorate inspect\` on every survivor. Choose the one with the highest term, and among those the highest index.
- If a majority of the members can still be started, start them instead.
- Never start ${others.join(" or ") || "an old member"} on an old directory again: keep the old directories until you have found your keys in the new cluster.`;
}

import { shellWord } from "#common/shell-word";
import type { Recovered } from "#server/repair";
import { CommandFailure } from "../../errors/command-failure.ts";
import { exitCode } from "../../errors/exit-code.ts";
import { count } from "../../output/quantity.ts";
import { CONFIGURATION_FILE } from "../init/layout.ts";

/** The options of a command that creates the data directory of a new cluster. */
export const newClusterOptions = {
  to: {
    type: "string",
    value: "DIR",
    describe: "The new node's --data-dir, which must be empty or not exist yet, except with --in-place",
    completes: "file",
  },
  inPlace: {
    type: "boolean",
    describe:
      "Replace a stopped node's data in --to, and keep it in a subdirectory old-TIME. If the command is interrupted, repeat it",
  },
  name: { type: "string", value: "NAME", describe: "The new node's name" },
  peerAddress: {
    type: "string",
    value: "HOST:PORT",
    describe: "Peer address at which other nodes will connect to the new node",
  },
} as const;

/** Builds a usage error that lists the missing flags. */
export function missingFlags(
  command: string,
  given: Readonly<Record<string, string | undefined>>,
): CommandFailure {
  const missing = Object.keys(given).filter((flag) => given[flag] === undefined);
  return new CommandFailure(exitCode.usage, `${command}: give --${missing.join(", --")}`);
}

/** Summarizes the data in a new directory, which holds `what`. */
export function dataText(
  { directory: to, keys, leases, revision, retired, authentication }: Recovered,
  what: string,
): string {
  const kept = retired === undefined ? "" : `Its earlier data is in ${retired}.\n`;
  const access = authentication
    ? `Authentication is on, with the users and tokens of this data; a --root-token-file adds none. If you have no token of its administrators, run this before you start the node:
quorate auth regain --data-dir ${shellWord(to)}`
    : "Authentication is off in this data. A node with --root-token-file turns it on.";
  return `created ${to}: ${what}, with ${count(keys, "key")} and ${count(leases, "lease")} at revision ${revision}
${kept}${access}
`;
}

/** Formats a summary of the new cluster and the next steps. */
export function newClusterText(made: Recovered, peerAddress: string): string {
  const { directory: to, name, history } = made;
  return `${dataText(made, `a new cluster of ${name} in history ${history}`)}Start its node with your usual options, but without --join, and without --initial-cluster unless you use --auto-replace:
quorate server --name ${name} --data-dir ${shellWord(to)} --peer-listen ${peerAddress} …
Or, with its folder from \`quorate init\`: quorate server --config ${name}/${CONFIGURATION_FILE} --data-dir ${shellWord(to)}
Add the other members one at a time, each with an empty --data-dir:
quorate member add NAME HOST:PORT
`;
}

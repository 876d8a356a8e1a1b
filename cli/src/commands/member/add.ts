import type { Member } from "#sdk";
import { withClient } from "../../client/client.ts";
import { adjacentAddresses, isLoopback } from "../../cluster/node-addresses.ts";
import { type CommandContext, defineCommand } from "../../command.ts";
import { memberJson } from "../../output/member-table.ts";
import { CONFIGURATION_FILE } from "../init/layout.ts";

/** `quorate member add`: adds a learner, and prints the command that starts its node. */
export const memberAdd = defineCommand({
  name: "member add",
  summary: "Add a member as a learner, and print how to start its node",
  positionals: {
    name: { describe: "A unique name", required: true },
    peerAddress: {
      describe: "The host:port at which the other members connect to the new member",
      required: true,
    },
  },
  options: {
    promote: {
      type: "boolean",
      describe: "Promote the member to a voter automatically once it has caught up",
    },
  },
  examples: [
    ["quorate member add n4 10.0.0.4:7401 --promote", "Add n4, then start it with the printed command"],
  ],
  async run(argv, context) {
    const { member, start } = await withClient(context, { session: "none" }, async (client) => {
      const added = await client.addMember(argv.name, argv.peerAddress);
      const command = startCommand(
        added.name,
        argv.peerAddress,
        joinEndpoints(await client.members(), argv.peerAddress),
      );
      return { member: added, start: argv.promote ? `${command} \\\n    --promotion automatic` : command };
    });
    const next = argv.promote
      ? "It is promoted automatically once it has kept up for ten seconds"
      : `With --auto-replace, as from \`quorate init\` or under Compose, it becomes a voter by itself. Otherwise, when it has caught up: quorate member promote ${member.name}`;
    context.output.document(
      { member: memberJson(member), start },
      () =>
        `added ${member.name} (${member.memberId}) as a learner. ${startText(member.name, start, context)}\n${next}\n`,
    );
  },
});

/** The endpoints that the new node can contact to join the cluster. */
export function joinEndpoints(members: readonly Member[], peerAddress: string): string[] {
  return members
    .filter(({ clientEndpoint }) => clientEndpoint !== "")
    .map((member) => {
      // Containers often advertise an address that only their own machine can reach.
      const isOutOfReach =
        isLoopback(member.clientEndpoint) && ![member.peerAddress, peerAddress].some(isLoopback);
      return isOutOfReach ? adjacentAddresses(member.peerAddress).client : member.clientEndpoint;
    });
}

/** Builds the command line that starts a new member's node. */
export function startCommand(name: string, peerAddress: string, join: readonly string[]): string {
  const { client, http } = adjacentAddresses(peerAddress);
  return [
    `quorate server --name ${name} --join ${join.join(",")}`,
    `--peer-listen ${peerAddress} --client-listen ${client} --http-listen ${http}`,
  ].join(" \\\n    ");
}

/** Says how to start the node of a new member. Only a cluster with TLS can be from `quorate init`. */
export function startText(name: string, command: string, { options }: CommandContext): string {
  const place = "On its machine, with an empty data directory";
  if (!(options.tls ?? options.reserved?.tls)) {
    return `${place}, and with --insecure if the other nodes have it:\n\n  ${command}\n`;
  }
  return `${place} and its folder from \`quorate init\` (--add writes one for a new node):

  quorate server --config ${name}/${CONFIGURATION_FILE}

Without such a folder, give it a certificate of its own (\`quorate cert node\`), and add the other nodes' TLS options to:

  ${command}
`;
}

import type { Member } from "@quorate/sdk";
import { withClient } from "../../client/client.js";
import { defineCommand } from "../../command.js";
import { memberJson } from "../../output/member-table.js";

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
    const secured =
      context.options.tls === undefined
        ? ""
        : "and the --tls… flags of the other nodes, with a certificate of its own (`quorate cert node`)\n\n";
    const next = argv.promote
      ? "It is promoted automatically once it has kept up for ten seconds"
      : `Then, when it has caught up: quorate member promote ${member.name}`;
    context.output.document(
      { member: memberJson(member), start },
      () =>
        `added ${member.name} (${member.memberId}) as a learner. On its machine, with an empty data directory:\n\n` +
        `  ${start}\n\n${secured}` +
        `${next}\n`,
    );
  },
});

/** The endpoints that the new node can contact to join the cluster. */
export function joinEndpoints(members: readonly Member[], peerAddress: string): string[] {
  const isLocal = (address: string): boolean => /^(127\.|localhost:|\[::1\])/.test(address);
  return members
    .filter(({ clientEndpoint }) => clientEndpoint !== "")
    .map((member) => {
      // Containers often advertise an address that only their own machine can reach.
      const isOutOfReach = isLocal(member.clientEndpoint) && ![member.peerAddress, peerAddress].some(isLocal);
      return isOutOfReach ? neighbours(member.peerAddress).client : member.clientEndpoint;
    });
}

/**
 * Derives a node's other addresses using the default port layout: the client port is the peer port minus one,
 * and the HTTP port is the peer port plus one.
 */
function neighbours(peerAddress: string): { readonly client: string; readonly http: string } {
  const port = Number(/:(\d+)$/.exec(peerAddress)?.[1]);
  const host = peerAddress.replace(/:\d+$/, "");
  return { client: `${host}:${port - 1}`, http: `${host}:${port + 1}` };
}

/** Builds the command line that starts a new member's node. */
export function startCommand(name: string, peerAddress: string, join: readonly string[]): string {
  const { client, http } = neighbours(peerAddress);
  return [
    `quorate server --name ${name} --join ${join.join(",")}`,
    `--peer-listen ${peerAddress} --client-listen ${client} --http-listen ${http}`,
  ].join(" \\\n    ");
}

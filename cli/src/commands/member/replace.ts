import { withClient } from "../../client/client.ts";
import { defineCommand } from "../../command.ts";
import { memberJson } from "../../output/member-table.ts";
import { joinEndpoints, startCommand, startText } from "./add.ts";

/** `quorate member replace`: replaces a member that has lost its data with a new learner. */
export const memberReplace = defineCommand({
  name: "member replace",
  summary: "Replace a member that has lost its data, and print how to start its node",
  details:
    "Removes the member, and adds a learner with the same name and peer address and a new ID. The old data directory cannot be used again. A member that is running is never replaced. Nodes that run with --auto-replace do not need this command.",
  positionals: { member: { describe: "The member's name or ID", required: true, completes: "member" } },
  examples: [["quorate member replace n2", "Replace n2, then start it with the printed command"]],
  async run(argv, context) {
    const { member, members } = await withClient(context, { session: "none" }, async (client) => ({
      member: await client.replaceMember(argv.member),
      members: await client.members(),
    }));
    const { name, memberId, peerAddress } = member;
    const start = `${startCommand(name, peerAddress, joinEndpoints(members, peerAddress))} \\\n    --promotion automatic`;
    context.output.document(
      { member: memberJson(member), start },
      () =>
        `replaced ${name} with a learner (${memberId}). ${startText(name, start, context)}\n` +
        "With --join, keep its other options, except --initial-cluster. It is promoted once it has kept up for ten seconds\n",
    );
  },
});

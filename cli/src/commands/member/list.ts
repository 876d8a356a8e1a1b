import { decisiveZone } from "@quorate/common/health/membership";
import { withClient } from "../../client/client.js";
import { defineCommand } from "../../command.js";
import { memberJson, memberTable } from "../../output/member-table.js";

/** `quorate member list`: the members as one node knows them. */
export const memberList = defineCommand({
  name: "member list",
  summary: "Show the members: id, role, addresses and zones",
  examples: [
    [
      "quorate member list --output json",
      'A document {"members": [{name, memberId, role, peerAddress, clientEndpoint, format, zone, leaderPriority}]}',
    ],
  ],
  async run(_, context) {
    const found = await withClient(context, { session: "none" }, (client) => client.members());
    const members = found.map(memberJson);
    context.output.document(
      { members },
      () => `${memberTable(found, context.terminal.columns).join("\n")}\n`,
      members,
    );
    const risk = decisiveZone(found);
    if (risk !== undefined) context.terminal.error(`quorate: ${risk}: spread the voters over more zones`);
  },
});

import { decisiveZone } from "#common/health/membership";
import { shellWord } from "#common/shell-word";
import type { Quorate } from "#sdk";
import { withClient } from "../../client/client.ts";
import { type CommandGroup, defineCommand } from "../../command.ts";
import { CommandFailure } from "../../errors/command-failure.ts";
import { exitCode } from "../../errors/exit-code.ts";
import { lostTolerance } from "../../output/lost-tolerance.ts";
import { memberJson, memberTable } from "../../output/member-table.ts";
import type { Terminal } from "../../terminal.ts";
import { memberAdd } from "./add.ts";
import { memberCheck } from "./check.ts";
import { memberReplace } from "./replace.ts";
import { memberScale } from "./scale.ts";

const memberList = defineCommand({
  name: "member list",
  summary: "Show the members: ID, role, addresses and zones",
  examples: [
    [
      "quorate member list --output json",
      'Print JSON of the form {"members": [{name, memberId, role, peerAddress, clientEndpoint, format, zone, leaderPriority}]}',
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

const memberPromote = defineCommand({
  name: "member promote",
  summary: "Promote a learner to a voter, once it has caught up",
  positionals: {
    member: { describe: "The member's name or ID", required: true, completes: "member" },
  },
  examples: [["quorate member promote n4", "Promote n4; this fails if n4 is still catching up"]],
  async run(argv, context) {
    const member = await withClient(context, { session: "none" }, (client) =>
      client.promoteMember(argv.member),
    );
    context.output.document(
      { member: memberJson(member) },
      () => `promoted ${member.name} (${member.memberId}) to a voter\n`,
    );
  },
});

const memberUpdate = defineCommand({
  name: "member update",
  summary: "Change a member's peer address before moving its node",
  positionals: {
    member: { describe: "The member's name or ID", required: true, completes: "member" },
  },
  options: {
    peerAddress: {
      type: "string",
      describe: "The new host:port at which the other members connect to this member",
    },
  },
  examples: [
    [
      "quorate member update n2 --peer-address 10.0.0.9:7401",
      "Change the address of n2, then restart n2 at that address with its data directory",
    ],
  ],
  async run(argv, context) {
    const { peerAddress } = argv;
    if (peerAddress === undefined) {
      throw new CommandFailure(
        exitCode.usage,
        "member update: --peer-address is missing; specify the new host:port",
      );
    }
    const member = await withClient(context, { session: "none" }, (client) =>
      client.updateMember(argv.member, peerAddress),
    );
    context.output.document(
      { member: memberJson(member) },
      () =>
        `${member.name} (${member.memberId}) now has the peer address ${member.peerAddress}. Restart its node at that address, ` +
        "with its data directory and the same flags, except for --peer-listen\n" +
        (!context.options.tls
          ? ""
          : `Its certificates need the new host. If its folder from \`quorate init\` has the old address, first run: quorate init ${shellWord(`${member.name}=${member.peerAddress}`)} --update\n`),
    );
  },
});

const memberRemove = defineCommand({
  name: "member remove",
  summary: "Remove a member permanently; its node stops",
  positionals: {
    member: { describe: "The member's name or ID", required: true, completes: "member" },
  },
  options: {
    yes: {
      type: "boolean",
      short: "y",
      describe: "Do not ask for confirmation, even if the remaining cluster cannot tolerate a failure",
    },
  },
  examples: [
    [
      "quorate member remove n1",
      "Remove a member; on a terminal, this asks for confirmation if the remaining cluster cannot tolerate a failure",
    ],
  ],
  async run(argv, context) {
    await withClient(context, { session: "none" }, async (client) => {
      if (!argv.yes) await confirmLoss(client, argv.member, context.terminal);
      await client.removeMember(argv.member);
    });
    context.output.document(
      { removed: argv.member },
      () => `removed ${argv.member}; its data directory can be deleted\n`,
    );
  },
});

/** Prompts for confirmation if the removal leaves no fault tolerance. Without a terminal, it only warns. */
async function confirmLoss(client: Quorate, member: string, terminal: Terminal): Promise<void> {
  const warning = lostTolerance(await client.members(), member);
  if (warning === undefined) return;
  const agreed = await terminal.confirm(`${warning}. Remove it?`);
  if (agreed === false) throw new CommandFailure(exitCode.failed, `${member} was not removed`);
  if (agreed === undefined) terminal.error(`quorate: ${warning}`);
}

const memberLead = defineCommand({
  name: "member lead",
  summary: "Transfer leadership to the given voter, or to one that the leader chooses",
  positionals: {
    member: { describe: "The member's name or ID", completes: "member" },
  },
  examples: [
    ["quorate member lead n2", "Make n2 the leader"],
    ["quorate member lead", "Make another node the leader, for example before a restart"],
  ],
  async run(argv, context) {
    const leader = await withClient(context, { session: "none" }, (client) =>
      client.transferLeadership(argv.member),
    );
    context.output.document(
      { leader: memberJson(leader) },
      () => `${leader.name} (${leader.memberId}) leads\n`,
    );
  },
});

/** `quorate member …`: manages cluster membership and leadership. */
export const member: CommandGroup = {
  name: "member",
  summary: "Manage cluster membership and leadership",
  commands: [
    memberList,
    memberCheck,
    memberAdd,
    memberPromote,
    memberUpdate,
    memberRemove,
    memberReplace,
    memberScale,
    memberLead,
  ],
  examples: [
    ["quorate member list", "List the members"],
    ["quorate member check n2", "Check whether n2 can be stopped now"],
    ["quorate member add n4 10.0.0.4:7401", "Add a learner, and print how to start its node"],
    ["quorate member promote n4", "Promote the learner to a voter once it has caught up"],
    ["quorate member update n2 --peer-address 10.0.0.9:7401", "Change the peer address of n2"],
    ["quorate member remove n1", "Remove a member permanently"],
    ["quorate member replace n2", "Replace a member that has lost its data"],
    ["quorate member lead n2", "Transfer leadership to n2"],
  ],
};

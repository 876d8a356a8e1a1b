import { MEMBERS_MAX } from "#common/member-limit";
import type { Member, Quorate } from "#sdk";
import { wholeNumber } from "../../arguments/whole-number.ts";
import { withClient } from "../../client/client.ts";
import { defineCommand } from "../../command.ts";
import { CommandFailure } from "../../errors/command-failure.ts";
import { exitCode } from "../../errors/exit-code.ts";

/** `quorate member scale`: makes the members match the pods of a StatefulSet. */
export const memberScale = defineCommand({
  name: "member scale",
  summary: "Add or remove numbered members, such as the pods of a StatefulSet",
  details:
    "The members are named NAME-0, NAME-1 and so on; members with other names are ignored. Missing members are added as learners, and surplus members are removed permanently, one at a time. Run it before you change the number of pods. If it fails, it is safe to run again. The Helm chart runs it for you.",
  positionals: {
    name: { describe: "The name of the members, without the number", required: true },
    count: { describe: "The number of members", required: true },
  },
  options: {
    peerAddress: {
      type: "string",
      describe: "The host:port of each member, with {} for its name; by default {}.NAME-peers:7401",
    },
  },
  examples: [["quorate member scale quorate 5", "Make quorate-0 to quorate-4 the members"]],
  async run({ name, count, peerAddress = `{}.${name}-peers:7401` }, context) {
    const wanted = wholeNumber("count", count, 1) ?? 1;
    if (wanted > MEMBERS_MAX) throw usage(`a cluster is limited to ${MEMBERS_MAX} members`);
    if (!peerAddress.includes("{}")) throw usage("--peer-address must contain {} for the member's name");
    const progress = (line: string): void => {
      if (!context.output.structured) context.terminal.out(`${line}\n`);
    };
    const plan = await withClient(context, { session: "none" }, async (client) => {
      const { added, removed } = scalingPlan(await client.members(), name, wanted);
      for (const member of added) {
        await client.addMember(member, peerAddress.replaceAll("{}", member));
        progress(`added ${member} as a learner`);
      }
      for (const member of removed) {
        await remove(client, member);
        progress(`removed ${member}`);
      }
      return { added, removed };
    });
    context.output.document(plan, () => `scaled ${name} to ${wanted}\n`);
  },
});

/**
 * Computes the members to add and remove, in order. @throws CommandFailure (usage) if no member name matches
 * the StatefulSet's.
 */
export function scalingPlan(
  members: readonly Pick<Member, "name">[],
  prefix: string,
  count: number,
): { added: string[]; removed: string[] } {
  const nameOf = (ordinal: number): string => `${prefix}-${ordinal}`;
  const ordinals = members.flatMap(({ name }) => {
    const ordinal = Number(/\d+$/.exec(name)?.[0]);
    return name === nameOf(ordinal) ? ordinal : [];
  });
  if (ordinals.length === 0) throw usage(`no member is named like ${nameOf(0)}; see \`quorate member list\``);
  return {
    added: [...Array(count).keys()].filter((ordinal) => !ordinals.includes(ordinal)).map(nameOf),
    removed: ordinals
      .filter((ordinal) => ordinal >= count)
      .sort((a, b) => b - a)
      .map(nameOf),
  };
}

/** The response may be lost if the member was the leader, or the node that received the request. */
async function remove(client: Quorate, member: string): Promise<void> {
  try {
    await client.removeMember(member);
  } catch (error) {
    if ((await client.members()).some(({ name }) => name === member)) throw error;
  }
}

function usage(problem: string): CommandFailure {
  return new CommandFailure(exitCode.usage, `member scale: ${problem}`);
}

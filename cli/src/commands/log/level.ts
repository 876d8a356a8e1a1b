import type { LogLevel, Quorate } from "#sdk";
import { withClient } from "../../client/client.ts";
import { type ReachedMember, reachMembers } from "../../cluster/member-endpoints.ts";
import { NODE_STATUS_TIMEOUT_MS } from "../../cluster/node-statuses.ts";
import { defineCommand } from "../../command.ts";
import { CommandFailure } from "../../errors/command-failure.ts";
import { exitCode } from "../../errors/exit-code.ts";
import { tableLines } from "../../output/table.ts";

const levels = ["trace", "debug", "info", "warn", "error", "fatal", "silent"] as const;

/** `quorate log level`: shows or sets the log level of each node. */
export const logLevel = defineCommand({
  name: "log level",
  summary: "Show or change the log level of the nodes",
  details:
    "A change lasts until the node restarts; use `quorate server --log-level` to make it permanent. With authentication on, this requires an administrator. Sending SIGUSR2 to a node also toggles `debug`. Exits with 3 if a node does not respond.",
  positionals: {
    level: { describe: "The new level; omit it to show the current one", choices: levels },
  },
  options: {
    node: { type: "string", value: "NAME", completes: "member", describe: "Apply only to this node" },
  },
  examples: [["quorate log level debug --node n2", "Log more on one node, until it restarts"]],
  async run({ level, node }, context) {
    const wanted = levels.find((each) => each === level);
    const nodes = await withClient(context, { session: "none" }, async (client) => {
      const members = (await client.members()).filter(({ name }) => node === undefined || name === node);
      if (members.length === 0) throw new CommandFailure(exitCode.failed, `there is no member "${node}"`);
      const reached = await reachMembers(client, members, context.options.endpoints);
      return Promise.all(
        reached.map(async (member) => ({
          name: member.name,
          ...(await levelOf(client, member, wanted)),
        })),
      );
    });
    context.output.document(
      { nodes: nodes.map(({ name, level: now }) => ({ name, level: now })) },
      () =>
        tableLines(
          [
            { heading: "NODE", align: "left" },
            { heading: "LEVEL", align: "left" },
          ],
          nodes.map((each) => [each.name, each.level ?? "-"]),
        )
          .map((line) => `${line}\n`)
          .join(""),
      nodes.map(({ name, level: now }) => ({ name, level: now })),
    );
    const [failed] = nodes.flatMap(({ name, error }) => (error === undefined ? [] : [{ name, error }]));
    if (failed === undefined) return;
    context.terminal.error(`quorate: ${failed.name} did not respond, so its log level is unchanged`);
    throw failed.error;
  },
});

async function levelOf(
  client: Quorate,
  member: ReachedMember,
  wanted: LogLevel | undefined,
): Promise<{ readonly level: LogLevel | null; readonly error?: unknown }> {
  if ("problem" in member)
    return { level: null, error: new CommandFailure(exitCode.unavailable, member.problem) };
  const { endpoint } = member;
  try {
    return { level: await client.logLevel(wanted, endpoint, { timeoutMs: NODE_STATUS_TIMEOUT_MS }) };
  } catch (error) {
    return { level: null, error };
  }
}

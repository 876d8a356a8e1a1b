import { isRange } from "#common/rule-patterns";
import { rightNames, ruleText } from "#common/rule-text";
import { shellWord } from "#common/shell-word";
import type { Quorate, RoleRule } from "#sdk";
import { withClient } from "../../client/client.ts";
import { type CommandGroup, defineCommand } from "../../command.ts";
import { CommandFailure } from "../../errors/command-failure.ts";
import { exitCode } from "../../errors/exit-code.ts";
import { reportRemoved } from "../../output/removal-note.ts";
import { tableLines } from "../../output/table.ts";
import { parseRules, patternWarning, ruleSyntax } from "./rules.ts";

const noSession = { session: "none" } as const;
const name = { describe: "The role's name: any text without control characters", required: true } as const;

const set = defineCommand({
  name: "role set",
  summary: "Add a role, or replace its rules",
  details: `A rule has the form ${ruleSyntax}. Access is denied unless a rule allows it, and --deny overrides --allow. In a path, \${user} stands for the user's name.`,
  positionals: { name },
  options: {
    allow: { type: "string", value: "RULE", multiple: true, describe: "Permissions that the role grants" },
    deny: {
      type: "string",
      value: "RULE",
      multiple: true,
      describe: "Permissions that the role denies",
    },
    administrator: { type: "boolean", describe: "Grant full access, including changes to users and members" },
  },
  examples: [
    [
      "quorate role set orders --allow read,watch,write,delete:/orders/ --allow read,watch,write,delete:/locks/orders/",
      "Grant access to /orders and everything below it, and to the locks for those keys",
    ],
    [
      "quorate role set staff --allow read:/ --deny read:/secrets/",
      "Grant read access to all but one subtree",
    ],
    [
      "quorate role set audit --allow read:prefix:",
      "Grant access to all keys, including those that are not paths",
    ],
  ],
  async run(argv, context) {
    const rules = [...parseRules("allow", argv.allow), ...parseRules("deny", argv.deny)];
    const administrator = argv.administrator ?? false;
    const notes = await withClient(context, noSession, async (client) => {
      const before = (await client.auth.listRoles()).filter((role) => role.name === argv.name);
      await client.auth.setRole(argv.name, { administrator, rules });
      reportRemoved(
        context.terminal,
        `the role ${argv.name}`,
        before.flatMap(flagsOf),
        flagsOf({ administrator, rules }),
      );
      return await Promise.all(rules.map((rule) => patternWarning(rule) ?? singleKeyWarning(client, rule)));
    });
    for (const note of notes) if (note !== undefined) context.terminal.error(note);
    context.output.document({ name: argv.name, administrator, rules }, () => "");
  },
});

/** Describes a role by the options of `role set` that define it. */
export function flagsOf(role: {
  readonly administrator: boolean;
  readonly rules: readonly Required<RoleRule>[];
}): string[] {
  const rules = role.rules.map((rule) => {
    const rights = rightNames.filter((right) => rule.rights.includes(right));
    return `--${rule.deny ? "deny" : "allow"} ${shellWord(ruleText({ ...rule, rights }))}`;
  });
  return role.administrator ? ["--administrator", ...rules] : rules;
}

/**
 * Warns when a rule covers a single key but not the keys below it, which suggests a missing trailing slash.
 */
async function singleKeyWarning(client: Quorate, rule: Required<RoleRule>): Promise<string | undefined> {
  if (rule.recursive || isRange(rule.path) || rule.path.includes("$")) return undefined;
  // A user who may change roles does not necessarily have read permission.
  const below = await client.list(rule.path, { limit: 1 }).catch(() => undefined);
  return below === undefined || below.nodes.length === 0
    ? undefined
    : `note: "${ruleText(rule)}" covers only that key; "${ruleText({ ...rule, recursive: true })}" also covers everything below it`;
}

const remove = defineCommand({
  name: "role rm",
  summary: "Delete a role; its users lose the permissions that it granted",
  positionals: { name },
  examples: [["quorate role rm staff", "Delete a role; its users keep their other roles"]],
  async run(argv, context) {
    await withClient(context, noSession, async (client) => {
      const roles = await client.auth.listRoles();
      // A typo must not look like a successful revocation.
      if (!roles.some(({ name: each }) => each === argv.name)) {
        throw new CommandFailure(
          exitCode.failed,
          `there is no role ${argv.name}; \`quorate role ls\` lists all roles`,
        );
      }
      await client.auth.deleteRole(argv.name);
    });
    context.output.document({ name: argv.name }, () => "");
  },
});

const list = defineCommand({
  name: "role ls",
  summary: "List all roles and their rules",
  examples: [["quorate role ls", "Print one line per rule"]],
  async run(_, context) {
    const roles = await withClient(context, noSession, (client) => client.auth.listRoles());
    const rows = roles.flatMap((role) => [
      ...(role.administrator ? [[role.name, "allow", "everything"]] : []),
      ...role.rules.map((rule) => [role.name, rule.deny ? "deny" : "allow", ruleText(rule)]),
      ...(role.administrator || role.rules.length > 0 ? [] : [[role.name, "-", "-"]]),
    ]);
    const columns = ["ROLE", "", "RULE"].map((heading) => ({ heading, align: "left" }) as const);
    context.output.document({ roles }, () => `${tableLines(columns, rows).join("\n")}\n`, roles);
  },
});

/** `quorate role …`: manages roles and their permissions. */
export const role: CommandGroup = {
  name: "role",
  summary: "Manage roles and their permissions",
  commands: [set, remove, list],
  examples: [["quorate role set orders --allow read,write:/orders/", "Grant permissions on a subtree"]],
};

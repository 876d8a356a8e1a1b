import { shellWord } from "#common/shell-word";
import { wholeNumber } from "../../arguments/whole-number.ts";
import { withClient } from "../../client/client.ts";
import { type CommandGroup, defineCommand } from "../../command.ts";
import { CommandFailure } from "../../errors/command-failure.ts";
import { exitCode } from "../../errors/exit-code.ts";
import { reportRemoved } from "../../output/removal-note.ts";
import { tableLines } from "../../output/table.ts";
import { lockoutWarning } from "./lockout-warning.ts";
import { adviseOnPassword, passwordFile, readCurrentPassword, readNewPassword } from "./password.ts";

const single = { session: "none" } as const;
const name = { describe: "The user's name: any text without control characters", required: true } as const;

const set = defineCommand({
  name: "user set",
  summary: "Add a user, or change a user's roles or rate limit",
  details: "An existing user keeps whatever you do not give.",
  positionals: { name },
  options: {
    role: {
      type: "string",
      value: "ROLE",
      multiple: true,
      describe: "A role to assign; roles that you do not list are removed from the user",
    },
    withoutRoles: { type: "boolean", describe: "Remove all of the user's roles" },
    requestsPerSecond: {
      type: "string",
      value: "N",
      describe: "Requests per second that each node accepts from this user; 0 for the node's own limit",
    },
  },
  examples: [
    [
      "quorate user set shop --role orders --requests-per-second 200",
      "Add a user with one role and a rate limit",
    ],
  ],
  async run(argv, context) {
    if (argv.withoutRoles && argv.role !== undefined)
      throw new CommandFailure(exitCode.usage, "user set: give either --role or --without-roles");
    const givenRoles = argv.withoutRoles ? [] : argv.role;
    const givenRate = wholeNumber("requests-per-second", argv.requestsPerSecond, 0);
    const user = await withClient(context, single, async (client) => {
      const before = (await client.auth.listUsers()).find((each) => each.name === argv.name);
      const had = before?.roles ?? [];
      // It must not look like a revocation.
      if (had.length > 0 && (givenRoles ?? givenRate) === undefined) {
        throw new CommandFailure(
          exitCode.usage,
          `user set: ${argv.name} exists, and nothing was changed: give --role, --without-roles or --requests-per-second`,
        );
      }
      const roles = [...(givenRoles ?? had)];
      const requestsPerSecondMax = (givenRate ?? before?.requestsPerSecondMax) || undefined;
      const warning = await lockoutWarning(client, context.options, argv.name);
      await client.auth.setUser(argv.name, roles, { requestsPerSecondMax });
      if (warning !== undefined) context.terminal.error(warning);
      const flagOf = (role: string): string => `--role ${shellWord(role)}`;
      reportRemoved(context.terminal, `the user ${argv.name}`, had.map(flagOf), roles.map(flagOf));
      return { name: argv.name, roles, requestsPerSecondMax };
    });
    context.output.document(user, () => "");
  },
});

const passwd = defineCommand({
  name: "user passwd",
  summary: "Set a user's password for `quorate login`",
  details:
    "Sessions that use the previous password are closed within a second. Users who are not administrators can change only their own password, and must enter the current one.",
  positionals: { name },
  options: {
    passwordFile,
    currentPasswordFile: {
      ...passwordFile,
      describe:
        "File that contains your current password, required unless you are an administrator (default: prompt for it)",
    },
    remove: { type: "boolean", describe: "Remove the password, leaving only tokens and certificates" },
  },
  examples: [["quorate user passwd anna", "Prompt for the new password"]],
  async run(argv, context) {
    const password = await withClient(context, single, async (client) => {
      const { user, administrator } = await client.auth.whoAmI();
      const isOwn = !administrator && user === argv.name && !argv.remove;
      const currentPassword = isOwn
        ? await readCurrentPassword(context.terminal, argv.currentPasswordFile)
        : undefined;
      const given = argv.remove
        ? undefined
        : await readNewPassword(context.terminal, argv.passwordFile, argv.name);
      await client.auth.setPassword(argv.name, given, { currentPassword }).catch(adviseOnPassword);
      return given;
    });
    context.output.document({ name: argv.name, password: password !== undefined }, () => "");
  },
});

const remove = defineCommand({
  name: "user rm",
  summary: "Delete a user and the user's tokens, and close the user's sessions and watches",
  positionals: { name },
  examples: [["quorate user rm anna", "Delete a user and invalidate the user's tokens"]],
  async run(argv, context) {
    await withClient(context, single, async (client) => {
      const users = await client.auth.listUsers();
      // A typo must not look like a successful revocation.
      if (!users.some(({ name: each }) => each === argv.name)) {
        throw new CommandFailure(
          exitCode.failed,
          `there is no user ${argv.name}; \`quorate user ls\` lists all users`,
        );
      }
      await client.auth.deleteUser(argv.name);
    });
    context.output.document({ name: argv.name }, () => "");
  },
});

const list = defineCommand({
  name: "user ls",
  summary: "Show all users and their roles",
  examples: [["quorate user ls", "A table"]],
  async run(_, context) {
    const users = await withClient(context, single, (client) => client.auth.listUsers());
    const columns = ["USER", "ROLES", "REQUESTS/S"].map((heading) => ({ heading, align: "left" }) as const);
    const rows = users.map((user) => [
      ...[user.name, user.roles.join(", ") || "-"],
      String(user.requestsPerSecondMax ?? "-"),
    ]);
    context.output.document({ users }, () => `${tableLines(columns, rows).join("\n")}\n`, users);
  },
});

/** `quorate user …`: manages users. */
export const user: CommandGroup = {
  name: "user",
  summary: "Manage users and their roles",
  commands: [set, passwd, remove, list],
  examples: [["quorate user set shop --role orders", "Add a user with the role orders"]],
};

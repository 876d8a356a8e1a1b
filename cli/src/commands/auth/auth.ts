import { rightNames, ruleText } from "#common/rule-text";
import { withClient } from "../../client/client.ts";
import { type CommandGroup, defineCommand } from "../../command.ts";
import { CommandFailure } from "../../errors/command-failure.ts";
import { exitCode } from "../../errors/exit-code.ts";
import { fieldLines } from "../../output/table.ts";
import { loadRepair } from "../../server-repair.ts";
import { dataDirectoryAt } from "../repair/node-folder.ts";
import { translateErrors } from "../repair/server-errors.ts";
import { randomToken } from "./random-token.ts";

const single = { session: "none" } as const;

const enable = defineCommand({
  name: "auth enable",
  summary: "Turn authentication on, and print the token of the first administrator",
  details:
    "Save the token, because it is printed only once. With authentication on, the cluster rejects all unauthenticated clients, including those already connected. Use TLS as well, or tokens can be read from the network traffic. If you run the command with the token of the nodes' --root-token-file, that token works too.",
  positionals: { user: { describe: "Name of the first administrator", default: "root" } },
  examples: [["quorate auth enable", "Turn authentication on, then run the `export` command that it prints"]],
  async run(argv, context) {
    const { output, terminal } = context;
    const { user } = argv;
    const token = randomToken();
    const printToken = (enabled: { readonly user: string; readonly token: string }): void =>
      output.document(
        enabled,
        () => `the token of ${enabled.user}, who has full access:\n  export QUORATE_TOKEN=${enabled.token}\n`,
      );
    await withClient(context, single, async (client) => {
      // Print the token before enabling authentication: if printing failed afterwards, all users would be
      // locked out.
      const isOff = !(await client.auth.whoAmI()).enabled;
      if (isOff) {
        printToken({ user, token });
        await terminal.flush();
      }
      const enabled = await client.auth.enable(user, { token });
      if (enabled.token !== token || !isOff) printToken(enabled);
    });
    if (!output.structured) terminal.out("authentication is on\n");
  },
});

const disable = defineCommand({
  name: "auth disable",
  summary: "Turn authentication off, which gives every client full access; users, roles and tokens are kept",
  details: "Keep an administrator's token: you still need one to include users in backups.",
  examples: [["quorate auth disable", "Stop requiring credentials"]],
  async run(_, context) {
    await withClient(context, single, (client) => client.auth.disable());
    context.output.document(
      { enabled: false },
      () => "authentication is off: every client has full access\n",
    );
  },
});

const whoAmI = defineCommand({
  name: "auth whoami",
  summary: "Show the user that you are authenticated as",
  examples: [["quorate auth whoami", "Show your user name, your roles and the ID of your token"]],
  async run(_, context) {
    const identity = await withClient(context, single, (client) => client.auth.whoAmI());
    const { enabled, user, roles, administrator, tokenId } = identity;
    context.output.document(identity, () =>
      enabled
        ? fieldLines([
            ["user", user],
            ["roles", roles.join(", ") || "-"],
            ["may do", administrator ? "everything" : "what its roles allow"],
            ...(tokenId === undefined ? [] : [["token ID", tokenId] as const]),
          ])
        : "authentication is off: every client has full access\n",
    );
  },
});

const can = defineCommand({
  name: "auth can",
  summary:
    "Check whether a user has a permission, and show the deciding rule; exits 1 if the permission is denied",
  positionals: {
    user: { describe: "The user", required: true },
    right: { describe: "The permission to check", required: true, choices: rightNames },
    path: { describe: "The key", required: true, completes: "key" },
  },
  options: { recursive: { type: "boolean", short: "r", describe: "Check the whole subtree" } },
  examples: [["quorate auth can shop read /orders -r", "Print yes or no, with the reason"]],
  async run(argv, context) {
    const right = rightNames.find((each) => each === argv.right) ?? "read";
    const { allowed, rule } = await withClient(context, single, (client) =>
      client.auth.check(argv.user, right, argv.path, { recursive: argv.recursive }),
    );
    if (!allowed) context.exitWith(exitCode.failed);
    context.output.document({ allowed, rule: rule ?? null }, () => {
      const why = rule === undefined ? (allowed ? "an administrator" : "no rule allows it") : ruleText(rule);
      return `${allowed ? "yes" : "no"}: ${rule === undefined ? why : `${rule.deny ? "denied" : "allowed"} by ${why}`}\n`;
    });
  },
});

const regain = defineCommand({
  name: "auth regain",
  summary: "Regain administrator access after losing all administrator tokens; run it on a node's machine",
  details:
    "Stop the node before you run this command. The new token becomes valid when you restart the node, which records the event in its log and audit log.",
  local: "prints",
  positionals: { user: { describe: "The user to make an administrator", default: "root" } },
  options: {
    dataDir: { type: "string", value: "DIR", describe: "The node's --data-dir", completes: "file" },
  },
  examples: [
    [
      "quorate auth regain --data-dir /var/lib/quorate",
      "Create a token that is valid once the node restarts",
    ],
  ],
  async run({ user, dataDir }, { output }) {
    if (dataDir === undefined) throw new CommandFailure(exitCode.usage, "auth regain: give --data-dir");
    const repair = loadRepair();
    const regained = await translateErrors(async () => repair.regain(dataDirectoryAt(dataDir), user));
    output.document(
      regained,
      () =>
        `after ${regained.node} starts, ${regained.user} has full access:\n  export QUORATE_TOKEN=${regained.token}\n`,
    );
  },
});

/** `quorate auth …`: manages authentication and shows the caller's identity. */
export const auth: CommandGroup = {
  name: "auth",
  summary: "Turn authentication on and off, and check permissions",
  commands: [enable, disable, whoAmI, can, regain],
  examples: [
    ["quorate auth enable", "Create the first administrator, and print its token"],
    ["quorate auth whoami", "Show the authenticated user"],
  ],
};

import { parseDurationMs } from "../../arguments/duration.ts";
import { withClient } from "../../client/client.ts";
import { defineCommand } from "../../command.ts";
import { adviseOnPassword, passwordFile, readPassword } from "./password.ts";

/** The longest TTL that servers allow, in milliseconds: a day. */
const TTL_MS_MAX = 24 * 60 * 60 * 1_000;

/** `quorate login`: exchanges a password for a token. */
export const login = defineCommand({
  name: "login",
  summary: "Exchange your password for a token that expires, and print the token",
  details: "Applications do not need this command: the SDK's `connect` accepts a user and password.",
  positionals: { user: { describe: "Your user name", required: true } },
  options: {
    passwordFile,
    ttl: {
      type: "string",
      value: "TIME",
      describe: "How long the token is valid, up to 24h (default: 8h)",
    },
  },
  examples: [["export QUORATE_TOKEN=$(quorate login anna)", "Run later commands in this shell as anna"]],
  async run(argv, context) {
    const ttlMs = parseDurationMs("ttl", argv.ttl ?? "8h", TTL_MS_MAX);
    const password = await readPassword(context.terminal, argv.passwordFile, `Password for ${argv.user}`);
    const given = await withClient(context, { session: "none" }, (client) =>
      client.auth.login(argv.user, password, { ttlMs }).catch(adviseOnPassword),
    );
    if (given.token === "") {
      context.terminal.error("quorate: authentication is off: no token is needed");
    }
    context.output.document({ user: argv.user, ...given }, () =>
      given.token === "" ? "" : `${given.token}\n`,
    );
  },
});

import { parseDurationMs } from "../../arguments/duration.ts";
import { currentTls } from "../../arguments/global-options.ts";
import type { Options } from "../../arguments/option.ts";
import { withClient } from "../../client/client.ts";
import { type CommandGroup, defineCommand } from "../../command.ts";
import { CommandFailure } from "../../errors/command-failure.ts";
import { exitCode } from "../../errors/exit-code.ts";
import { tableLines } from "../../output/table.ts";

const single = { session: "none" } as const;
/** The maximum token TTL, in milliseconds (ten years). */
const TTL_MS_MAX = 10 * 365 * 24 * 60 * 60 * 1_000;

/** Options of commands that create a token. */
export const tokenOptions = {
  ttl: {
    type: "string",
    value: "TIME",
    describe: "How long the token is valid, for example 12h or 90d (default: no expiry)",
  },
  note: { type: "string", value: "TEXT", describe: "A description of the token's purpose" },
} as const satisfies Options;

/** Parses `--ttl`; undefined for no expiry. @throws CommandFailure (usage). */
export function readTokenTtlMs(text: string | undefined): number | undefined {
  return text === undefined ? undefined : parseDurationMs("ttl", text, TTL_MS_MAX);
}

const create = defineCommand({
  name: "token create",
  summary: "Create a token for a user and print it; it cannot be shown again",
  positionals: { user: { describe: "The user that the token authenticates", required: true } },
  options: tokenOptions,
  examples: [["quorate token create shop --ttl 90d --note 'the shop in Oslo'", "Print only the token"]],
  async run(argv, context) {
    const ttlMs = readTokenTtlMs(argv.ttl);
    const token = await withClient(context, single, (client) =>
      client.auth.createToken(argv.user, { ttlMs, note: argv.note }),
    );
    context.output.document(token, () => `${token.secret}\n`);
    if (!context.output.structured) context.terminal.error(`to revoke it: quorate token rm ${token.id}`);
  },
});

const remove = defineCommand({
  name: "token rm",
  summary: "Revoke a token, and close the sessions and watches that use it",
  details:
    "The user's other tokens, password and client certificate stay valid. `quorate user rm` revokes all of them.",
  positionals: { id: { describe: "The token's ID, as shown by `token ls`", required: true } },
  examples: [["quorate token rm 5a3f0c9b21d4", "Revoke a token; it becomes invalid within a second"]],
  async run(argv, context) {
    if (!(await withClient(context, single, (client) => client.auth.deleteToken(argv.id)))) {
      throw new CommandFailure(
        exitCode.failed,
        `there is no token ${argv.id}; \`quorate token ls\` lists all tokens`,
      );
    }
    if (currentTls(context.options)?.cert !== undefined) {
      context.terminal.error(
        "note: a client certificate that names the token's user still works without it; `quorate user rm` revokes all of a user's access",
      );
    }
    context.output.document({ id: argv.id }, () => "");
  },
});

const list = defineCommand({
  name: "token ls",
  summary: "List tokens, oldest first; secrets are never shown",
  details: "`quorate auth whoami` shows the ID of the token that it is given.",
  examples: [["quorate token ls", "Show each token's ID, user, expiry, note and time of creation"]],
  async run(_, context) {
    const listed = await withClient(context, single, (client) => client.auth.listTokens());
    const tokens = listed.toSorted((a, b) => a.createdAt.getTime() - b.createdAt.getTime());
    const columns = ["ID", "USER", "EXPIRES", "NOTE", "CREATED"].map(
      (heading) => ({ heading, align: "left" }) as const,
    );
    const rows = tokens.map(({ id, user, expiresAt, createdAt, note }) => [
      id,
      user,
      expiresAt?.toISOString() ?? "never",
      note,
      createdAt.toISOString(),
    ]);
    context.output.document({ tokens }, () => `${tableLines(columns, rows).join("\n")}\n`, tokens);
  },
});

/** `quorate token …`: manages authentication tokens. */
export const token: CommandGroup = {
  name: "token",
  summary: "Create, list and revoke tokens",
  commands: [create, remove, list],
  examples: [
    ["quorate token create shop --ttl 90d", "Create a token for the shop's servers to use as QUORATE_TOKEN"],
  ],
};

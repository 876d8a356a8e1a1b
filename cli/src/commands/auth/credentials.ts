import { join } from "node:path";
import { certificatesOf } from "#common/certificate-expiry";
import { shellWord } from "#common/shell-word";
import type { RoleRule, TlsOptions } from "#sdk";
import { withoutSlash } from "../../arguments/option.ts";
import { withClient } from "../../client/client.ts";
import { resolveConnection } from "../../client/reserved.ts";
import { defineCommand } from "../../command.ts";
import { CommandFailure } from "../../errors/command-failure.ts";
import { exitCode } from "../../errors/exit-code.ts";
import { ignoreSecret } from "../../files/git-ignore.ts";
import { fillNewFolders, writePrivateFile } from "../../files/new-folders.ts";
import { ensureAccount } from "./application-account.ts";
import { type ApplicationTls, connectCall } from "./connect-call.ts";
import { subtreeWarning } from "./rules.ts";
import { readTokenTtlMs, tokenOptions } from "./token.ts";

/** `quorate credentials NAME PATH…`: gives an application a role, a user and a token. */
export const credentials = defineCommand({
  name: "credentials",
  summary: "Give an application access to subtrees, and print how it connects",
  details:
    "Creates a role and a user with the application's name, and writes a new token and the CA's certificate to a new folder. Repeat it with another --dir for another token. `quorate user rm NAME` revokes the access.",
  positionals: {
    name: { describe: "The application's name", required: true },
    paths: {
      describe: "The subtrees that it may read, watch and change. Include those of its locks and elections",
      required: true,
      repeated: true,
    },
  },
  options: {
    dir: {
      type: "string",
      value: "FOLDER",
      usual: "NAME-credentials",
      completes: "file",
      describe: "The folder to create",
    },
    ...tokenOptions,
  },
  examples: [
    ["quorate credentials billing /invoices /locks/invoices", "Write the folder billing-credentials"],
  ],
  async run({ name, paths, dir = `${encodeURIComponent(name)}-credentials`, ttl, note }, context) {
    const { terminal, output } = context;
    const options = await resolveConnection(context.options);
    if (name.startsWith("/")) {
      throw new CommandFailure(exitCode.usage, `${name} is a path: give the application's name first`);
    }
    const rules = paths.map(subtreeRule);
    const ttlMs = readTokenTtlMs(ttl);
    const tokenFile = join(dir, "token");
    const { tls, tokenId, enabled } = await fillNewFolders([dir], "choose another folder with --dir", () =>
      withClient(context, { session: "none" }, async (client) => {
        const { enabled } = await client.auth.whoAmI();
        const tls = options.tls && prepareTls(options.tls(), dir, name);
        await ensureAccount(client, name, rules);
        const token = await client.auth.createToken(name, { ttlMs, note });
        writePrivateFile(tokenFile, `${token.secret}\n`);
        ignoreSecret(tokenFile);
        return { tls, tokenId: token.id, enabled };
      }),
    );

    for (const warning of paths.flatMap((path) => subtreeWarning(path) ?? [])) terminal.error(warning);
    if (!enabled) {
      terminal.error("quorate: warning: every client has full access until you run `quorate auth enable`");
    }
    if (tls && tls.files.cert !== undefined) {
      terminal.error(
        `note: like you, ${name} needs a client certificate: run \`quorate cert client ${shellWord(name)}\`, and copy its two files to ${dir}`,
      );
    }
    terminal.error(
      `wrote ${dir}, with the token ${tokenId}: copy it to the application's working directory. To revoke the access: quorate user rm ${shellWord(name)}`,
    );
    const connect = connectCall({ endpoints: options.endpoints, tokenFile, tls });
    output.document({ name, rules, tokenId, folder: dir, connect }, () => connect);
  },
});

/** Allows everything that keys, locks and the other recipes need, at a path and below it. */
function subtreeRule(path: string): Required<RoleRule> {
  if (!path.startsWith("/")) {
    throw new CommandFailure(exitCode.usage, `"${path}" is not a path: begin it with a slash, as in /orders`);
  }
  return {
    rights: ["read", "watch", "write", "delete"],
    path: withoutSlash(path),
    recursive: true,
    deny: false,
  };
}

/** Derives the application's TLS settings from the administrator's, and writes the CA's certificate. */
function prepareTls({ ca, cert, serverName }: TlsOptions, dir: string, name: string): ApplicationTls {
  const files: ApplicationTls["files"] = {};
  if (ca !== undefined) {
    files.ca = join(dir, "ca.crt");
    // The administrator's file may also contain a private key.
    writePrivateFile(files.ca, certificatesOf(Buffer.from(ca).toString()).join(""));
  }
  if (cert !== undefined) {
    files.cert = join(dir, `client-${name}.crt`);
    files.key = join(dir, `client-${name}.key`);
    // The administrator is told to copy it there.
    ignoreSecret(files.key);
  }
  return { files, serverName };
}

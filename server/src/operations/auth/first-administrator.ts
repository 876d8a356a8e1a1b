import { readFileSync } from "node:fs";
import { decodeTextFile } from "@quorate/common/text-encoding";
import type { Logger } from "pino";
import { bounds } from "../../bounds.js";
import type { Node } from "../../node/node.js";
import { hashOf } from "../../node/tokens/new-token.js";
import { ConfigurationError, NotThereYet } from "../../options/configuration-error.js";
import { AuthAdministration } from "./auth-administration.js";
import { type AuthNode, AuthStore } from "./auth-store.js";

/**
 * Tokens are stored with a fast hash, so they must be too long to guess. A dot would make one look like a
 * JWT.
 */
const tokenForm = /^[\w+/=-]{32,256}$/;

/** Reads the token in `--root-token-file` and returns its hash. @throws ConfigurationError */
export function readRootToken(file: string): string {
  let token: string;
  try {
    token = decodeTextFile(readFileSync(file)).trim();
  } catch (cause) {
    const reason = cause instanceof Error ? cause.message : String(cause);
    throw new NotThereYet(`--root-token-file ${file} cannot be read: ${reason}`, { cause });
  }
  if (tokenForm.test(token)) return hashOf(token);
  throw new ConfigurationError(
    `--root-token-file ${file} must contain one token of 32 to 256 hexadecimal or base64 characters: create it with \`openssl rand -hex 32\``,
  );
}

/** Whether the cluster has no users, as far as this node knows. */
function lacksUsers({ machine: { auth } }: Pick<Node, "machine">): boolean {
  return !auth.isOn && !auth.hasUsers;
}

/**
 * Turns authentication on with the administrator root, as soon as the cluster serves requests. A cluster that
 * has users is never changed, so a restart neither revives a revoked token nor undoes `auth disable`.
 */
export async function createFirstAdministrator(
  node: AuthNode & Pick<Node, "onStop">,
  tokenHash: string,
  logger: Logger,
): Promise<void> {
  const store = new AuthStore(node);
  let isStopped = false;
  const unsubscribe = node.onStop(() => {
    isStopped = true;
  });
  while (!isStopped) {
    try {
      await store.catchUp();
      if (lacksUsers(node)) {
        await new AuthAdministration(store).enable("root", tokenHash);
        logger.info("authentication is on, with the token of --root-token-file for root");
      } else if (!store.isOn) {
        logger.warn("authentication is off: --root-token-file is ignored because the cluster has users");
      }
      break;
    } catch (err) {
      logger.debug({ err }, "cannot turn authentication on yet");
      await new Promise((resolve) => setTimeout(resolve, bounds.claimRetryMs).unref());
    }
  }
  unsubscribe();
}

import { readFileSync } from "node:fs";
import { decodeTextFile } from "#common/text-encoding";
import { hashOf } from "../../node/tokens/new-token.ts";
import { ConfigurationError, NotThereYet } from "../../options/configuration-error.ts";

/**
 * Tokens are stored with a fast hash, so they must be too long to guess. A dot would make one look like a
 * JWT.
 */
const tokenForm = /^[\w+/=-]{32,256}$/;

/** The file contains something that is no token. Unlike a missing or empty file, that is always a mistake. */
export class InvalidRootToken extends ConfigurationError {}

/** Reads the token in `--root-token-file` and returns its hash. @throws ConfigurationError */
export function readRootToken(file: string): string {
  let token: string;
  try {
    token = decodeTextFile(readFileSync(file)).trim();
  } catch (cause) {
    const reason = cause instanceof Error ? cause.message : String(cause);
    throw new NotThereYet(
      `--root-token-file ${file} cannot be read (${reason}), and is needed until authentication is on: put root's token there`,
      { cause },
    );
  }
  if (tokenForm.test(token)) return hashOf(token);
  const Problem = token === "" ? ConfigurationError : InvalidRootToken;
  throw new Problem(
    `--root-token-file ${file} must contain one token of 32 to 256 hexadecimal or base64 characters: create it with \`openssl rand -hex 32\``,
  );
}

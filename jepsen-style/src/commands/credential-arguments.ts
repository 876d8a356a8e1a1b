import { existsSync, readFileSync } from "node:fs";
import { createSecureContext } from "node:tls";
import type { Argv } from "yargs";
import { type PemKind, pemOf } from "#common/pem";
import {
  type Environment,
  isToken,
  normalizeVariable,
  SYSTEM_CAS,
  tokenInFile,
  variableOf,
} from "#common/variables";
import { InputError } from "../checks/input-error.js";
import type { Access } from "../cluster/admission.js";
import type { Credentials } from "../cluster/security.js";

/** The flags that turn TLS on. */
export const TLS_FLAGS = ["tls-ca", "tls-cert", "tls-key", "tls-server-name"] as const;

type TlsFlag = (typeof TLS_FLAGS)[number];

/** The flags with which clients authenticate to an existing cluster, and verify it. */
export type CredentialArguments = Readonly<Record<TlsFlag | "token", string | undefined>>;

/** What the file of each flag holds. */
const PEM_KINDS: Readonly<Record<TlsFlag, PemKind | undefined>> = {
  "tls-ca": "certificate",
  "tls-cert": "certificate",
  "tls-key": "private key",
  "tls-server-name": undefined,
};

/** Adds the flags of {@link CredentialArguments} to a command. */
export function withCredentialOptions<Others>(yargs: Argv<Others>) {
  return yargs
    .option("tls-ca", {
      type: "string",
      describe:
        "File with the CA certificates of the cluster at --endpoints, or `system` (default: QUORATE_TLS_CA)",
    })
    .option("tls-cert", {
      type: "string",
      describe: "With --endpoints: the clients' certificate, a file (default: QUORATE_TLS_CERT)",
    })
    .option("tls-key", {
      type: "string",
      describe: "With --endpoints: its key, a file (default: QUORATE_TLS_KEY)",
    })
    .option("tls-server-name", {
      type: "string",
      describe:
        "With --endpoints: the name to verify in the servers' certificates (default: QUORATE_TLS_SERVER_NAME)",
    })
    .option("token", {
      type: "string",
      describe:
        "Token for the cluster at --endpoints; prefer QUORATE_TOKEN or QUORATE_TOKEN_FILE, which other users cannot see",
    });
}

/**
 * Returns the credentials that `quorate` would take from these flags and variables. The shell may be set up
 * for another cluster than `--endpoints`, so the fallback has only the flags and QUORATE_TOKEN, and unusable
 * variables are reported and ignored. Throws {@link InputError} for an unusable flag.
 */
export function credentialsOf(
  args: CredentialArguments,
  env: Environment,
  report: (line: string) => void,
): Omit<Access, "endpoints"> {
  // Each file is read once, because it may be a pipe.
  const settings = new Map<TlsFlag, string | undefined>();
  for (const flag of TLS_FLAGS) {
    const text = args[flag];
    if (text !== undefined) settings.set(flag, settingOf(flag, text, `--${flag}`));
  }
  const flagged = new Map(settings);
  const token = args.token ?? normalizeVariable(env.QUORATE_TOKEN);

  const tlsVariables = TLS_FLAGS.flatMap((flag) => {
    const variable = args[flag] === undefined ? variableOf(flag, env) : undefined;
    return variable === undefined ? [] : [{ flag, ...variable }];
  });
  // A shell that asks for TLS never sends a token without it.
  const isDowngrade = tlsVariables.length > 0 && flagged.size === 0;
  const withoutVariables = (): Credentials => ({
    tls: tlsOf(flagged),
    token: isDowngrade ? undefined : token,
  });
  const tokenVariable = args.token === undefined ? variableOf("token", env) : undefined;
  const tokenFile = tokenVariable?.isPath ? tokenVariable : undefined;
  const without = [...tlsVariables, ...(tokenFile === undefined ? [] : [tokenFile])].map(({ name }) => name);
  if (without.length === 0) return { credentials: withoutVariables() };

  let credentials: Credentials;
  try {
    for (const { flag, text, name } of tlsVariables) settings.set(flag, settingOf(flag, text, name));
    credentials = { tls: tlsOf(settings), token: tokenFile === undefined ? token : tokenOf(tokenFile.text) };
  } catch (error) {
    report(`ignoring ${without.join(", ")}: ${reasonOf(error)}`);
    return { credentials: withoutVariables() };
  }
  // A certificate without its key is no fallback.
  if (flagged.has("tls-cert") !== flagged.has("tls-key")) return { credentials };
  return { credentials, fallback: { credentials: withoutVariables(), without } };
}

function settingOf(flag: TlsFlag, text: string, source: string): string | undefined {
  const kind = PEM_KINDS[flag];
  if (kind === undefined) return text;
  if (flag === "tls-ca" && text === SYSTEM_CAS) return undefined;
  if (!existsSync(text)) throw new InputError(`${source}: ${text} does not exist`);
  try {
    return pemOf(readFileSync(text), kind);
  } catch (error) {
    throw new InputError(`${source}: ${text}: ${reasonOf(error)}`);
  }
}

function tlsOf(settings: ReadonlyMap<TlsFlag, string | undefined>): Credentials["tls"] {
  if (settings.size === 0) return undefined;
  const [ca, cert, key, serverName] = TLS_FLAGS.map((flag) => settings.get(flag));
  if ((cert === undefined) !== (key === undefined))
    throw new InputError("--tls-cert and --tls-key must be given together");
  try {
    createSecureContext({ cert, key });
  } catch (error) {
    throw new InputError(`--tls-cert and --tls-key cannot be used: ${reasonOf(error)}`);
  }
  return { ca, cert, key, serverName };
}

function tokenOf(path: string): string {
  const token = tokenInFile(path);
  if (!isToken(token)) throw new InputError(`${path} does not hold a token`);
  return token;
}

function reasonOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

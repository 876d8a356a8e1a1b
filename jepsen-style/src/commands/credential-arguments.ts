import { existsSync, readFileSync } from "node:fs";
import { createSecureContext } from "node:tls";
import type { Argv } from "yargs";
import { requiresTls } from "#common/endpoint-list";
import { type PemKind, pemOf } from "#common/pem";
import { type Environment, isToken, SYSTEM_CAS, tokenInFile, variableOf } from "#common/variables";
import { InputError } from "../checks/input-error.ts";
import { reasonOf } from "../checks/reason.ts";
import type { Access } from "../cluster/admission.ts";
import type { Credentials } from "../cluster/security.ts";

/** The flags that turn TLS on. */
export const TLS_FLAGS = ["tls-ca", "tls-cert", "tls-key", "tls-server-name"] as const;

type TlsFlag = (typeof TLS_FLAGS)[number];

/** The flags with which clients authenticate to an existing cluster, and verify it. */
export type CredentialArguments = Readonly<
  Record<TlsFlag | "tls" | "token" | "endpoints", string | undefined> & {
    "etcd-endpoints"?: string | undefined;
  }
>;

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
    .option("tls", {
      type: "string",
      choices: ["on", "off"],
      describe:
        "With --endpoints: whether to use TLS. A token goes to another machine without TLS only if this is off (default: QUORATE_TLS)",
    })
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
 * Returns the credentials that `quorate` would take from these flags and variables. Throws
 * {@link InputError} for an unusable one.
 */
export function credentialsOf(args: CredentialArguments, env: Environment): Omit<Access, "endpoints"> {
  const settings = new Map<TlsFlag, string | undefined>();
  const tlsVariables: string[] = [];
  for (const flag of TLS_FLAGS) {
    const text = args[flag];
    const variable = text === undefined ? variableOf(flag, env) : undefined;
    if (text !== undefined) settings.set(flag, settingOf(flag, text, `--${flag}`));
    if (variable === undefined) continue;
    settings.set(flag, settingOf(flag, variable.text, variable.name));
    tlsVariables.push(variable.name);
  }
  const isHttps = [args.endpoints, args["etcd-endpoints"]].some((list) => requiresTls(list ?? ""));
  const choice = isHttps ? "on" : (args.tls ?? variableOf("tls", env)?.text);
  const credentials = {
    tls: tlsOf(settings) ?? (choice === undefined ? undefined : choice !== "off"),
    token: args.token ?? tokenOf(env),
  };
  return { credentials, tlsVariables: tlsVariables.length === settings.size ? tlsVariables : [] };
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

function tokenOf(env: Environment): string | undefined {
  const variable = variableOf("token", env);
  if (variable?.isPath !== true) return variable?.text;
  let token: string;
  try {
    token = tokenInFile(variable.text);
  } catch (error) {
    throw new InputError(`${variable.name}: ${reasonOf(error)}`);
  }
  if (!isToken(token)) throw new InputError(`${variable.name}: ${variable.text} does not hold a token`);
  return token;
}

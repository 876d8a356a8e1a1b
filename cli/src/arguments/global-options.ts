import { requiresTls } from "#common/endpoint-list";
import {
  isToken,
  normalizeVariable,
  SYSTEM_CAS,
  tokenInFile,
  variableNameOf,
  variableOf,
} from "#common/variables";
import type { TlsOptions } from "#sdk";
import { CommandFailure } from "../errors/command-failure.ts";
import { exitCode } from "../errors/exit-code.ts";
import { readPem } from "../files/pem.ts";
import { rereading } from "../files/rereading.ts";
import { type ColorChoice, colorChoices } from "../output/colors.ts";
import { type OutputFormat, outputFormats } from "../output/output.ts";
import type { Terminal } from "../terminal.ts";
import { expandSettings, readContexts, type Settings } from "./contexts.ts";
import { parseDurationMs } from "./duration.ts";
import { areAmong, defaultEndpoints, parseEndpoints } from "./endpoints.ts";
import { type ArgumentValue, flagOf, type Options } from "./option.ts";

const tlsChoices = ["on", "off"] as const;

/**
 * The options of every command that talks to a cluster. Each can also be set in the environment, as
 * `QUORATE_TIMEOUT` for `--timeout`, which is why the command line has no defaults for them.
 */
export const globalOptions = {
  endpoints: {
    type: "string",
    value: "HOST:PORT,…",
    usual: "those of `quorate dev`",
    describe: "Nodes to connect to",
  },
  timeout: {
    type: "string",
    value: "TIME",
    usual: "5s",
    describe: "How long a request may take, for example 500ms or 10s",
  },
  output: {
    type: "string",
    short: "o",
    value: "FORMAT",
    choices: outputFormats,
    usual: "text",
    describe: "Output format: text for people, the others for scripts; raw prints only the value",
  },
  history: {
    type: "string",
    value: "ID",
    describe:
      "Exit with 7 without doing anything unless the cluster has this history ID (shown by `status` and in JSON output)",
  },
  tls: {
    type: "string",
    value: "on|off",
    choices: tlsChoices,
    describe:
      "Whether to use TLS, which the options below also turn on. Tokens and passwords go to another machine without TLS only if this is off, as behind a service mesh",
  },
  tlsCa: {
    type: "string",
    value: "FILE",
    completes: "file",
    describe:
      "Use TLS, and verify servers with these CA certificates; pass `system` to use the machine's trusted CAs",
  },
  tlsCert: {
    type: "string",
    value: "FILE",
    completes: "file",
    describe: "Your client certificate, if servers require one",
  },
  tlsKey: {
    type: "string",
    value: "FILE",
    completes: "file",
    describe: "Private key of the client certificate",
  },
  tlsServerName: {
    type: "string",
    value: "NAME",
    describe: "Server name to verify in the servers' certificates, if it differs from the endpoint's host",
  },
  token: {
    type: "string",
    value: "TOKEN",
    describe:
      "Your authentication token; prefer QUORATE_TOKEN or QUORATE_TOKEN_FILE, which other users of the machine cannot see",
  },
  context: {
    type: "string",
    value: "NAME",
    completes: "context",
    describe: "Use the connection options saved under this name by `quorate context set`",
  },
  color: {
    type: "string",
    value: "WHEN",
    choices: colorChoices,
    usual: "auto",
    describe: "When to use colours; auto enables them on a terminal, and respects NO_COLOR and FORCE_COLOR",
  },
} as const satisfies Options;

/** The global options that a command takes. */
export function globalOptionsOf({ local }: { readonly local?: true | "prints" }): Options {
  const { output, color } = globalOptions;
  return local === undefined ? globalOptions : local === "prints" ? { output, color } : {};
}

/** The validated global options. */
export interface GlobalOptions {
  /** The endpoints to connect to, as `host:port`. */
  readonly endpoints: string[];
  /** How long one request may take, in milliseconds. */
  readonly timeoutMs: number;
  /** Whether the user has set no timeout. */
  readonly isTimeoutDefault?: boolean;
  /** How results are printed. */
  readonly output: OutputFormat;
  /** The history ID that the cluster must report; undefined to accept any. */
  readonly history: string | undefined;
  /** When to colour text. */
  readonly color: ColorChoice;
  /** Reads the current TLS settings. Undefined for plaintext, and false if the user has asked for that. */
  readonly tls: (() => TlsOptions) | false | undefined;
  /** The token to authenticate with, or a function that reads the current one; undefined for none. */
  readonly token: string | (() => string) | undefined;
  /** The files from which the private key and the token are read. */
  readonly secretFiles: readonly string[];
  /** The context in use. */
  readonly context: string | undefined;
  /**
   * The context's credentials and TLS settings. Set only if they were not applied because the user gave
   * endpoints outside the context.
   */
  readonly reserved: Reserved | undefined;
}

/** The options of a context that authenticate its user and verify its cluster. */
export interface Reserved extends Pick<GlobalOptions, "endpoints" | "token" | "tls"> {
  readonly context: string;
  /** The flag names of these options, for error messages. */
  readonly flags: readonly string[];
}

/** Reads the current TLS settings; undefined for plaintext. */
export function currentTls({ tls }: Pick<GlobalOptions, "tls">): TlsOptions | undefined {
  return tls ? tls() : undefined;
}

/** Returns the environment variable for an option, such as `QUORATE_TIMEOUT` for `timeout`. */
export function environmentVariable(name: string): string {
  return variableNameOf(flagOf(name));
}

/** The options that a context can set. */
export const contextualOptions = [
  "endpoints",
  "timeout",
  "output",
  "history",
  "color",
  "tls",
  "tlsCa",
  "tlsCert",
  "tlsKey",
  "tlsServerName",
  "token",
] as const;

/** Any of these options turns TLS on. */
const tlsNames = ["tlsCa", "tlsCert", "tlsKey", "tlsServerName"] as const;

/** Options that apply only to the context's own cluster, unless the context is selected with `--context`. */
export const reservedOptions = ["tls", ...tlsNames, "token"] as const;

/** An option's value and its source, which error messages mention. */
interface Given {
  readonly text: string;
  readonly from: string;
  /** Whether `text` is the path of a file that holds the value. */
  readonly isPath?: true;
}

/**
 * Reads the global options of a command. Precedence: option, environment, context in use, default; a context
 * that `--context` names comes before the environment.
 *
 * @throws CommandFailure (usage) that says where an invalid one was given.
 */
export function readGlobalOptions(
  given: Readonly<Record<string, ArgumentValue>>,
  env: Terminal["env"],
): GlobalOptions {
  const named = typeof given.context === "string" ? given.context : undefined;
  const context = contextInUse(named, env);
  const inEnvironment = (name: string): Given[] => {
    const variable = variableOf(flagOf(name), env);
    return variable === undefined ? [] : [{ ...variable, from: ` (from ${variable.name})` }];
  };
  const inContext = (name: string): Given[] => {
    const text = context?.settings[flagOf(name)];
    return text === undefined ? [] : [{ text, from: ` (from the context ${context?.name})` }];
  };
  const read = <Value>(
    name: (typeof contextualOptions)[number],
    toValue: (text: string, isPath?: true) => Value,
    heeded = inContext,
  ): Value | undefined => {
    const argument = given[name];
    const inherited = [inEnvironment(name), heeded(name)];
    const [first]: Given[] = [
      typeof argument === "string" ? [{ text: argument, from: "" }] : [],
      ...(named === undefined ? inherited : inherited.reverse()),
    ].flat();
    if (first === undefined) return undefined;
    try {
      return toValue(first.text, first.isPath);
    } catch (error) {
      if (!(error instanceof CommandFailure)) throw error;
      throw new CommandFailure(error.exitCode, `${error.message}${first.from}`, { cause: error });
    }
  };
  const identity = (heeded: typeof inContext): Pick<GlobalOptions, "token" | "tls"> => ({
    token: read(
      "token",
      (text, isPath) => (isPath ? rereading(readTokenFile, (file) => tokenOf(file(text))) : tokenOf(text)),
      heeded,
    ),
    tls: tlsNames.every((name) => read(name, (text) => text, heeded) === undefined)
      ? read("tls", (text) => choiceOf("tls", tlsChoices, text) === "on" && systemTls, heeded)
      : rereading(readPem, (pem) =>
          tlsOf({
            ca: read(
              "tlsCa",
              (text) => (text === SYSTEM_CAS ? text : pem(text, "certificate", "--tls-ca: ")),
              heeded,
            ),
            cert: read("tlsCert", (text) => pem(text, "certificate", "--tls-cert: "), heeded),
            key: read("tlsKey", (text) => pem(text, "private key", "--tls-key: "), heeded),
            serverName: read("tlsServerName", (text) => text, heeded),
          }),
        ),
  });
  const endpoints = read("endpoints", endpointsOf) ?? [...defaultEndpoints];
  const own = inContext("endpoints").flatMap(({ text }) => endpointsOf(text));
  const flags = reservedOptions.flatMap((name) =>
    typeof given[name] !== "string" && inEnvironment(name).length === 0 && inContext(name).length > 0
      ? [`--${flagOf(name)}`]
      : [],
  );
  // A context without endpoints is not tied to a cluster, so its credentials are used for any endpoint.
  const isOtherCluster =
    named === undefined && flags.length > 0 && own.length > 0 && !areAmong(endpoints, own);
  const reserved =
    context !== undefined && isOtherCluster
      ? { context: context.name, flags, endpoints: own, ...identity(inContext) }
      : undefined;
  const applicable = reserved === undefined ? inContext : () => [];
  const who = identity(applicable);
  const tls = who.tls || (read("endpoints", requiresTls) === true ? systemTls : who.tls);
  if (tls) read("tls", requireTlsOn, applicable);
  return {
    endpoints,
    isTimeoutDefault: read("timeout", (text) => text) === undefined,
    timeoutMs:
      read("timeout", (text) => parseDurationMs("timeout", text)) ??
      parseDurationMs("timeout", globalOptions.timeout.usual),
    output: read("output", (text) => choiceOf("output", outputFormats, text)) ?? globalOptions.output.usual,
    history: read("history", (text) => text),
    color: read("color", (text) => choiceOf("color", colorChoices, text)) ?? globalOptions.color.usual,
    token: who.token,
    tls,
    secretFiles: [
      read("tlsKey", (path) => path),
      read("token", (text, isPath) => (isPath ? text : undefined)),
    ].filter((path) => path !== undefined),
    context: context?.name,
    reserved,
  };
}

function endpointsOf(text: string): string[] {
  return parseEndpoints([text]);
}

/** The settings that verify servers with the machine's trusted CAs. */
function systemTls(): TlsOptions {
  return {};
}

function requireTlsOn(text: string): void {
  if (choiceOf("tls", tlsChoices, text) === "on") return;
  throw new CommandFailure(
    exitCode.usage,
    "an https endpoint or an option such as --tls-ca needs TLS: remove it, or pass --tls on instead of --tls off",
  );
}

function tlsOf({
  ca,
  cert,
  key,
  serverName,
}: { readonly [Name in keyof TlsOptions]: string | undefined }): TlsOptions {
  if (cert !== undefined && key !== undefined && isOtherKey(cert, key)) {
    throw new CommandFailure(exitCode.usage, "--tls-key is not the key of the certificate in --tls-cert");
  }
  return { ca: ca === SYSTEM_CAS ? undefined : ca, cert, key, serverName };
}

function tokenOf(text: string): string {
  if (isToken(text)) return text;
  throw new CommandFailure(
    exitCode.usage,
    "--token: a token consists of ASCII characters without spaces or line breaks, exactly as `quorate token create` prints it",
  );
}

/** Whether the private key does not match the certificate. Unparsable input is left for the SDK to reject. */
function isOtherKey(cert: string, key: string): boolean {
  // Loaded lazily, because a static import would slow the startup of every command.
  const { createPrivateKey, X509Certificate } = process.getBuiltinModule("node:crypto");
  try {
    return !new X509Certificate(cert).checkPrivateKey(createPrivateKey(key));
  } catch {
    return false;
  }
}

function contextInUse(
  named: string | undefined,
  env: Terminal["env"],
): { readonly name: string; readonly settings: Settings } | undefined {
  const { current, contexts } = readContexts(env);
  const name = named ?? normalizeVariable(env.QUORATE_CONTEXT) ?? current;
  if (name === undefined) return undefined;
  const settings = Object.hasOwn(contexts, name) ? contexts[name] : undefined;
  if (settings !== undefined) return { name, settings: expandSettings(settings, env) };
  throw new CommandFailure(
    exitCode.usage,
    `there is no context "${name}"; \`quorate context list\` lists all contexts`,
  );
}

function choiceOf<Choice extends string>(name: string, choices: readonly Choice[], text: string): Choice {
  const choice = choices.find((each) => each === text);
  if (choice !== undefined) return choice;
  throw new CommandFailure(exitCode.usage, `--${name}: "${text}" is not one of ${choices.join(", ")}`);
}

/** Reads the token in a file. @throws CommandFailure (usage) if the file is unreadable. */
function readTokenFile(path: string): string {
  try {
    return tokenInFile(path);
  } catch (cause) {
    const reason = cause instanceof Error ? cause.message : String(cause);
    throw new CommandFailure(exitCode.usage, `the token cannot be read: ${reason}`, { cause });
  }
}

import { createSecureContext, type SecureContext } from "node:tls";
import { requiresTls } from "#common/endpoint-list";
import { parseEndpoints } from "../../arguments/endpoints.ts";
import { currentTls, readGlobalOptions } from "../../arguments/global-options.ts";
import type { Options } from "../../arguments/option.ts";
import { resolveConnection } from "../../client/reserved.ts";
import { isLoopback } from "../../cluster/node-addresses.ts";
import type { CommandContext } from "../../command.ts";
import { CommandFailure } from "../../errors/command-failure.ts";
import { exitCode } from "../../errors/exit-code.ts";
import { type PemKind, readPem } from "../../files/pem.ts";
import { rereading } from "../../files/rereading.ts";

/** Connection settings for an etcd cluster. */
export interface EtcdAccess {
  /** The endpoints, as `host:port`. */
  readonly endpoints: readonly string[];
  /** Reads the current TLS files; undefined for plaintext. */
  readonly tls: (() => SecureContext) | undefined;
  /** Whether etcd is given a client certificate. */
  readonly hasCertificate: boolean;
  readonly user: { readonly name: string; readonly password: string } | undefined;
}

/**
 * Options of the commands that copy from etcd. Other connection settings come from etcdctl's environment
 * variables.
 */
export const etcdOptions = {
  from: {
    type: "string",
    value: "HOST:PORT,…",
    describe:
      "etcd's endpoints (default: ETCDCTL_ENDPOINTS); certificates and credentials are read from etcdctl's environment variables",
  },
} as const satisfies Options;

/** The parsed values of {@link etcdOptions}. */
interface EtcdGiven {
  readonly from?: string | undefined;
}

/** The connection settings for etcd, and the command context for the Quorate cluster. */
export interface BothSides {
  readonly access: EtcdAccess;
  readonly to: CommandContext;
}

/**
 * Reads the options. Without `--from`, `--endpoints` refers to etcd, and the default Quorate cluster is used.
 * @throws CommandFailure (usage) for an invalid option.
 */
export async function bothSides(
  input: EtcdGiven & { readonly endpoints?: unknown },
  context: CommandContext,
): Promise<BothSides> {
  const { endpoints, ...others } = input;
  if (input.from !== undefined || typeof endpoints !== "string") {
    return { access: await readEtcdAccess(input.from, context), to: context };
  }
  const options = readGlobalOptions(others, context.terminal.env);
  return {
    access: await readEtcdAccess(endpoints, context),
    to: { ...context, options },
  };
}

/** Whether etcd seems to require client certificates, while the Quorate cluster does not. */
export async function onlyEtcdHasCertificates({ access, to }: BothSides): Promise<boolean> {
  return access.hasCertificate && currentTls(await resolveConnection(to.options))?.cert === undefined;
}

/** Prompts for the password if none is given. */
async function readEtcdAccess(
  from: string | undefined,
  { terminal, options }: Pick<CommandContext, "terminal" | "options">,
): Promise<EtcdAccess> {
  const { env } = terminal;
  const list = from ?? (env.ETCDCTL_ENDPOINTS || "127.0.0.1:2379");
  const isSecure = requiresTls(list) || env.ETCDCTL_CACERT || env.ETCDCTL_CERT || env.ETCDCTL_KEY;
  const user = env.ETCDCTL_USER ?? "";
  const endpoints = parseEndpoints([list], { name: "from", port: 2379 });
  // The variable turns TLS off for etcd alone, as when the Quorate cluster has it.
  const isTlsOff = options.tls === false || env.ETCDCTL_INSECURE_TRANSPORT === "true";
  const remote = endpoints.filter((endpoint) => !isLoopback(endpoint));
  if (user !== "" && !isSecure && !isTlsOff && remote.length > 0) {
    throw new CommandFailure(
      exitCode.usage,
      `${remote.join(", ")}: etcd's password is not sent to another machine without TLS; set ETCDCTL_CACERT or, if the network is protected in another way, ETCDCTL_INSECURE_TRANSPORT=true`,
    );
  }
  return {
    endpoints,
    tls: isSecure ? tlsOf(env) : undefined,
    hasCertificate: Boolean(env.ETCDCTL_CERT),
    user: user === "" ? undefined : await userOf(user, terminal),
  };
}

async function userOf(
  given: string,
  terminal: CommandContext["terminal"],
): Promise<NonNullable<EtcdAccess["user"]>> {
  const [, name = given, password = terminal.env.ETCDCTL_PASSWORD] = /^([^:]*):([\s\S]*)$/.exec(given) ?? [];
  const known = password || (await terminal.promptSecret(`Password of ${name} in etcd: `));
  if (known !== undefined) return { name, password: known };
  throw new CommandFailure(exitCode.usage, "ETCDCTL_USER: give NAME:PASSWORD, or set ETCDCTL_PASSWORD");
}

function tlsOf(env: CommandContext["terminal"]["env"]): () => SecureContext {
  if (!env.ETCDCTL_CERT !== !env.ETCDCTL_KEY) {
    throw new CommandFailure(exitCode.usage, "ETCDCTL_CERT and ETCDCTL_KEY must be set together");
  }
  return rereading(readPem, (pem) => {
    const read = (variable: string, kind: PemKind): string | undefined => {
      const path = env[variable];
      return path ? pem(path, kind, `${variable}: `) : undefined;
    };
    return createSecureContext({
      ca: read("ETCDCTL_CACERT", "certificate"),
      cert: read("ETCDCTL_CERT", "certificate"),
      key: read("ETCDCTL_KEY", "private key"),
    });
  });
}

/**
 * The option that raises the revision, so that applications migrating from etcd never see revisions or
 * fencing tokens decrease.
 */
export const raiseByOption = {
  type: "string",
  value: "REVISIONS",
  default: "1000000000",
  describe:
    "Number of revisions to skip after etcd's revision; must exceed the number of writes to etcd before the cut-over",
} as const;

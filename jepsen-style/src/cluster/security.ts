import { execFile } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { programFile } from "#common/package-files";
import { type ConnectOptions, connect } from "#sdk";
import { inheritedEnvironment } from "../processes/inherited-environment.ts";
import { FORBIDDEN, OWN_PATH } from "../workloads/forbidden.ts";

/** How a client authenticates, and verifies the cluster. */
export type Credentials = Pick<ConnectOptions, "tls" | "token">;

/** The user as which workload clients authenticate. */
const USER = "workloads";

/**
 * The name in the certificate that all clients share. It is not a user name: clients are identified by their
 * tokens.
 */
const CLIENT = "suite";

/** How long a request may take on a cluster that has just started, in milliseconds. */
const FIRST_TIMEOUT_MS = 60_000;

const run = promisify(execFile);

/**
 * The certificates of a cluster with mutual TLS, made as an operator would make them: with `quorate cert`.
 */
export class Certificates {
  readonly #directory: string;

  private constructor(directory: string) {
    this.#directory = directory;
  }

  /** Creates the authorities, and the certificate for all clients. */
  static async make(directory: string): Promise<Certificates> {
    const certificates = new Certificates(directory);
    await certificates.#command("init");
    await certificates.#command("client", CLIENT);
    return certificates;
  }

  /**
   * Issues a certificate for each of the node's ports, replacing those it has. Returns the flags to start it
   * with.
   */
  async issue(name: string): Promise<string[]> {
    const lines = (await this.#command("node", name)).trim().split(/ \\\n/);
    // Each is a flag and a path, which may contain spaces.
    return lines.flatMap((line) => [line.slice(0, line.indexOf(" ")), line.slice(line.indexOf(" ") + 1)]);
  }

  /** The TLS options of every client. */
  get tls(): NonNullable<Credentials["tls"]> {
    const read = (file: string): string => readFileSync(join(this.#directory, file), "utf8");
    return { ca: read("ca.crt"), cert: read(`client-${CLIENT}.crt`), key: read(`client-${CLIENT}.key`) };
  }

  async #command(...args: readonly string[]): Promise<string> {
    const program = programFile("cli/main");
    const flags = ["--dir", this.#directory, "--force"];
    const env = inheritedEnvironment();
    const { stdout } = await run(process.execPath, [program, "cert", ...args, ...flags], { env });
    return stdout;
  }
}

/**
 * Enables authentication. Resolves with the credentials of the administrator, and of the clients of
 * workloads, which may use only their own keys.
 */
export async function enableAuthentication(
  endpoints: readonly string[],
  tls: NonNullable<Credentials["tls"]>,
): Promise<{ readonly administrator: Credentials; readonly client: Credentials }> {
  const timeoutMs = FIRST_TIMEOUT_MS;
  await using nobody = await connect([...endpoints], { tls, session: false, connectTimeoutMs: timeoutMs });
  const administrator = { tls, token: (await nobody.auth.enable("root", { timeoutMs })).token };
  // Wait until every node has applied the change, by sending each a request. Until then, a node treats
  // callers as anonymous.
  for (const endpoint of endpoints) {
    await using one = await connect(endpoint, { ...administrator, session: false, followLeader: false });
    await one.auth.whoAmI({ timeoutMs });
  }
  await using root = await connect([...endpoints], { ...administrator, session: false });
  const rights = ["read", "watch", "write", "delete"] as const;
  const { unreadable, unlisted } = FORBIDDEN;
  const rules = [
    { rights, path: OWN_PATH, recursive: true },
    { rights: ["read"], path: unreadable.directory, recursive: true, deny: true },
    { rights: ["list"], path: unlisted.directory, recursive: true, deny: true },
  ] as const;
  await root.auth.setRole(USER, { rules, timeoutMs });
  for (const { key } of Object.values(FORBIDDEN)) await root.put(key, "secret", { timeoutMs });
  await root.auth.setUser(USER, [USER], { timeoutMs });
  const { secret } = await root.auth.createToken(USER, { timeoutMs });
  return { administrator, client: { tls, token: secret } };
}

import { execFile } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";
import { CLI } from "../../cli/cli-run.ts";
import { freePorts } from "../../free-ports.ts";
import { APPLICATION, writeInitFolders } from "./init-folders.ts";
import { type PeerNode, type PeerStatus, PeerSystem } from "./peer-system.ts";
import type { Installed, Security, System } from "./system.ts";

const run = promisify(execFile);
const INSTALL = "apt-get install etcd-server etcd-client nghttp2-client";
/** Database size quota, set to etcd's recommended maximum. Long runs would exceed the default of 2 GB. */
const SPACE_BYTES = 8 * 1024 ** 3;
/** Number of revisions to retain, matching Quorate. */
const REVISIONS_KEPT = 100_000;

/**
 * Like {@link installedEtcd}, but also requires the load generator.
 * @throws Error if either is not installed.
 */
export async function findEtcd(): Promise<Installed> {
  const etcd = await installedEtcd();
  await run("h2load", ["--version"]).catch((cause: unknown) => {
    throw new Error(`h2load, which drives etcd, is not installed: ${INSTALL}`, { cause });
  });
  return etcd;
}

/**
 * Returns a launcher for a three-node cluster of Debian's etcd, with default safety settings.
 * @throws Error if etcd is not installed.
 */
export async function installedEtcd(): Promise<Installed> {
  const { stdout } = await run("etcd", ["--version"]).catch((cause: unknown) => {
    throw new Error(`etcd is not installed: ${INSTALL}`, { cause });
  });
  const title = stdout.split("\n", 1)[0]?.replace(" Version:", "") ?? "etcd";
  return {
    name: "etcd",
    title,
    start: (security) => startEtcd(title, security),
    startSecured: () => startSecuredEtcd(title),
  };
}

async function startEtcd(title: string, security: Security | undefined): Promise<System> {
  const serverFlags: string[] = [];
  const etcdctl = new Etcdctl();
  if (security !== undefined) {
    const { ca, node, client } = security;
    serverFlags.push("--cert-file", node.cert, "--key-file", node.key);
    serverFlags.push("--trusted-ca-file", ca, "--client-cert-auth");
    etcdctl.flags.push("--cacert", ca, "--cert", client.cert, "--key", client.key);
  }
  const system = await PeerSystem.start({
    name: "etcd",
    title,
    nodes: async (dir) => {
      const ports = await freePorts(6);
      const members = [0, 1, 2].map((i) => ({
        name: `n${i + 1}`,
        client: `${security ? "https" : "http"}://127.0.0.1:${ports[i]}`,
        peer: `http://127.0.0.1:${ports[i + 3]}`,
        flags: serverFlags,
      }));
      return nodesOf(members, dir);
    },
    status: (endpoint) => etcdctl.status(endpoint),
  });
  if (security?.password === undefined) return system;
  try {
    await etcdctl.enableAuth(system.endpoints.join(), security.password);
  } catch (error) {
    await system[Symbol.asyncDispose]();
    throw error;
  }
  return system;
}

/** Starts etcd with the certificates that `quorate init` writes, and with the application's user. */
async function startSecuredEtcd(title: string): Promise<System> {
  const etcdctl = new Etcdctl();
  let caFile = "";
  let gateway = "";
  const system = await PeerSystem.start({
    name: "etcd",
    title,
    nodes: async (dir) => {
      const nodes = await writeInitFolders(CLI, join(dir, "init"));
      caFile = join(dir, "init/admin/ca.crt");
      gateway = `https://127.0.0.1:${nodes[0]?.ports.http}`;
      etcdctl.flags.push("--cacert", caFile);
      const members = nodes.map(({ name, ports, folder }) => ({
        name,
        client: `https://127.0.0.1:${ports.client}`,
        peer: `https://127.0.0.1:${ports.peer}`,
        flags: [
          ...["--cert-file", join(folder, "client-cert.pem"), "--key-file", join(folder, "client-key.pem")],
          ...[
            "--peer-cert-file",
            join(folder, "peer-cert.pem"),
            "--peer-key-file",
            join(folder, "peer-key.pem"),
          ],
          ...["--peer-trusted-ca-file", join(folder, "peer-ca.pem"), "--peer-client-cert-auth"],
          // With TLS and HTTP on one port, etcd serves gRPC through Go's slower HTTP/2 server.
          ...["--listen-client-http-urls", `https://127.0.0.1:${ports.http}`],
          // A login costs least with the smallest cost of bcrypt, and its token must outlast the run.
          ...["--bcrypt-cost", "4", "--auth-token-ttl", "86400"],
        ],
      }));
      return nodesOf(members, dir);
    },
    status: (endpoint) => etcdctl.status(endpoint),
  });
  try {
    const { user, password, path } = APPLICATION;
    const endpoints = system.endpoints.join();
    await etcdctl.run(endpoints, "role", "add", user);
    await etcdctl.run(endpoints, "role", "grant-permission", user, "readwrite", "--prefix", `${path}/`);
    await etcdctl.run(endpoints, "user", "add", `${user}:${password}`);
    await etcdctl.run(endpoints, "user", "grant-role", user, user);
    await etcdctl.enableAuth(endpoints, password);
    const login = ["--data", JSON.stringify({ name: user, password }), `${gateway}/v3/auth/authenticate`];
    const { stdout } = await run("curl", [
      "--silent",
      "--show-error",
      "--fail",
      "--cacert",
      caFile,
      ...login,
    ]);
    return Object.assign(system, { access: { caFile, user, password, token: JSON.parse(stdout).token } });
  } catch (error) {
    await system[Symbol.asyncDispose]();
    throw error;
  }
}

interface Member {
  readonly name: string;
  /** The URL for clients. */
  readonly client: string;
  /** The URL for peers. */
  readonly peer: string;
  readonly flags: readonly string[];
}

function nodesOf(members: readonly Member[], dir: string): PeerNode[] {
  const founders = members.map(({ name, peer }) => `${name}=${peer}`).join(",");
  return members.map(({ name, client, peer, flags }) => ({
    endpoint: new URL(client).host,
    command: [
      "etcd",
      ...["--name", name, "--data-dir", join(dir, name), "--logger", "zap", "--log-level", "error"],
      ...["--listen-client-urls", client, "--advertise-client-urls", client],
      ...["--listen-peer-urls", peer, "--initial-advertise-peer-urls", peer],
      ...["--initial-cluster", founders, "--initial-cluster-state", "new"],
      ...["--quota-backend-bytes", String(SPACE_BYTES)],
      ...["--auto-compaction-mode", "revision", "--auto-compaction-retention", String(REVISIONS_KEPT)],
      ...flags,
    ],
  }));
}

/** Runs etcdctl as the administrator. */
class Etcdctl {
  /** The flags of TLS and of the login. */
  readonly flags: string[] = [];

  async run(endpoints: string, ...args: string[]): Promise<string> {
    const env = { ...process.env, ETCDCTL_API: "3" };
    return (await run("etcdctl", ["--endpoints", endpoints, ...this.flags, ...args], { env })).stdout;
  }

  async status(endpoint: string): Promise<PeerStatus> {
    const [answer] = JSON.parse(await this.run(endpoint, "endpoint", "status", "-w", "json")) as {
      Status: { leader?: number; header: { member_id: number; revision?: number } };
    }[];
    if (answer === undefined) throw new Error(`no status of ${endpoint}`);
    const { leader, header } = answer.Status;
    return { leads: leader === header.member_id, revision: header.revision ?? 0 };
  }

  async enableAuth(endpoints: string, rootPassword: string): Promise<void> {
    await this.run(endpoints, "user", "add", `root:${rootPassword}`);
    await this.run(endpoints, "auth", "enable");
    this.flags.push("--user", `root:${rootPassword}`);
  }
}

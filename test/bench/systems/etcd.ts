import { execFile } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";
import { freePorts } from "../../cluster/free-ports.js";
import { type Peer, PeerSystem } from "./peer-system.js";
import type { Installed, Security, System } from "./system.js";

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
  return { name: "etcd", title, start: (security) => startEtcd(title, security) };
}

async function startEtcd(title: string, security: Security | undefined): Promise<System> {
  const scheme = security ? "https" : "http";
  const serverFlags: string[] = [];
  const clientFlags: string[] = [];
  if (security !== undefined) {
    const { ca, node, client } = security;
    serverFlags.push("--cert-file", node.cert, "--key-file", node.key);
    serverFlags.push("--trusted-ca-file", ca, "--client-cert-auth");
    clientFlags.push("--cacert", ca, "--cert", client.cert, "--key", client.key);
  }
  const etcdctl = async (endpoint: string, ...args: string[]): Promise<string> => {
    const env = { ...process.env, ETCDCTL_API: "3" };
    return (await run("etcdctl", ["--endpoints", endpoint, ...clientFlags, ...args], { env })).stdout;
  };
  const peer: Peer = {
    name: "etcd",
    title,
    nodes: async (dir) => {
      const ports = await freePorts(6);
      const nodes = [0, 1, 2].map((i) => ({
        name: `n${i + 1}`,
        client: `127.0.0.1:${ports[i]}`,
        peer: `http://127.0.0.1:${ports[i + 3]}`,
      }));
      const members = nodes.map(({ name, peer }) => `${name}=${peer}`).join(",");
      return nodes.map(({ name, client, peer }) => ({
        endpoint: client,
        command: [
          "etcd",
          ...["--name", name, "--data-dir", join(dir, name), "--logger", "zap", "--log-level", "error"],
          ...["--listen-client-urls", `${scheme}://${client}`],
          ...["--advertise-client-urls", `${scheme}://${client}`, ...serverFlags],
          ...["--listen-peer-urls", peer, "--initial-advertise-peer-urls", peer],
          ...["--initial-cluster", members, "--initial-cluster-state", "new"],
          ...["--quota-backend-bytes", String(SPACE_BYTES)],
          ...["--auto-compaction-mode", "revision", "--auto-compaction-retention", String(REVISIONS_KEPT)],
        ],
      }));
    },
    status: async (endpoint) => {
      const [answer] = JSON.parse(await etcdctl(endpoint, "endpoint", "status", "-w", "json")) as {
        Status: { leader?: number; header: { member_id: number; revision?: number } };
      }[];
      if (answer === undefined) throw new Error(`no status of ${endpoint}`);
      const { leader, header } = answer.Status;
      return { leads: leader === header.member_id, revision: header.revision ?? 0 };
    },
  };
  const system = await PeerSystem.start(peer);
  if (security?.password === undefined) return system;
  try {
    await etcdctl(system.endpoints.join(), "user", "add", `root:${security.password}`);
    await etcdctl(system.endpoints.join(), "auth", "enable");
  } catch (error) {
    await system[Symbol.asyncDispose]();
    throw error;
  }
  clientFlags.push("--user", `root:${security.password}`);
  return system;
}

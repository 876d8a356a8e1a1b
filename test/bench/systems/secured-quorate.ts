import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { listenFlags } from "#common/launcher/node-ports";
import { nodeFlags } from "#common/node-flags";
import { connect, type Quorate } from "#sdk";
import { commandOf } from "../../built-checkout.ts";
import { eventuallyPasses } from "../../eventually.ts";
import type { Access } from "../load/scenario.ts";
import { APPLICATION, type InitNode, writeInitFolders } from "./init-folders.ts";
import { PeerSystem } from "./peer-system.ts";
import type { System } from "./system.ts";

/** Starts the servers of a built checkout on the folders that its `quorate init` writes. */
export async function startSecuredQuorate(checkout: string, sdk?: string): Promise<System> {
  const cli = commandOf(checkout, "quorate");
  const server = [
    process.execPath,
    ...nodeFlags(process.env),
    commandOf(checkout, "quorate-server"),
  ] as const;
  let nodes: readonly InitNode[] = [];
  let admin = "";
  /** The administrator's client of each node. A handshake for each status would disturb the measurement. */
  const clients = new Map<string, Quorate>();
  const clientOf = async (endpoint: string): Promise<Quorate> => {
    const client = clients.get(endpoint) ?? (await connectAsAdministrator(endpoint, admin));
    clients.set(endpoint, client);
    return client;
  };
  const system = await PeerSystem.start({
    name: "quorate",
    title: "Quorate",
    nodes: async (dir) => {
      admin = join(dir, "admin");
      nodes = await writeInitFolders(cli, dir);
      return nodes.map(({ folder, ports }) => {
        const endpoint = `127.0.0.1:${ports.client}`;
        const addresses = [...listenFlags(ports, true), "--client-advertise", endpoint];
        return { endpoint, command: [...server, "--config", join(folder, "quorate.yaml"), ...addresses] };
      });
    },
    status: async (endpoint) => {
      const { role, revision } = await (await clientOf(endpoint)).status(endpoint);
      return { leads: role === "leader", revision };
    },
    close: () => Promise.all([...clients.values()].map((client) => client.close())),
  });
  try {
    const [endpoint = ""] = system.endpoints;
    const client = await clientOf(endpoint);
    await eventuallyPasses(() => client.get(APPLICATION.path));
    const access = await addApplication(client, cli, admin, endpoint);
    const etcdEndpoints = nodes.map(({ ports }) => `127.0.0.1:${ports.etcd}`);
    return Object.assign(system, { access, etcdEndpoints, sdk });
  } catch (error) {
    await system[Symbol.asyncDispose]();
    throw error;
  }
}

function connectAsAdministrator(endpoint: string, admin: string): Promise<Quorate> {
  return connect(endpoint, {
    session: false,
    followLeader: false,
    token: rootTokenIn(admin),
    tls: { ca: readFileSync(join(admin, "ca.crt")) },
  });
}

function rootTokenIn(admin: string): string {
  return readFileSync(join(admin, "root-token"), "utf8").trim();
}

/** Runs `quorate credentials`, and adds the password that etcd's clients need. */
async function addApplication(
  client: Quorate,
  cli: string,
  admin: string,
  endpoint: string,
): Promise<Access> {
  const { user, password, path } = APPLICATION;
  const folder = join(admin, user);
  const caFile = join(admin, "ca.crt");
  execFileSync(process.execPath, [cli, "credentials", user, path, "--dir", folder], {
    env: {
      ...process.env,
      QUORATE_ENDPOINTS: endpoint,
      QUORATE_TLS_CA: caFile,
      QUORATE_TOKEN: rootTokenIn(admin),
    },
    stdio: "pipe",
  });
  await client.auth.setPassword(user, password);
  const token = readFileSync(join(folder, "token"), "utf8").trim();
  return { caFile, user, password, token };
}

import { execFile } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";
import { assignPorts, type NodePorts, PORTS_PER_NODE } from "#common/launcher/node-ports";
import { freePorts } from "../../free-ports.ts";

const run = promisify(execFile);

/** The application's user in a secured cluster. It may use only the keys below `path`. */
export const APPLICATION = { user: "bench", password: "password-of-the-benchmark", path: "/bench" };

/** A node, and the folder that `quorate init` wrote for it. */
export interface InitNode {
  readonly name: string;
  readonly ports: NodePorts;
  readonly folder: string;
}

/** Runs `quorate init` with the program `cli`, for three nodes on free ports. `dir` also gets `admin`. */
export async function writeInitFolders(cli: string, dir: string): Promise<InitNode[]> {
  const names = ["n1", "n2", "n3"];
  const free = await freePorts(names.length * PORTS_PER_NODE);
  const nodes = names.map((name, i) => ({ name, ports: assignPorts(free, i), folder: join(dir, name) }));
  const members = nodes.map(({ name, ports }) => `${name}=127.0.0.1:${ports.peer}`);
  await run(process.execPath, [cli, "init", ...members, "--dir", dir]);
  return nodes;
}

import { execFile } from "node:child_process";
import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import { connect } from "node:net";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { promisify } from "node:util";
import { freePorts } from "../../free-ports.ts";
import { type Peer, PeerSystem } from "./peer-system.ts";
import type { Installed } from "./system.ts";

const INSTALL = "apt-get install zookeeper default-jdk-headless";
/** A node that does not respond within this time is considered hung. */
const RESPONSE_TIMEOUT_MS = 2_000;
const SYSTEM_JARS = "/usr/share/java";
const JARS = [
  // Jute must come first, because the manifest of zookeeper.jar refers to the copy in /usr/share/java.
  ...["zookeeper-jute", "zookeeper", "slf4j-api", "slf4j-nop", "netty-all"],
  ...["log4j-1.2", "commons-cli", "metrics-core", "snappy-java"],
].map((name) => {
  const preferred = `${process.env.ZOOKEEPER_JARS ?? SYSTEM_JARS}/${name}.jar`;
  return existsSync(preferred) ? preferred : `${SYSTEM_JARS}/${name}.jar`;
});

/**
 * The Java command, to be followed by the class path. It disables the performance data file, which a killed
 * JVM would leave in /tmp.
 */
export const JAVA = ["java", "-XX:-UsePerfData", "-cp"] as const;

/** Java's class path for ZooKeeper's servers and clients, as installed by Debian. */
export const CLASS_PATH = JARS.join(":");

/**
 * Returns a launcher for a three-node cluster of Debian's ZooKeeper, with default safety settings.
 * @throws Error if ZooKeeper is not installed.
 */
export async function findZooKeeper(): Promise<Installed> {
  const missing = JARS.find((jar) => !existsSync(jar));
  if (missing !== undefined) throw new Error(`ZooKeeper is not installed (no ${missing}): ${INSTALL}`);
  const { stdout } = await promisify(execFile)(JAVA[0], [
    ...[...JAVA.slice(1), CLASS_PATH, "org.apache.zookeeper.version.VersionInfoMain"],
  ]).catch((cause: unknown) => {
    throw new Error(`Java is not installed: ${INSTALL}`, { cause });
  });
  const peer: Peer = {
    name: "zookeeper",
    title: `ZooKeeper ${/version (\d+\.\d+\.\d+)/.exec(stdout)?.[1] ?? ""}`,
    nodes: async (dir) => {
      const ports = await freePorts(9);
      const ids = [1, 2, 3];
      const members = ids.map((id) => `server.${id}=127.0.0.1:${ports[id + 2]}:${ports[id + 5]}`);
      return ids.map((id) => {
        const dataDir = join(dir, String(id));
        const port = ports[id - 1] ?? 0;
        mkdirSync(dataDir);
        writeFileSync(join(dataDir, "myid"), String(id));
        const settings = [
          ...["tickTime=2000", "initLimit=10", "syncLimit=5", "admin.enableServer=false"],
          // The default limit of 60 connections per address is too low for the benchmark's contenders and
          // watchers.
          ...["maxClientCnxns=0", `dataDir=${dataDir}`, `clientPort=${port}`, "clientPortAddress=127.0.0.1"],
          ...members,
        ];
        const file = join(dir, `${id}.cfg`);
        writeFileSync(file, `${settings.join("\n")}\n`);
        return {
          endpoint: `127.0.0.1:${port}`,
          command: [...JAVA, CLASS_PATH, "org.apache.zookeeper.server.quorum.QuorumPeerMain", file],
        };
      });
    },
    status: async (endpoint) => {
      const answer = await ask(endpoint, "srvr");
      // The low 32 bits of a zxid count the changes in the current leader's epoch.
      const [, count = "0"] = /^Zxid: 0x[0-9a-f]*?([0-9a-f]{1,8})$/m.exec(answer) ?? [];
      return { leads: /^Mode: leader$/m.test(answer), revision: Number.parseInt(count, 16) };
    },
  };
  return { ...peer, start: () => PeerSystem.start(peer) };
}

/** Sends a ZooKeeper four-letter command and returns the response. */
async function ask(endpoint: string, word: string): Promise<string> {
  const [host, port] = endpoint.split(":");
  const socket = connect(Number(port), host);
  socket.setTimeout(RESPONSE_TIMEOUT_MS, () => socket.destroy(new Error("no answer")));
  socket.end(word);
  return await text(socket);
}

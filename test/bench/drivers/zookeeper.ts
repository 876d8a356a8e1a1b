import { execFile } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";
import { root } from "../../cli/cli-run.js";
import { CLASS_PATH, JAVA } from "../systems/zookeeper.js";
import { type Driver, type NoWay, ownLoad, type Way } from "./driver.js";

const run = promisify(execFile);
const SOURCE = join(root, "test/bench/load/ZooKeeperLoad.java");

/** Where the load is compiled to, once per comparison. */
function classes(dir: string): string {
  return join(dir, "zookeeper-load");
}

/** The command that runs the load, compiled in a folder, with its arguments. */
export function zookeeperLoad(
  dir: string,
  ...args: readonly (string | number)[]
): readonly [string, ...string[]] {
  return [...JAVA, `${CLASS_PATH}:${classes(dir)}`, "ZooKeeperLoad", ...args.map(String)];
}

function client(name: string): Way {
  return {
    client: name,
    load: ({ leader, scenario, size, warmUpMs, measuredMs, dir }) =>
      ownLoad(zookeeperLoad(dir, leader, scenario, size, warmUpMs, measuredMs)),
  };
}

const own = client("its asynchronous Java client");
const synced = client("its asynchronous Java client, sync() before each read");
const noLeases: NoWay = { unmeasured: "it has sessions, but no separate leases" };
const noFleet: NoWay = { unmeasured: "the benchmark has no light client for its protocol" };
const noEtcd: NoWay = { unmeasured: "it does not speak etcd's API" };

/** Compiles the load in a folder. */
export async function compileZooKeeperLoad(dir: string): Promise<void> {
  const args = ["-J-XX:-UsePerfData", "-cp", CLASS_PATH, "-d", classes(dir), SOURCE];
  await run("javac", args).catch((cause: NodeJS.ErrnoException) => {
    if (cause.code !== "ENOENT") throw cause;
    throw new Error("there is no javac for ZooKeeper's load: apt-get install default-jdk-headless", {
      cause,
    });
  });
}

export const zookeeperDriver: Driver = {
  prepare: async ({ leader }, dir) => {
    await compileZooKeeperLoad(dir);
    const [program, ...args] = zookeeperLoad(dir, leader, "prepare");
    await run(program, args);
  },
  ways: {
    put: own,
    "put-fresh": own,
    "put-unary": { unmeasured: "it speaks no gRPC" },
    "put-fleet": noFleet,
    get: synced,
    "get-fleet": noFleet,
    "get-local": own,
    mixed: synced,
    swap: own,
    "swap-contended": own,
    list: client("its asynchronous Java client, getChildren() and one multi-read"),
    txn: own,
    // The client uses two threads per session.
    "fan-out": { ...client("its asynchronous Java client, a session each"), sizeMax: 1_000 },
    lock: client("its recipe for locks, a session each"),
    "keep-alive": noLeases,
    "lease-grant": noLeases,
    "list-changing": { unmeasured: "its load generator does not change keys during a list" },
    "etcd-put": noEtcd,
    "etcd-get": noEtcd,
    "etcd-put-fleet": noEtcd,
    "etcd-get-fleet": noEtcd,
    "etcd-fan-out": noEtcd,
  },
};

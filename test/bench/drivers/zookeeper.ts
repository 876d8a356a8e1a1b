import { execFile } from "node:child_process";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { root } from "../../cli/cli-run.ts";
import { CLASS_PATH, JAVA } from "../systems/zookeeper.ts";
import type { Driver, Way } from "./driver.ts";

const run = promisify(execFile);
const SOURCE = join(root, "test/bench/load/ZooKeeperLoad.java");

/** The output folder of the Java load generator, which is compiled once per comparison. */
function classes(dir: string): string {
  return join(dir, "zookeeper-load");
}

/** The command line that runs the compiled Java load generator. */
export function zookeeperLoad(
  dir: string,
  ...args: readonly (string | number)[]
): readonly [string, ...string[]] {
  return [...JAVA, `${CLASS_PATH}:${classes(dir)}`, "ZooKeeperLoad", ...args.map(String)];
}

function javaClient(scenario: string, note?: string): Way {
  return {
    client: `its Java client${note === undefined ? "" : `, ${note}`}`,
    command: ({ leader, size, dir }) => zookeeperLoad(dir, leader, scenario, size),
  };
}

const put = javaClient("put");
const get = javaClient("get", "sync() before each read");

/** Compiles the Java load generator into a folder. */
export async function compileZooKeeperLoad(dir: string): Promise<void> {
  if (existsSync(classes(dir))) return;
  const args = ["-J-XX:-UsePerfData", "-cp", CLASS_PATH, "-d", classes(dir), SOURCE];
  await run("javac", args).catch((cause: NodeJS.ErrnoException) => {
    if (cause.code !== "ENOENT") throw cause;
    throw new Error("there is no javac for ZooKeeper's load: apt-get install default-jdk-headless", {
      cause,
    });
  });
}

export const zookeeperDriver: Driver = {
  prepare: async ({ leader }, keys, dir) => {
    await compileZooKeeperLoad(dir);
    const [program, ...args] = zookeeperLoad(dir, leader, "prepare", keys);
    await run(program, args);
  },
  ways: {
    "put-cold": put,
    put,
    "put-paced": put,
    get,
    "get-paced": get,
    "lock-free": javaClient("lock-free"),
    "lock-keys": javaClient("lock-keys", "a parent node for each lock"),
    "lock-keys-held": javaClient("lock-keys-held", "a parent node for each lock"),
    lock: javaClient("lock"),
    list: javaClient("list", "getChildren() and one multi-read"),
    txn: javaClient("txn"),
  },
};

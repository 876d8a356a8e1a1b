import { execFile, spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import type { Checks } from "../checks.ts";
import { isInstalled, type Needed } from "../programs.ts";
import type { Store } from "../store.ts";
import { tryNodeClient } from "./by-node.ts";

const run = promisify(execFile);

/** Returns the path of a test program in another language. */
export const source = (name: string): string => fileURLToPath(new URL(name, import.meta.url));

/** The directory where Debian installs Go package sources. */
const GO_PATH = "/usr/share/gocode";

export const needed: readonly Needed[] = [
  { program: "curl", from: "apt-get install curl" },
  { program: "go", from: "apt-get install golang-go golang-etcd-server-dev" },
];

/** Finds a Python interpreter with the etcd3 package. Debian's is not always first on the PATH. */
export function pythonWithEtcd(): string | undefined {
  return ["python3", "/usr/bin/python3"].find(
    (python) => spawnSync(python, ["-c", "import etcd3"], { stdio: "ignore" }).status === 0,
  );
}

export async function tryPythonClient(python: string, endpoint: string): Promise<void> {
  await run(python, [source("by_python.py"), endpoint]);
}

/** Calls the JSON gateway with curl. */
export async function tryGateway(url: string): Promise<void> {
  await run("sh", [source("gateway.sh"), url]);
}

/** Whether Go and Debian's sources of etcd's client are installed. */
export function hasGoClient(): boolean {
  return isInstalled("go") && existsSync(`${GO_PATH}/src/go.etcd.io/etcd/clientv3`);
}

/** Returns the environment for building against Debian's Go package sources. */
export function goEnvironment(): NodeJS.ProcessEnv {
  return { ...process.env, GO111MODULE: "off", GOPATH: GO_PATH };
}

async function tryGoClient(endpoints: readonly string[]): Promise<void> {
  await run("go", ["run", source("go/main.go"), endpoints.join(",")], { env: goEnvironment() });
}

/** Checks that etcd clients in four languages work as documented against the store. */
export async function tryClients(store: Store, checks: Checks): Promise<void> {
  const python = pythonWithEtcd();
  if (python === undefined)
    throw new Error("The package etcd3 of Python is not installed: apt-get install python3-etcd3");
  if (!hasGoClient())
    throw new Error("etcd's client for Go is not installed: apt-get install golang-etcd-server-dev");
  const [endpoint = ""] = store.endpoints;
  const done = async (trial: Promise<void>): Promise<undefined> => {
    await trial;
    return undefined;
  };
  await checks.that("etcd3 of npm: keys, transactions, watches, leases, locks, elections", () =>
    done(tryNodeClient(store.endpoints)),
  );
  await checks.that("etcd3 of Python: the same, and the cluster", () =>
    done(tryPythonClient(python, endpoint)),
  );
  await checks.that("curl: the same by the JSON gateway", () => done(tryGateway(`http://${endpoint}`)));
  await checks.that("etcd's own client for Go, with its package concurrency", () =>
    done(tryGoClient(store.endpoints)),
  );
}

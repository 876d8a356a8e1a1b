import { execFile } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { root } from "../../cli/cli-run.ts";
import { LocalCluster } from "../../cluster/local-cluster.ts";
import { eventually, sleep } from "../../eventually.ts";
import { sdkOf, serverOf } from "../../promises/checkout.ts";
import { Random } from "../../simulator/world/random.ts";
import { TestProcess } from "../../test-process.ts";
import { goEnvironment } from "../ecosystem/clients/clients.ts";
import { EtcdProcess } from "../etcd-process.ts";
import { contend } from "./contenders.ts";
import { injectFaults } from "./faults.ts";
import { History } from "./history.ts";

/** The sources of the Go program. */
export const GO_SOURCES = join(root, "test/etcd/go-driver/client");

const goFeatures = [
  ...["mutex", "locker", "election", "resumed election", "lease", "watch"],
  ...["stm snapshot", "stm serializable", "stm repeatable", "stm committed"],
];

/** The time within which every feature must succeed again at the end of a run. */
const RECOVERY_MS = 120_000;

export interface DriverOptions {
  /** Determines the choices of clients and faults, but not their timing. */
  readonly seed: number;
  readonly durationMs: number;
}

/** Runs the Go clients against the etcd on PATH, to verify that the driver's expectations match real etcd. */
export async function driveEtcd({ seed, durationMs }: DriverOptions): Promise<History> {
  await using etcd = await EtcdProcess.start({ "unsafe-no-fsync": "false" });
  const history = new History();
  await withGoClients([etcd.endpoint], seed, history, async () => {
    await sleep(durationMs);
    await expectProgress(history, goFeatures);
  });
  return history;
}

/** Runs the Go clients and SDK contenders against three nodes of a built checkout. */
export async function driveQuorate(
  { seed, durationMs }: DriverOptions,
  hasFaults: boolean,
  checkout = root,
): Promise<History> {
  await using cluster = await LocalCluster.start({
    etcd: true,
    proxied: hasFaults,
    program: serverOf(checkout),
    defaultTimeouts: true,
  });
  const { connect } = await sdkOf(checkout);
  await using client = await connect(cluster.endpoints, {
    sessionTtlMs: 5_000,
    connectTimeoutMs: 30_000,
    onStateChange: () => undefined,
  });
  const [history, random, stop] = [new History(), new Random(seed), new AbortController()];
  await withGoClients(cluster.etcdEndpoints, seed, history, async () => {
    const contenders = (["mutex", "election"] as const).map((kind, at) =>
      contend(client, kind, history, random.fork(at), stop.signal),
    );
    try {
      await (hasFaults ? injectFaults(cluster, history, random, durationMs) : sleep(durationMs));
      await expectProgress(history, [...goFeatures, "sdk mutex", "sdk election"]);
    } finally {
      stop.abort();
      await Promise.all(contenders);
    }
  });
  await cluster.waitForAgreement();
  return history;
}

async function expectProgress(history: History, features: readonly string[]): Promise<void> {
  const before = new Map(history.coverage);
  const stuck = (): string[] => features.filter((name) => history.coverage.get(name) === before.get(name));
  await eventually(() => stuck().length === 0, "progress", RECOVERY_MS).catch(() =>
    history.add({ kind: "violation", text: `liveness: no progress of ${stuck().join(", ")}` }),
  );
}

async function withGoClients(
  endpoints: readonly string[],
  seed: number,
  history: History,
  work: () => Promise<void>,
): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), "quorate-go-driver-"));
  try {
    const program = join(folder, "client");
    await promisify(execFile)("go", ["build", "-o", program], { cwd: GO_SOURCES, env: goEnvironment() });
    await using go = new TestProcess([program, endpoints.join(), String(seed)], {
      stdin: "pipe",
      stdout: "pipe",
    });
    go.lines().on("line", (line) => history.add(JSON.parse(line)));
    await work();
    go.child.stdin?.end();
    const { code, stderr } = await go.end();
    if (code !== 0) throw new Error(`the Go program failed:\n${stderr.slice(-4_000)}`);
  } finally {
    rmSync(folder, { recursive: true });
  }
}

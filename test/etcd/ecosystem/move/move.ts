import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { CliProcess, cliProcess } from "../../../cli/cli-run.ts";
import { eventually } from "../../../eventually.ts";
import { type Checks, must } from "../checks.ts";
import { needed as neededByClients } from "../clients/clients.ts";
import { ControlPlane, needed as neededByKubernetes } from "../kubernetes/control-plane.ts";
import { condaForge, type Needed } from "../programs.ts";
import { Store } from "../store.ts";
import { type ClusterCheck, clusterCheck } from "./cluster-check.ts";
import { fill, keepWriting, keys, mustKeep, objects } from "./contents.ts";
import { LockHolder } from "./lock-holder.ts";
import { returnToEtcd } from "./way-back.ts";

export const needed: readonly Needed[] = [
  ...neededByKubernetes,
  ...neededByClients.filter(({ program }) => program === "go"),
  ...["etcd", "etcdctl", "etcdutl"].map((program) => ({ program, from: condaForge("etcd") })),
];

/** Timeout for the initial copy. */
const IMPORT_MS_MAX = 1_800_000;

/** Use a long timeout, because six nodes and Kubernetes share one machine. */
const LONG_TIMEOUT = ["--timeout", "60s"];

/** The API server's view of its objects before the cut-over. */
interface Before {
  readonly versions: ReadonlyMap<string, string>;
  readonly uids: ReadonlyMap<string, string>;
}

/** The options of a migration test. */
interface Rehearsal {
  readonly megabytes: number;
  /** A shell command that replaces the built-in checks of Kubernetes. */
  readonly check: string | undefined;
}

const stage = (text: string): void => console.log(`\n       ${text}`);

/**
 * Moves a Kubernetes control plane and a lock holder from etcd to Quorate and back, as docs/replacing-etcd.md
 * says.
 */
export async function rehearseMove(checks: Checks, { megabytes, check }: Rehearsal): Promise<void> {
  const checkCluster = clusterCheck(checks, check);
  const dir = mkdtempSync(join(tmpdir(), "quorate-move-"));
  using _dir = { [Symbol.dispose]: () => rmSync(dir, { recursive: true, force: true }) };
  const backup = join(dir, "moved.quorate");
  let before: Before;
  {
    await using store = await Store.start("quorate");
    before = await moveAndRun(store, checks, checkCluster, dir, megabytes);
    await quorate(store, "backup", "create", backup);
  }

  stage("After a backup and a restore into a new cluster:");
  await using restored = await Store.start("quorate");
  await quorate(restored, "backup", "restore", backup);
  await checkRestarted(restored, checks, checkCluster, before, "restored");

  stage("After the way back to etcd:");
  const { revision } = await restored.system.status();
  await using etcd = await returnToEtcd(dir, restored.endpoints[0] ?? "", revision);
  await checks.that("revisions have not fallen", async () => {
    const created = [...(await keys(etcd.endpoint)).values()].map((fields) => Number.parseInt(fields, 10));
    must(
      created.every((each) => each > revision),
      `a key of etcd is not above revision ${revision}`,
    );
    return `${created.length} keys above ${revision}`;
  });
  await checkRestarted({ urls: [`http://${etcd.endpoint}`] }, checks, checkCluster, before, "back");
}

async function moveAndRun(
  store: Store,
  checks: Checks,
  checkCluster: ClusterCheck,
  dir: string,
  megabytes: number,
): Promise<Before> {
  stage(`From etcd, with ${megabytes} MB of Secrets:`);
  await using etcd = await Store.start("etcd");
  using holder = await LockHolder.start(dir, etcd.endpoints);
  const before = await importLive(etcd, store, checks, megabytes);
  holder.moveTo(store.endpoints);
  await checks.that("every key has the revisions, version and lease that it has in etcd", async () => {
    const [here, there] = await Promise.all([store, etcd].map(({ endpoints }) => keys(endpoints[0] ?? "")));
    return mustKeep(there ?? new Map(), here ?? new Map());
  });
  await Promise.all(etcd.endpoints.map((_, at) => etcd.system.end(at, "SIGKILL")));
  await checks.that("a Go program keeps its lease, its lock and its fencing token", () => holder.verify());

  stage("On Quorate:");
  await using plane = await ControlPlane.start(store);
  const checkAll = async (namespace: string): Promise<void> => {
    await checks.that("every object keeps its resourceVersion", async () =>
      mustKeep(before.versions, await objects(plane.api, "resourceVersion")),
    );
    await checkCluster(plane, namespace);
  };
  await checkAll("imported");
  stage("After the leader was killed:");
  const killed = await store.killLeader();
  await checkAll("killed");
  store.system.launch(killed);
  await store.system.whole();
  return before;
}

/** Imports while Kubernetes writes, stops Kubernetes, and cuts over. */
async function importLive(etcd: Store, store: Store, checks: Checks, megabytes: number): Promise<Before> {
  await using plane = await ControlPlane.start(etcd);
  await fill(plane.api, megabytes);
  await using running = new CliProcess(
    ["import", "etcd", "--from", etcd.urls.join(","), ...LONG_TIMEOUT],
    store.system,
  );
  let hasEnded = false;
  const ended = running.end().finally(() => {
    hasEnded = true;
  });
  const isFollowing = (): boolean => hasEnded || running.stderr.includes("Following");
  await Promise.all([
    keepWriting(plane.api, isFollowing),
    eventually(isFollowing, "the import", IMPORT_MS_MAX),
  ]);
  const before = {
    versions: await objects(plane.api, "resourceVersion"),
    uids: await objects(plane.api, "uid"),
  };
  await plane[Symbol.asyncDispose]();
  const stoppedMs = performance.now();
  running.signal("SIGINT");
  const { code, stdout, stderr } = await ended;
  must(code === 0, `the import failed: ${stderr}`);
  await checks.that("the import finds both sides equal", () => {
    must(stdout.includes("remaining TTLs are equal"), stderr);
    return `${stdout.split("\n")[0]}; the cut-over took ${((performance.now() - stoppedMs) / 1_000).toFixed(1)} s`;
  });
  return before;
}

/** Objects are matched by UID, because a restore and `make-mirror` rewrite keys at new revisions. */
async function checkRestarted(
  store: Pick<Store, "urls">,
  checks: Checks,
  checkCluster: ClusterCheck,
  { uids }: Before,
  namespace: string,
): Promise<void> {
  await using plane = await ControlPlane.start(store);
  await checks.that("every object is there", async () => mustKeep(uids, await objects(plane.api, "uid")));
  await checkCluster(plane, namespace);
}

async function quorate({ system }: Store, ...args: string[]): Promise<void> {
  const { code, stderr } = await cliProcess([...args, ...LONG_TIMEOUT], system);
  must(code === 0, `quorate ${args.join(" ")}: ${stderr}`);
}

import assert from "node:assert/strict";
import { awaitVoters } from "./events.ts";
import { type Installation, retry } from "./installation.ts";

/** Runs a Helm command that restarts all three nodes with `image`, and checks that they keep their data. */
export async function changeVersion(
  installation: Installation,
  image: string,
  command: readonly string[],
): Promise<void> {
  const ids = await awaitVoters(installation, 3);
  const before = installation.pods();
  installation.helm(...command, "--wait", "--wait-for-jobs");
  assert.deepEqual(await awaitVoters(installation, 3, before), ids);
  for (const { spec } of installation.pods()) assert.equal(spec?.containers[0]?.image, image);
}

/** Waits until the cluster has the highest feature level of its release, and returns that level. */
export function awaitLevel(installation: Installation): Promise<number> {
  return retry(() => {
    const { level, newest } = JSON.parse(installation.quorate("cluster", "level", "--output", "json"));
    assert.equal(level, newest);
    return level;
  });
}

/**
 * Rolls back to a release that does not support the cluster's feature level. That stops the rollout at the
 * last pod, and `upgradeCommand` brings that pod back with its data.
 */
export async function rollBackTooFar(
  installation: Installation,
  upgradeCommand: readonly string[],
): Promise<void> {
  const ids = await awaitVoters(installation, 3);
  installation.helm("rollback", "quorate", "1");
  await retry(() => assert.match(installation.kubectl("logs", "quorate-2"), /use the version that wrote it/));
  const stopped = installation.pods().slice(-1);
  installation.helm(...upgradeCommand);
  assert.deepEqual(await awaitVoters(installation, 3, stopped), ids);
}

function upgrade(installation: Installation, chart: string, values: string, ...flags: string[]): string {
  return installation.helm("upgrade", "quorate", chart, "--reuse-values", "--set", values, ...flags);
}

/** Upgrades while quorate-0 has no data. Kubernetes alone would stop quorate-2 at once. */
export async function upgradeDuringReplacement(installation: Installation, chart: string): Promise<void> {
  const { version } = JSON.parse(installation.shell("helm status quorate --output json", chart));
  const restart = (allowed: number, ...flags: string[]) =>
    upgrade(installation, chart, `podAnnotations.new=yes,allowOutageInRevision=${allowed}`, ...flags);
  // Keeps the pod away for as long as the checks take.
  await setQuota(installation, { persistentvolumeclaims: "2" });
  installation.kubectl("delete", "persistentvolumeclaim", "data-quorate-0", "--wait=false");
  installation.kubectl("delete", "pod", "quorate-0");
  assert.throws(() => restart(version), RegExp(`not ready: quorate-0.*allowOutageInRevision=${version + 1}`));
  restart(version + 1, "--dry-run=server");
  // This one restarts nothing.
  upgrade(installation, chart, "replicas=3");
  installation.kubectl("delete", "resourcequota", "team");
  await awaitVoters(installation, 3);
}

/** An invalid option stops a rollout at the last pod, and the next upgrade corrects it. */
export async function repairRollout(installation: Installation, chart: string): Promise<void> {
  const ids = await awaitVoters(installation, 3);
  upgrade(installation, chart, "options.QUORATE_LOG_LEVEL=verbose");
  await retry(() => assert.match(installation.kubectl("logs", "quorate-2"), /verbose/));
  const before = installation.pods();
  upgrade(installation, chart, "options.QUORATE_LOG_LEVEL=info");
  assert.deepEqual(await awaitVoters(installation, 3, before), ids);
}

async function setQuota(installation: Installation, hard: Readonly<Record<string, string>>): Promise<void> {
  installation.apply("ResourceQuota", "team", { spec: { hard } });
  const status = () =>
    JSON.parse(installation.kubectl("get", "resourcequota", "team", "--output", "json")).status;
  await retry(() => assert.deepEqual(status().hard, hard));
}

/**
 * Installs one node where every pod needs limits and the job may not write to the Kubernetes API. Then
 * upgrades it without space for a job, and rolls back an upgrade that stopped the node.
 */
export async function runUnderQuota(
  installation: Installation,
  chart: string,
  install: (flags: string[]) => void,
): Promise<void> {
  const allowPods = (pods: string) =>
    setQuota(installation, { "limits.cpu": "4", "limits.memory": "2Gi", pods });
  await allowPods("0");
  install(["--set", "founders=1,memoryMebibytes=512,resources.limits.cpu=2"]);
  installation.kubectl("delete", "rolebinding", "quorate-reconcile");
  await allowPods("3");
  installation.kubectl("wait", "jobs", "--all", "--for", "condition=Complete", "--timeout", "5m");
  assert.match(installation.kubectl("logs", "--selector", "job-name"), /foundOnce is not in effect/);
  await awaitVoters(installation, 1);

  await allowPods("1");
  let before = installation.pods();
  upgrade(installation, chart, "podLabels.team=locks", "--wait", "--wait-for-jobs");
  await awaitVoters(installation, 1, before);
  assert.match(installation.kubectl("exec", "quorate-0", "--", "env"), /INITIAL_CLUSTER_STATE=existing/);

  await allowPods("3");
  upgrade(installation, chart, "options.QUORATE_LOG_LEVEL=verbose");
  await retry(() => assert.match(installation.kubectl("logs", "quorate-0"), /verbose/));
  before = installation.pods();
  installation.helm("rollback", "quorate");
  await awaitVoters(installation, 1, before);
  installation.helm("test", "quorate");
}

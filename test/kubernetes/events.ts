import assert from "node:assert/strict";
import type { IPod } from "kubernetes-models/v1/Pod";
import { type Installation, retry } from "./installation.ts";
import type { Manual } from "./manual.ts";

/** Maximum time for a single restarted pod to become ready. Well below the DNS cache TTL of 30 s. */
const READY_SECONDS_MAX = 10;
/** Maximum time from the loss of a volume until its node is a voter again. */
const REPLACED_SECONDS_MAX = 120;
/**
 * Maximum number of times that all pods are deleted in the attempt to make one reuse another's IP address.
 */
const REUSE_ROUNDS_MAX = 4;

const readiness = ({ status }: IPod) => status?.conditions?.find(({ type }) => type === "Ready");
const uids = (pods: readonly IPod[]) => pods.map(({ metadata }) => metadata?.uid);

/**
 * Waits until exactly `count` pods are ready voters and all `deleted` pods are gone. Returns the member IDs.
 */
export async function awaitVoters(
  installation: Installation,
  count: number,
  deleted: readonly IPod[] = [],
): Promise<string[]> {
  const ids = await retry(() => {
    const pods = installation.pods();
    assertGone(deleted, pods);
    assert.deepEqual(
      pods.map((pod) => readiness(pod)?.status),
      Array(count).fill("True"),
    );
    const members: { role: string; memberId: string }[] = JSON.parse(
      installation.quorate("member", "list", "--output", "json"),
    ).members;
    assert.deepEqual(
      members.map(({ role }) => role !== "learner"),
      Array(count).fill(true),
    );
    return members.map(({ memberId }) => memberId);
  });
  for (const { metadata, status } of installation.pods()) {
    const exitCode = status?.containerStatuses?.[0]?.lastState?.terminated?.exitCode ?? 0;
    assert.equal(exitCode, 0, `${metadata?.name} has crashed`);
  }
  return ids;
}

/** Checks that `pods` includes none of the deleted pods. A successor has the same name, but another UID. */
export function assertGone(deleted: readonly IPod[], pods: readonly IPod[]): void {
  assert(!uids(pods).some((uid) => uids(deleted).includes(uid)), "a deleted pod still runs");
}

function secondsUntilReady(pod: IPod): number {
  const started = pod.status?.containerStatuses?.[0]?.state?.running?.startedAt;
  return (Date.parse(readiness(pod)?.lastTransitionTime ?? "") - Date.parse(started ?? "")) / 1_000;
}

export async function restartOne(installation: Installation): Promise<string> {
  installation.kubectl("delete", "pod", "quorate-1");
  await awaitVoters(installation, 3);
  const [, seconds = Number.NaN] = installation.pods().map(secondsUntilReady);
  assert(seconds <= READY_SECONDS_MAX, `the pod was ready only after ${seconds} s`);
  return `ready ${seconds} s after its start`;
}

export async function restartOneByOne(installation: Installation): Promise<string> {
  const before = installation.pods();
  installation.kubectl("rollout", "restart", "statefulset", "quorate");
  await awaitVoters(installation, before.length, before);
  return `ready ${installation.pods().map(secondsUntilReady).join(", ")} s after their starts`;
}

/**
 * Deletes the pods of all installations at once, repeating until IP addresses have been reassigned to
 * different pods.
 */
export async function deleteAllPods(installations: readonly Installation[]): Promise<string> {
  const members = (deleted: IPod[]) =>
    Promise.all(installations.map((each) => awaitVoters(each, 3, deleted)));
  const pods = () => installations.flatMap((each) => each.pods());
  const ids = await members([]);
  for (let round = 0; round < REUSE_ROUNDS_MAX; round++) {
    const before = pods();
    for (const each of installations)
      each.kubectl("delete", "pods", "--selector", "app.kubernetes.io/name=quorate", "--wait=false");
    assert.deepEqual(await members(before), ids, "a member was replaced although it had its data");
    const reused = pods().filter(({ status }, at) =>
      before.some((old, was) => was !== at && old.status?.podIP === status?.podIP),
    );
    if (reused.length > 0) return `${reused.length} pods got the address of another`;
  }
  throw new Error("no address was reused: give the cluster a range of about ten pod addresses");
}

export async function deleteVolume(installation: Installation, ordinal: number): Promise<string> {
  const before = await awaitVoters(installation, installation.pods().length);
  const startMs = performance.now();
  installation.kubectl("delete", "persistentvolumeclaim", `data-quorate-${ordinal}`, "--wait=false");
  installation.kubectl("delete", "pod", `quorate-${ordinal}`);
  const after = await awaitVoters(installation, before.length);
  const seconds = Math.round((performance.now() - startMs) / 1_000);
  assert.deepEqual(
    before.filter((id) => !after.includes(id)),
    [before[ordinal]],
  );
  assert(seconds <= REPLACED_SECONDS_MAX, `the node voted again only after ${seconds} s`);
  return `a voter again after ${seconds} s`;
}

export async function scale(installation: Installation, chart: string, replicas: number): Promise<void> {
  const founders = () => uids(installation.pods().slice(0, 3));
  const before = founders();
  installation.helm("upgrade", "quorate", chart, "--reuse-values", "--set", `replicas=${replicas}`, "--wait");
  await awaitVoters(installation, replicas);
  assert.deepEqual(founders(), before, "scaling restarted the other nodes");
}

export async function replaceEveryVolume(installation: Installation, manual: Manual): Promise<void> {
  const before = await awaitVoters(installation, 3);
  manual.follow("Replacing every volume", installation);
  const after = await awaitVoters(installation, 3);
  assert.deepEqual(
    after.filter((id) => before.includes(id)),
    [],
  );
}

/** An upgrade from five nodes removes two members, fails to change the pods, and is taken back. */
export async function failToShrink(installation: Installation, chart: string): Promise<void> {
  const upgrade = (values: string) =>
    installation.helm("upgrade", "quorate", chart, "--reuse-values", "--set", values);
  assert.throws(() => upgrade("replicas=3,storage.size=11Gi"), /updates to statefulset spec/);
  upgrade("replicas=5,storage.size=10Gi");
  await awaitVoters(installation, 5);
}

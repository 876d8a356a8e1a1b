import assert from "node:assert/strict";
import { assertGone, awaitVoters } from "./events.ts";
import { type Installation, retry } from "./installation.ts";
import type { Manual } from "./manual.ts";

const ORDINALS = [0, 1, 2];

/**
 * Copies the volumes of a running installation into another namespace, where the chart is not installed yet.
 * No client may write meanwhile, because tar is no snapshot.
 */
export async function copyVolumes(
  from: Installation,
  to: Installation,
  image: string,
  manual: Manual,
): Promise<void> {
  const claims = ORDINALS.map((ordinal) => `data-quorate-${ordinal}`);
  for (const claim of claims) {
    const spec = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "10Gi" } } };
    to.apply("PersistentVolumeClaim", claim, { spec });
  }
  const volumeMounts = claims.map((name) => ({ name, mountPath: `/${name}` }));
  to.apply("Pod", "copier", {
    spec: {
      terminationGracePeriodSeconds: 1,
      securityContext: { fsGroup: 1_000 },
      containers: [{ name: "copier", image, command: ["sleep", "600"], volumeMounts }],
      volumes: claims.map((name) => ({ name, persistentVolumeClaim: { claimName: name } })),
    },
  });
  to.kubectl("wait", "pod/copier", "--for", "condition=Ready", "--timeout", "5m");
  await retry(() => downloadVolumes(from, manual.directory));
  for (const claim of claims)
    to.shell(`kubectl exec --stdin copier -- tar -xzC /${claim} <${claim}.tgz`, manual.directory);
  to.kubectl("delete", "pod", "copier");
}

/**
 * Writes an archive of each volume into `directory`. Throws if the cluster has changed meanwhile, as it does
 * when a stopped client's session expires: a copy with later writes than the others could not join them.
 */
function downloadVolumes(installation: Installation, directory: string): void {
  const appliedIndexes = (): number[] => {
    const { nodes } = JSON.parse(installation.quorate("status", "--output", "json"));
    return nodes.map(({ appliedIndex }: { appliedIndex: number }) => appliedIndex);
  };
  const before = appliedIndexes();
  const archive = "cd /data && tar -cz identity.json peers.json state.db* log";
  for (const ordinal of ORDINALS) {
    const pod = `quorate-${ordinal}`;
    installation.shell(`kubectl exec ${pod} -- sh -c '${archive}' >data-${pod}.tgz`, directory);
  }
  assert.equal(new Set([...before, ...appliedIndexes()]).size, 1, "the cluster changed during the copy");
}

/** Waits for the copy, and checks that it is a cluster of its own with the original's members. */
export async function checkCopy(original: Installation, copy: Installation): Promise<void> {
  assert.deepEqual(await awaitVoters(copy, 3), await awaitVoters(original, 3));
  copy.quorate("put", "/drill", "written to the copy");
  assert.throws(() => original.quorate("get", "/drill"), /no such key/);
}

async function deleteVolumes(installation: Installation, ordinals: readonly number[]): Promise<void> {
  const claims = ordinals.map((ordinal) => `data-quorate-${ordinal}`);
  installation.kubectl("delete", "persistentvolumeclaim", ...claims, "--wait=false");
  const names = ordinals.map((ordinal) => `quorate-${ordinal}`);
  const deleted = installation.pods().filter(({ metadata }) => names.includes(metadata?.name ?? ""));
  // With several pods, kubectl 1.34 can wait forever for a successor of the same name.
  installation.kubectl("delete", "pod", ...names, "--wait=false");
  await retry(() => assertGone(deleted, installation.pods()));
}

/** Waits until a pod has logged why it forms no cluster. */
async function awaitWaiting(installation: Installation, reason: RegExp): Promise<void> {
  await retry(() => assert.match(installation.kubectl("logs", "quorate-1"), reason));
}

/** Loses two volumes, kills a recovery midway, restarts the pods, and then recovers by the manual. */
export async function recoverTwice(installation: Installation, manual: Manual): Promise<void> {
  installation.quorate("put", "/recovered", "yes");
  // Passes once the survivor has that write.
  installation.quorate("member", "check", "--wait", "1m");
  await deleteVolumes(installation, [1, 2]);
  const killed = `quorate recover --from /data --to /data --in-place --name quorate-0 --peer-address a:1 --yes &
    until [ -e /data/new.partial/log ]; do kill -0 $! || exit 1; done; kill -KILL $!; ! wait $!`;
  installation.shell(
    `kubectl scale statefulset quorate --replicas 0 && kubectl wait pod/quorate-0 --for delete --timeout 2m &&
      kubectl apply --filename deploy/kubernetes/restore.yaml &&
      kubectl wait pod/quorate-restore --for condition=Ready --timeout 5m &&
      kubectl exec quorate-restore -- sh -c '${killed}' && kubectl delete pod quorate-restore &&
      kubectl scale statefulset quorate --replicas 3`,
    manual.directory,
  );
  await awaitWaiting(installation, /the cluster continues on quorate-0/);
  manual.follow("Permanent loss of quorum", installation);
  await awaitVoters(installation, 3);
  assert.equal(installation.quorate("get", "/recovered"), "yes");
}

/** Saves a snapshot and a backup, loses all volumes, and restores the snapshot by the manual. */
export async function restoreSnapshot(installation: Installation, manual: Manual): Promise<void> {
  installation.quorate("put", "/saved", "yes");
  manual.follow("Backups", installation);
  installation.shell("kubectl exec quorate-0 -- quorate backup create - >nightly.quorate", manual.directory);
  await deleteVolumes(installation, ORDINALS);
  await awaitWaiting(installation, /--initial-cluster-state existing forbids a new cluster/);
  // A failed backup must leave the snapshot intact.
  assert.throws(() => manual.follow("Backups", installation));
  manual.follow("Restoring a snapshot", installation);
  await awaitVoters(installation, 3);
  assert.equal(installation.quorate("get", "/saved"), "yes");
}

/** Starts over, and restores the backup of `restoreSnapshot`, by the manual. */
export async function restoreBackup(
  installation: Installation,
  manual: Manual,
  install: () => void,
): Promise<void> {
  manual.follow("Starting over", installation);
  install();
  assert.throws(() => installation.quorate("get", "/saved"), /no such key/);
  manual.follow("Restoring a backup", installation);
  await awaitVoters(installation, 3);
  assert.equal(installation.quorate("get", "/saved"), "yes");
}

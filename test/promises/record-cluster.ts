import { cpSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Quorate } from "#sdk";
import { root } from "../cli/cli-run.ts";
import { LocalCluster } from "../cluster/local-cluster.ts";
import { longClientTimeouts } from "../cluster/long-timeouts.ts";
import { eventually } from "../eventually.ts";
import { sdkOf, serverOf } from "./checkout.ts";
import { type Answers, CLUSTER_FILE } from "./killed-cluster.ts";
import { pack, placeOf } from "./released.ts";

const LEASE_TTL_MS = 600_000;
/** How long to wait for a lock that may be granted. The first release has no `tryLock`. */
const GRANT_MS = 3_000;
/** Rounds of writes before one node is killed, and between that and the end of the others. */
const ROUNDS = 40;

/**
 * Records a cluster of a built checkout that is killed under load. One node is killed long before the others,
 * so it must later apply entries whose results the others have stored.
 */
export async function recordCluster(version: string, checkout: string, work: string): Promise<void> {
  await using cluster = await LocalCluster.start({ program: serverOf(checkout) });
  const client = await (await sdkOf(checkout)).connect(cluster.endpoints, longClientTimeouts);
  const answers: Answers = { revisions: {}, fenced: [], leases: [] };
  const load = writeForever(client, answers);
  const rounds = (count: number) =>
    Promise.race([load, eventually(() => answers.leases.length >= count, "writes")]);
  await rounds(ROUNDS);
  await cluster.kill(((await cluster.waitForLeader()) + 1) % cluster.size);
  await rounds(answers.leases.length + ROUNDS);
  await Promise.all(cluster.endpoints.map((_, index) => cluster.kill(index)));
  const folder = join(work, "cluster");
  for (let index = 0; index < cluster.size; index++) {
    const { name, dataDir } = cluster.node(index);
    cpSync(dataDir, join(folder, name), { recursive: true });
  }
  writeFileSync(join(folder, "expected.json"), JSON.stringify(answers));
  pack(folder, join(root, placeOf(version, CLUSTER_FILE)));
}

/** Grants leases, overwrites an expiring key, and writes under fences whose owner depends on the release. */
async function writeForever(client: Quorate, answers: Answers): Promise<never> {
  const plain = await client.lock("/locks/plain");
  const withStray = await client.lock("/locks/stray");
  await client.put("/locks/stray/!stray", "");
  // This is the entry of an etcd client. A release that knows such entries does not grant the lock.
  const { id } = await client.lease(LEASE_TTL_MS);
  await client.put(`/locks/etcd/${id.toString(16)}`, "", { lease: id });
  const behindEtcd = await client.lock("/locks/etcd", { timeoutMs: GRANT_MS }).catch(() => undefined);
  const fences = behindEtcd === undefined ? [plain, withStray] : [plain, withStray, behindEtcd];
  for (let round = 0; ; round++) {
    const lease = await client.lease(LEASE_TTL_MS);
    answers.leases.push(String(lease.id));
    await client.put("/expiring", String(round), { ttlMs: LEASE_TTL_MS });
    const writes = [{ lease: lease.id }, { ttlMs: LEASE_TTL_MS }, ...fences.map((fence) => ({ fence }))];
    for (const [at, options] of writes.entries()) {
      const key = `/written/${round}-${at}`;
      try {
        answers.revisions[key] = (await client.put(key, key, options)).revision;
      } catch (error) {
        if ((error as { code?: string }).code !== "FENCED") throw error;
        answers.fenced.push(key);
      }
    }
  }
}

import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { buffer } from "node:stream/consumers";
import { gunzipSync } from "node:zlib";
import { expect, it } from "vitest";
import { op, type Quorate, SpaceExceeded } from "#sdk";
import { LocalCluster } from "../cluster/local-cluster.ts";
import { eventually, sleep } from "../eventually.ts";
import { TestProcess } from "../test-process.ts";
import { CLI } from "./cli-run.ts";

/** Enough keys for several pages, and enough data to fill an unread pipe. */
const KEYS = 4_000;
const VALUE_BYTES = 1_500;

/** Writes the keys, a hundred at a time, and returns their values. */
async function fill(client: Quorate): Promise<string[]> {
  const values = Array.from({ length: KEYS }, () => randomBytes(VALUE_BYTES).toString("base64"));
  const puts = values.map((value, i) => op.put(`/a/${i}`, value));
  for (let i = 0; i < KEYS; i += 100) await client.txn({ then: puts.slice(i, i + 100) });
  return values;
}

/** A backup that blocks after its first pages, until its stdout is read. */
class BlockedBackup implements Disposable {
  readonly #process: TestProcess;

  constructor(endpoint = "") {
    const args = [CLI, "backup", "create", "-", "--endpoints", endpoint];
    this.#process = new TestProcess([process.execPath, ...args], { stdout: "pipe" });
  }

  async begun(): Promise<void> {
    await once(this.#process.child.stdout, "readable");
  }

  /** Reads the rest of the output, so that the backup finishes. */
  async finish(): Promise<{ readonly saved: Buffer; readonly end: unknown }> {
    const saved = await buffer(this.#process.child.stdout);
    return { saved, end: await this.#process.end() };
  }

  [Symbol.dispose](): void {
    this.#process.signal("SIGKILL");
  }
}

async function compacted(cluster: LocalCluster, index: number): Promise<number> {
  return (await cluster.answer(index)).compactedRevision;
}

/**
 * Takes a backup while history is compacted and the leader is killed. `further` is the serving node's offset
 * from the leader.
 */
async function disturb(further: number): Promise<void> {
  await using cluster = await LocalCluster.start({
    flags: ["--history-revisions-kept", "100"],
    defaultTimeouts: true,
  });
  await using client = await cluster.connect();
  const values = await fill(client);
  const { revision } = await client.list("/", { limit: 1 });
  await cluster.waitForAgreement();
  const leader = await cluster.waitForLeader();
  using backup = new BlockedBackup(cluster.endpoints[(leader + further) % 3]);
  await backup.begun();

  const overwrite = (): Promise<unknown> =>
    Promise.all(values.slice(-300).map((_, i) => client.put(`/a/${KEYS - 1 - i}`, "later")));
  await overwrite();
  await eventually(async () => (await compacted(cluster, leader)) >= revision, "history to be compacted");
  await cluster.kill(leader);
  const next = await cluster.waitForLeader(leader);
  await overwrite();
  // A leader checks twice a second whether to compact.
  await sleep(1_500);
  expect(await compacted(cluster, next)).toBe(revision);
  cluster.launch(leader);
  await cluster.waitForAgreement();

  const { saved, end } = await backup.finish();
  expect(end).toMatchObject({ code: 0 });
  const [head = "", ...lines] = gunzipSync(saved).toString().trimEnd().split("\n");
  expect(JSON.parse(head)).toMatchObject({ revision });
  const keys = new Map(lines.map((line) => JSON.parse(line)).map(({ key, value }) => [key, value]));
  expect(values.filter((value, i) => keys.get(`/a/${i}`) !== value)).toEqual([]);
}

// The revision being read must stay protected across the failover, whether the old leader or a follower
// serves the backup.
it.each([
  ["the leader", 0],
  ["a follower", 1],
])(
  "a backup from %s is complete despite a compaction and a leader failure between its pages",
  async (_, further) => {
    await disturb(further);
  },
);

it("a backup fails with advice when its revision is compacted to free space", async () => {
  await using cluster = await LocalCluster.start({ nodes: 1, flags: ["--space-bytes-max", "12000000"] });
  await using client = await cluster.connect();
  await fill(client);
  const { revision } = await client.list("/", { limit: 1 });
  using backup = new BlockedBackup(cluster.endpoints[0]);
  await backup.begun();
  await eventually(async () => {
    // A rejected put triggers a compaction that frees space for the next.
    await client.put("/b", randomBytes(500_000)).catch((error) => {
      if (!(error instanceof SpaceExceeded)) throw error;
    });
    return (await compacted(cluster, 0)) > revision;
  }, "history to be compacted for want of room");
  const told = new RegExp(`revision ${revision} was compacted before the backup finished.*--space-bytes-max`);
  expect((await backup.finish()).end).toMatchObject({ code: 1, stderr: expect.stringMatching(told) });
});

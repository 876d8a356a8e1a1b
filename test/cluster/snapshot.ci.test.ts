import { expect, it } from "vitest";
import { eventually } from "../eventually.ts";
import { LocalCluster } from "./local-cluster.ts";

const LOG_ENTRIES_KEPT = 100;
const VALUE_BYTES = 128 * 1_024;
/** Enough values for more than four snapshot chunks. */
const LARGE_VALUES = 40;
/** The writes are sequential, so each is a separate log entry. */
const SMALL_WRITES = 500;

it("a node that missed truncated log entries catches up by snapshot, with full history, and stays consistent after restarts", async () => {
  await using cluster = await LocalCluster.start({
    flags: ["--log-entries-kept", String(LOG_ENTRIES_KEPT)],
    defaultTimeouts: true,
  });
  await using quorate = await cluster.connect({ requestTimeoutMs: 15_000, sessionTtlMs: 60_000 });
  const lease = await quorate.lease(60_000);
  await quorate.put("/kept", "from before", { lease });
  const { revision: firstRevision } = await quorate.put("/counter", "start");
  await cluster.waitForAgreement();

  const leader = await cluster.waitForLeader();
  const absent = (leader + 1) % cluster.size;
  const last = await cluster.answer(absent);
  await cluster.kill(absent);
  const revisions: number[] = [];
  for (let i = 0; i < SMALL_WRITES; i++) {
    revisions.push((await quorate.put("/counter", String(i))).revision);
  }
  const large = new Uint8Array(VALUE_BYTES).fill(7);
  for (let i = 0; i < LARGE_VALUES; i++) await quorate.put(`/large/${i}`, large);
  await quorate.put("/deleted", "soon");
  await quorate.delete("/deleted");
  const lastIndex = last.appliedIndex;
  expect(lastIndex).toBeGreaterThan(0);
  await eventually(async () => {
    const status = await cluster.tryStatus(leader);
    return status !== undefined && status.logFirstIndex > lastIndex + 1;
  }, "the leader to cut its log past what the absent node has");
  expect(cluster.log(absent)).not.toContain("installed a snapshot");

  cluster.launch(absent);
  await cluster.waitForAgreement();
  // The log line may reach the file shortly after the node responds.
  await eventually(() => cluster.log(absent).includes("installed a snapshot"), "a snapshot to be installed");
  const restored = await cluster.answer(absent);
  expect(restored.logFirstIndex).toBeGreaterThan(lastIndex + 1);

  const verify = async (): Promise<void> => {
    await using local = await cluster.connectTo(absent, { requestTimeoutMs: 15_000 });
    const here = { consistency: "serializable" } as const;
    expect((await local.get("/counter", here))?.text()).toBe(String(SMALL_WRITES - 1));
    expect((await local.get("/kept", here))?.lease).toBe(lease.id);
    expect(await local.get("/deleted", here)).toBeUndefined();
    for (let i = 0; i < LARGE_VALUES; i++) {
      const value = (await local.get(`/large/${i}`, here))?.value ?? new Uint8Array(0);
      expect(Buffer.compare(value, large)).toBe(0);
    }
    const delivered: number[] = [];
    await using watch = local.watch("/counter", { fromRevision: firstRevision + 1 });
    for await (const event of watch) {
      delivered.push(event.revision);
      if (delivered.length === revisions.length) break;
    }
    expect(delivered).toEqual(revisions);
  };
  await verify();

  await cluster.kill(absent);
  cluster.launch(absent);
  await cluster.waitForAgreement();
  await verify();

  await Promise.all(Array.from({ length: cluster.size }, (_, i) => cluster.kill(i)));
  for (let i = 0; i < cluster.size; i++) cluster.launch(i);
  await cluster.waitForLeader();
  await quorate.put("/counter", String(SMALL_WRITES - 1));
  revisions.push((await quorate.get("/counter"))?.modRevision ?? 0);
  await cluster.waitForAgreement();
  await verify();
  console.info(
    `snapshot: ${LARGE_VALUES * VALUE_BYTES} bytes and ${revisions.length} revisions; log of the restored node from ${restored?.logFirstIndex}`,
  );
});

import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { crc32 } from "node:zlib";
import { expect, it } from "vitest";
import { Database } from "./database.test-support.ts";
import { LocalCluster } from "./local-cluster.ts";
import { runServer } from "./server-run.ts";

interface Applied {
  readonly index: number;
  readonly term: number;
}

/** Replaces the state with an older one but keeps the applied index, as if some entries had had no effect. */
function corrupt(file: string, older: Buffer): void {
  const newer = new Database(file);
  const applied = newer
    .prepare<[], Applied>('SELECT applied_index AS "index", applied_term AS term FROM meta')
    .get();
  newer.close();
  if (applied === undefined) throw new Error("nothing was stored");
  writeFileSync(file, older);
  const forged = new Database(file);
  forged.prepare("UPDATE meta SET applied_index = ?, applied_term = ?").run(applied.index, applied.term);
  forged.prepare("UPDATE meta SET checksum = ?").run(metaChecksum(forged));
  forged.close();
}

/**
 * The checksum that the server would have written. Without it the node would refuse to start, and never
 * diverge.
 */
function metaChecksum(db: InstanceType<typeof Database>): number {
  const numbers = db
    .prepare<[], number[]>(
      "SELECT applied_index, applied_term, revision, compacted_revision, last_seq, next_lease_id, configuration_index, elapsed_ms, term_start_ms FROM meta, meta_extension",
    )
    .raw()
    .get();
  const rest = db
    .prepare<[], { configuration: Buffer; hash: string }>("SELECT configuration, hash FROM meta")
    .get();
  if (numbers === undefined || rest === undefined) throw new Error("nothing was stored");
  const bytes = Buffer.from(new Float64Array(numbers).buffer);
  return crc32(Buffer.concat([bytes, rest.configuration, Buffer.from(rest.hash)]));
}

it("a node whose state diverges stops with an error, and refuses to restart on that data", async () => {
  await using cluster = await LocalCluster.start({ defaultTimeouts: true });
  await using client = await cluster.connect({ requestTimeoutMs: 15_000 });
  for (let i = 0; i < 20; i++) await client.put(`/a/${i}`, "value");
  await cluster.waitForAgreement();
  const file = join(cluster.node(2).dataDir, "state.db");
  await cluster.shutDown(2);
  const older = readFileSync(file);
  cluster.launch(2);
  await client.put("/a/forgotten", "value");
  await cluster.waitForAgreement();
  await cluster.shutDown(2);
  corrupt(file, older);

  cluster.launch(2);
  expect(await cluster.waitForEnd(2)).toBe(1);
  expect(cluster.log(2)).toMatch(/the state of this node at index \d+ has hash [0-9a-f]{16}, a majority/);
  const end = await runServer(cluster.flags(2));
  expect(end.code).toBe(2);
  expect(end.stderr).toMatch(/n3 holds the data of .* whose state diverged from that of the majority/);

  await client.put("/a/after", "value");
  expect((await client.get("/a/after"))?.text()).toBe("value");
  await cluster.waitForAgreement();
});

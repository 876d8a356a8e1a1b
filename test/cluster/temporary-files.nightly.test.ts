import { spawnSync } from "node:child_process";
import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { op } from "#sdk";
import { eventually } from "../eventually.ts";
import { LocalCluster } from "./local-cluster.ts";

/** Linux reports this folder as writable, so SQLite chooses it, but not even root can create a file there. */
const UNUSABLE_FOLDER = "/proc/self/fd";

/** Enough maximum-length keys that deleting them overflows SQLite's 16 MB cache. */
const KEYS = 18_432;
const KEYS_AT_ONCE = 128;

let root: string;
let env: NodeJS.ProcessEnv;

beforeAll(() => {
  root = mkdtempSync(join(tmpdir(), "quorate-temporary-"));
  env = { SQLITE_TMPDIR: UNUSABLE_FOLDER, TMPDIR: join(root, "missing") };
});

afterAll(() => {
  rmSync(root, { recursive: true, force: true });
});

describe.runIf(process.platform === "linux")("without a folder for temporary files", () => {
  it("SQLite by itself fails as soon as it needs a temporary file", () => {
    const driver = join(import.meta.dirname, "../../server/src/storage/sqlite-driver.ts");
    const program = `
    const db = new (require(${JSON.stringify(driver)}).sqliteDriver())(":memory:");
    db.pragma("temp.cache_size = 1");
    db.exec("CREATE TEMP TABLE t AS WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 1000) SELECT randomblob(1000) FROM n");`;
    const { status, stderr } = spawnSync(process.execPath, ["-e", program], {
      env: { ...process.env, ...env },
      encoding: "utf8",
    });
    expect([status, stderr]).toEqual([1, expect.stringContaining("SqliteError")]);
  });

  it("a node needs no temporary files: for large deletes, compactions, snapshots, backups and restarts", async () => {
    const backups = join(root, "backups");
    await using cluster = await LocalCluster.start({
      nodes: 1,
      env,
      flags: [
        ...["--log-entries-kept", "100", "--history-revisions-kept", "100"],
        ...["--backup-dir", backups, "--backup-every-ms", "1000", "--backups-kept", "1"],
      ],
      defaultTimeouts: true,
    });
    await using client = await cluster.connect({ requestTimeoutMs: 60_000 });
    const folder = `/large/${"k".repeat(1_000)}`;
    const fill = async (): Promise<void> => {
      for (let at = 0; at < KEYS; at += KEYS_AT_ONCE) {
        const puts = Array.from({ length: KEYS_AT_ONCE }, (_, i) => op.put(`${folder}/${at + i}`, ""));
        await client.txn({ then: puts });
      }
    };
    await fill();
    expect((await client.delete("/large", { recursive: true })).deleted).toBe(KEYS);
    const { revision } = await client.put("/small", "after it");
    // The log is truncated only up to the persisted state, so the history has been compacted by then.
    await eventually(async () => {
      await client.put("/small", "again");
      const status = await cluster.answer(0);
      return status.logFirstIndex > 100 && status.compactedRevision >= revision;
    }, "the history to be compacted");

    await cluster.shutDown(0);
    cluster.launch(0);
    await cluster.kill(0);
    cluster.launch(0);
    const joining = await cluster.newNode();
    await client.addMember(cluster.node(joining).name, cluster.peerAddress(joining));
    cluster.launch(joining);
    await cluster.answer(joining);
    const isInstalled = (): boolean => cluster.log(joining).includes("installed a snapshot");
    await eventually(isInstalled, "a snapshot");
    await cluster.waitForAgreement();
    await eventually(() => readdirSync(backups).some((name) => name.endsWith(".quorate")), "a backup");
    expect((await client.get("/small"))?.text()).toBe("again");
    cluster.throwIfCrashed();
  });
});

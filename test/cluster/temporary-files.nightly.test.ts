import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { op } from "@quorate/sdk";
import { afterAll, beforeAll, expect, it } from "vitest";
import { eventually } from "../eventually.js";
import { LocalCluster } from "./local-cluster.js";

/**
 * SQLite limits paths to 512 bytes, so it cannot create temporary files in a folder with a path this long,
 * even as root.
 */
const FOLDER_PATH_BYTES = 505;
const FOLDER_NAME_BYTES_MAX = 200;

/** Enough maximum-length keys that deleting them overflows SQLite's 16 MB cache. */
const KEYS = 18_432;
const KEYS_AT_ONCE = 128;

let root: string;
let env: NodeJS.ProcessEnv;

beforeAll(() => {
  root = mkdtempSync(join(tmpdir(), "quorate-temporary-"));
  let folder = root;
  while (folder.length < FOLDER_PATH_BYTES - 1) {
    const room = FOLDER_PATH_BYTES - folder.length - 1;
    // Leave space for a slash and at least one byte of the next name.
    folder = join(folder, "d".repeat(room > FOLDER_NAME_BYTES_MAX ? FOLDER_NAME_BYTES_MAX - 2 : room));
  }
  mkdirSync(folder, { recursive: true });
  env = { SQLITE_TMPDIR: folder, TMPDIR: join(root, "missing") };
});

afterAll(() => {
  rmSync(root, { recursive: true, force: true });
});

it("SQLite by itself fails in this environment as soon as it needs a temporary file", () => {
  const driver = join(import.meta.dirname, "../../server/dist/storage/sqlite-driver.js");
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

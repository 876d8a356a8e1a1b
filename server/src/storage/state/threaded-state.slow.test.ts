import { execFileSync } from "node:child_process";
import { existsSync, renameSync, rmSync, statSync, truncateSync } from "node:fs";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { del, put, type TestMachine } from "../../state-machine/machine.test-support.ts";
import { finish } from "../../state-machine/steps.ts";
import { CorruptData, NotEnoughSpace } from "../errors.ts";
import * as freeSpace from "../free-space.ts";
import { connect } from "../sqlite.ts";
import { sqliteDriver } from "../sqlite-driver.ts";
import {
  contentIn,
  contentOf,
  largeValue,
  sql,
  temporaryDirectory,
  withLargeValues,
} from "./state.test-support.ts";
import { BASE_STATE_FORMAT, connectWriter } from "./state-tables.ts";
import { ThreadedState } from "./threaded-state.ts";

const Database = sqliteDriver();

let file: string;
let copy: string;
let store: ThreadedState;

beforeEach(() => {
  ({ stateFile: file, outgoingFile: copy } = temporaryDirectory());
  store = ThreadedState.open(file);
});

afterEach(() => store.close());

const write = ({ machine }: TestMachine): Promise<void> => finish(store.writeInSteps(machine.takeDelta()));

it("the reader sees the large values and users that the writer thread has stored", async () => {
  const t = withLargeValues(2);
  t.enableAuth("anna").by("anna", put("/a", largeValue(0)));
  await write(t);
  expect(store.changesFrom(1, 100)).toEqual(t.machine.changeLog.from(1, 100));
});

it("an opened writer completes its first write after the file is deleted", async () => {
  const t = withLargeValues(2);
  await store.openWriter();
  rmSync(file);
  await write(t);
  expect(store.changesFrom(1, 100)).toEqual(t.machine.changeLog.from(1, 100));
});

it("the writer does not create an empty file in place of a deleted one", async () => {
  rmSync(file);
  await expect(store.openWriter()).rejects.toMatchObject({ code: "SQLITE_CANTOPEN" });
  expect(existsSync(file)).toBe(false);
});

it.each(["-wal", "-shm"])("a deleted state.db%s is made again, and copies then work", async (suffix) => {
  const t = withLargeValues(2);
  await write(t);
  rmSync(file + suffix);
  await expect(store.backup(copy)).rejects.toThrow("is being made again");
  await store.maintain();
  expect(existsSync(file + suffix)).toBe(true);
  t.run(put("/after", largeValue(0)));
  await write(t);
  expect(store.changesFrom(1, 100)).toEqual(t.machine.changeLog.from(1, 100));
  await store.backup(copy);
  expect(contentIn(copy)).toEqual(contentOf(t.machine));
});

it("a write-ahead log that is moved back after the repair undoes nothing", async () => {
  const t = withLargeValues(2);
  await write(t);
  renameSync(`${file}-wal`, copy);
  await store.maintain();
  t.run(put("/after", largeValue(0)));
  await write(t);
  await store.close();
  renameSync(copy, `${file}-wal`);
  expect(contentIn(file)).toEqual(contentOf(t.machine));
});

it.each([0, 16_384])("a state file that was cut to %d bytes is lost, and is not extended", async (bytes) => {
  const t = withLargeValues(20);
  await write(t);
  await store.sync();
  t.run(put("/after", largeValue(0)));
  await write(t);
  truncateSync(file, bytes);
  await expect(store.sync()).rejects.toThrow("state.db was truncated");
  expect([store.lostFile(), statSync(file).size]).toEqual([file, bytes]);
});

it("a state file that was emptied during a checkpoint, which extends it again, is lost", async () => {
  const t = withLargeValues(20);
  await write(t);
  await store.sync();
  t.run(put("/after", largeValue(0)));
  await write(t);
  const { size } = statSync(file);
  truncateSync(file);
  truncateSync(file, size);
  await expect(store.sync()).rejects.toThrow("state.db was truncated");
  expect(store.lostFile()).toBe(file);
});

it.each(["short", "zeros"])("a write-ahead log that is %s never reaches the state file", async (result) => {
  const t = withLargeValues(20);
  await write(t);
  await store.sync();
  const durable = contentOf(t.machine);
  t.run(put("/after", largeValue(0)));
  await write(t);
  const { size } = statSync(`${file}-wal`);
  truncateSync(`${file}-wal`);
  if (result === "zeros") truncateSync(`${file}-wal`, size);
  await expect(store.sync()).rejects.toThrow("start the node again");
  execFileSync("cp", [file, copy]);
  expect(contentIn(copy)).toEqual(durable);
});

it("a copy made during writes is consistent, and has the large values", async () => {
  const t = withLargeValues(20);
  await write(t);
  const before = contentOf(t.machine);
  const copying = store.backup(copy);
  t.run(put("/meanwhile", "x"));
  await write(t);
  const meta = await copying;
  expect(contentIn(copy)).toEqual(meta?.revision === 20 ? before : contentOf(t.machine));
  expect(sql(copy, "PRAGMA user_version")).toBe(BASE_STATE_FORMAT);
  expect(sql(copy, "SELECT count(*) FROM large_value WHERE length(bytes) = 10000")).toBe(20);
});

it("a state copy omits free pages", async () => {
  const t = withLargeValues(200);
  await write(t);
  t.run(del("/k", { subtree: true }));
  t.run(put("/kept", largeValue(0)));
  t.run({ kind: "compact", revision: t.machine.revision });
  await write(t);
  await store.backup(copy);
  expect(sql(file, "PRAGMA freelist_count")).toBeGreaterThan(200);
  expect(sql(copy, "PRAGMA freelist_count")).toBe(0);
  expect(statSync(copy).size).toBeLessThan(200_000);
  expect(contentIn(copy)).toEqual(contentOf(t.machine));
});

it("a sync is incomplete while a reader holds an old version, and the write-ahead log is reused afterwards", async () => {
  const t = withLargeValues(0);
  const other = connect(file);
  try {
    for (let round = 0; round < 30; round += 1) {
      t.run(put("/a", largeValue(round)));
      await write(t);
      other.exec("BEGIN; SELECT count(*) FROM change");
      t.run(put("/b"));
      await write(t);
      expect(await store.sync()).toBe(false);
      other.exec("COMMIT");
      expect(await store.sync()).toBe(true);
    }
    expect(statSync(`${file}-wal`).size).toBeLessThan(60 * 8_192);
  } finally {
    other.close();
  }
});

it("writes nothing after its scrub has found damage", async () => {
  const t = withLargeValues(1);
  await write(t);
  sql(file, "UPDATE change SET version = 2");
  await expect(store.maintain()).rejects.toThrow(CorruptData);
  t.run(put("/later"));
  await expect(write(t)).rejects.toThrow(CorruptData);
  expect(store.meta()?.revision).toBe(1);
});

it("reports a read error as a device failure, although SQLite calls it corruption", async () => {
  await write(withLargeValues(1));
  vi.spyOn(Database.prototype, "prepare").mockImplementationOnce(() => {
    throw new Database.SqliteError("database disk image is malformed", "SQLITE_CORRUPT");
  });
  expect(() => store.load()).toThrow(expect.objectContaining({ code: "EIO" }));
});

it("rejects a copy that would contain a damaged value", async () => {
  await write(withLargeValues(1));
  sql(file, "UPDATE large_value SET bytes = zeroblob(length(bytes))");
  await expect(store.backup(copy)).rejects.toThrow(CorruptData);
});

it("aborts a copy when the disk reaches its reserve after the copy has begun", async () => {
  await write(withLargeValues(1));
  // Disables only the check on this thread, which precedes the copy.
  vi.spyOn(freeSpace, "checkFreeSpace").mockReturnValue();
  await expect(store.backup(copy, 2 ** 60)).rejects.toThrow(NotEnoughSpace);
  expect(await store.sync()).toBe(true);
});

it("closing the state does not block while the writer thread is waiting", async () => {
  const other = connect(file).exec("BEGIN IMMEDIATE");
  const written = write(withLargeValues(1));
  const closed = store.close();
  other.exec("COMMIT").close();
  await Promise.all([written, closed]);
  expect(sql(file, "SELECT revision FROM meta")).toBe(1);
});

it("the state writer's checkpoints sync to disk", () => {
  const db = connectWriter(file);
  expect(db.pragma("synchronous", { simple: true })).toBeGreaterThan(0);
  db.close();
});

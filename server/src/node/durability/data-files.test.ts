import {
  chmodSync,
  cpSync,
  linkSync,
  mkdtempSync,
  readdirSync,
  renameSync,
  rmSync,
  symlinkSync,
  truncateSync,
  utimesSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { LogStore } from "../../storage/log/log-store.ts";
import { nodeBounds } from "../bounds.ts";
import { DataFiles } from "./data-files.ts";

let root: string;
let folder: string;
let log: LogStore;
let files: DataFiles;
let nowMs = 0;
let flusher: { durableIndex: number };
let status: { lastIndex: number; commitIndex: number };

const entry = (index: number, kind = "commands") => ({ index, term: 1, kind, data: new Uint8Array(5_000) });

beforeEach(async () => {
  root = mkdtempSync(join(tmpdir(), "quorate-files-"));
  folder = join(root, "log");
  log = new LogStore(folder, { segmentBytes: 16_384 });
  for (let index = 1; index <= 7; index++) log.write(undefined, [entry(index)]);
  await log.idle;
  const logger = { error: vi.fn(), info: vi.fn() };
  flusher = { durableIndex: 0 };
  status = { lastIndex: 7, commitIndex: 7 };
  const state = { lostFile: () => undefined, flusher };
  files = new DataFiles({ isVolatile: false, log, state, raft: { status: () => status }, logger });
});

afterEach(async () => {
  log.close();
  await log.idle;
  rmSync(root, { recursive: true });
});

function isLostAfter(checks: number): boolean {
  for (let check = 0; check < checks; check++) {
    nowMs += nodeBounds.dataFilesIntervalMs;
    files.tick(nowMs);
  }
  return files.isLost;
}

const moveAway = () => renameSync(folder, join(root, "moved"));
const moveBack = () => renameSync(join(root, "moved"), folder);

it.each([
  ["was deleted", () => rmSync(folder, { recursive: true })],
  ["lacks an older segment", () => rmSync(join(folder, readdirSync(folder).sort()[0]))],
  ["has a truncated current segment", () => truncateSync(join(folder, "000000000003.log"), 8_192)],
  [
    "was replaced with a copy",
    () => {
      moveAway();
      cpSync(join(root, "moved"), folder, { recursive: true });
    },
  ],
])("notices a log that %s", (_what, lose) => {
  expect(isLostAfter(2)).toBe(false);
  lose();
  expect(isLostAfter(2)).toBe(true);
});

it("an older segment stops writes only while its entries are committed and not in the state", () => {
  rmSync(join(folder, "000000000001.log"));
  status.commitIndex = 2;
  expect(isLostAfter(2)).toBe(false);
  status.commitIndex = 3;
  flusher.durableIndex = 2;
  expect(isLostAfter(2)).toBe(true);
  flusher.durableIndex = 3;
  expect(isLostAfter(1)).toBe(false);
});

it.each(["written", "opened"])("a log that was %s and then deleted stays readable", async (how) => {
  if (how === "opened") {
    log.close();
    await log.idle;
    log = new LogStore(folder, { segmentBytes: 16_384 });
  }
  rmSync(folder, { recursive: true });
  expect(log.entries(1, 7, Infinity)).toHaveLength(7);
  expect(() => log.write(undefined, [entry(8), entry(9), entry(10), entry(11)])).toThrow("ENOENT");
  expect(log.entries(1, 7, Infinity)).toHaveLength(7);
  expect(() => log.write(undefined, [entry(8)])).toThrow("failed earlier");
});

it("a backup by hard links, and new modes or times, lose no file", () => {
  for (const name of readdirSync(folder)) {
    linkSync(join(folder, name), join(root, name));
    chmodSync(join(folder, name), 0o640);
    utimesSync(join(folder, name), 0, 0);
  }
  expect(log.loss()).toBeUndefined();
});

it("compaction and a snapshot lose no file", () => {
  log.cutTo(6);
  expect(isLostAfter(2)).toBe(false);
  log.reset({ index: 100, term: 1 });
  expect(isLostAfter(2)).toBe(false);
});

it("a file that is missing for one check is not lost, and one that returns is no longer lost", () => {
  for (const checks of [1, 1, 2]) {
    moveAway();
    expect(isLostAfter(checks)).toBe(checks === 2);
    moveBack();
    expect(isLostAfter(1)).toBe(false);
  }
});

it("another error of the file system is not a loss", () => {
  moveAway();
  symlinkSync(folder, folder);
  expect(() => log.loss()).toThrow("ELOOP");
  expect(isLostAfter(5)).toBe(false);
});

it("a failed write is fatal only while the files exist", () => {
  const error = new Error("the write failed");
  expect(files.explains(error)).toBe(false);
  moveAway();
  expect([files.explains(error), files.isLost]).toEqual([true, true]);
  moveBack();
  expect(() => isLostAfter(1)).toThrow(error);
});

const append = (commitIndex: number, ...entries) => ({ kind: "appendEntries", commitIndex, entries });

it.each([
  ["commit without it", () => files.admitted(append(8, entry(8)))],
  ["send it a snapshot", () => files.admitsSnapshot()],
])("a node without files takes only empty entries, and nothing once the others %s", (_what, receive) => {
  moveAway();
  isLostAfter(2);
  expect(files.admitted(append(7, entry(8)))).toBeUndefined();
  expect(files.admitted(append(7, entry(8, "noop"), entry(9))).entries).toHaveLength(1);
  expect(files.admitted({ kind: "heartbeat" })).toBeDefined();
  expect(receive()).toBeFalsy();
  expect(files.admitted({ kind: "heartbeat" })).toBeUndefined();
});

import { readdirSync, rmSync, statSync, truncateSync } from "node:fs";
import { join } from "node:path";
import { expect, it, onTestFinished, vi } from "vitest";
import * as freeSpace from "../../storage/free-space.ts";
import { entry, TemporaryFolder } from "../../storage/log/log.test-support.ts";
import { alignLog } from "../state/log-alignment.ts";
import { FileRepairs } from "./file-repairs.ts";

const MIB = 1_048_576;
const entries = Array.from({ length: 12 }, (_, at) => entry(at + 1));

/** A node's log of twelve entries. With small segments, each has four of them. */
async function nodeIn(folder: TemporaryFolder, durableIndex, appliedIndex, segmentBytes?) {
  const log = folder.open("log", segmentBytes);
  for (const each of entries) log.write(undefined, [each]);
  await log.idle;
  const logger = { info: vi.fn(), warn: vi.fn(), error: vi.fn() };
  const repairs = new FileRepairs({
    isVolatile: false,
    log,
    logQueue: { leaveLostSegment: () => log.commit({ entries: [], leavesLostSegment: true }, () => {}) },
    state: {
      lostFile: () => undefined,
      flusher: { durableIndex },
      machine: { appliedIndex, isApplied: true },
    },
    restorable: [],
    logger,
  });
  return { log, repairs, logger };
}

function segmentsIn({ path }: TemporaryFolder): string[] {
  return readdirSync(join(path, "log")).map((name) => join(path, "log", name));
}

function expectStart(folder: TemporaryFolder, appliedIndex: number): void {
  const log = folder.open();
  alignLog(log, { appliedIndex, appliedTerm: 1 });
  const kept = log.entries(appliedIndex + 1, 12, Infinity);
  expect(kept.map((each) => ({ ...each, data: new Uint8Array(each.data) }))).toEqual(
    entries.slice(appliedIndex),
  );
}

/** Gives the disk that much space for the segments that are made from now on. */
function limitDisk(folder: TemporaryFolder, bytes: number): void {
  const free = () => segmentsIn(folder).reduce((left, file) => left - statSync(file).size, bytes);
  const space = vi.spyOn(freeSpace, "freeBytesOf").mockImplementation(free);
  onTestFinished(() => space.mockRestore());
}

it.each([
  ["all segments", [0, 1, 2, 3], 2],
  ["all segments", [0, 1, 2, 3], 11],
  ["all segments", [0, 1, 2, 3], 12],
  ["the current segment", [2], 6],
  ["an older segment", [1], 6],
])("a node that stops without %s (%j) starts again with a state at %d", async (_what, lost, durable) => {
  await using folder = new TemporaryFolder();
  const { log, repairs, logger } = await nodeIn(folder, durable, 12);
  const files = segmentsIn(folder);
  for (const at of lost) rmSync(files[at]);
  expect(repairs.finish()).toBeUndefined();
  log.close();
  expectStart(folder, durable);
  expect(logger.info).toHaveBeenCalledWith(expect.anything(), "the log is complete again");
});

it("a node that stops after it has left a deleted segment, but before the cut, starts again", async () => {
  await using folder = new TemporaryFolder();
  const { log, repairs } = await nodeIn(folder, 10, 11);
  for (const file of segmentsIn(folder)) rmSync(file);
  repairs.tick(0);
  await log.committing;
  expect(repairs.finish()).toBeUndefined();
  log.close();
  expectStart(folder, 11);
});

it("a node starts again if it has applied the entries that a truncation destroyed", async () => {
  await using folder = new TemporaryFolder();
  const { log, repairs } = await nodeIn(folder, 6, 10);
  truncateSync(segmentsIn(folder)[1], 1_536);
  expect(repairs.finish()).toBeUndefined();
  log.close();
  expectStart(folder, 10);
});

it.each([
  ["the state lacks entry 12", (folder) => truncateSync(segmentsIn(folder)[0])],
  ["no folder", (folder) => rmSync(join(folder.path, "log"), { recursive: true })],
])("a node that cannot start again says so when it stops: %s", async (why, lose) => {
  await using folder = new TemporaryFolder();
  const { repairs, logger } = await nodeIn(folder, 10, 11, MIB);
  lose(folder);
  expect(repairs.finish()?.message).toMatch(new RegExp(`will not start again .*${why}`));
  expect(logger.info).not.toHaveBeenCalled();
});

it("the log is repaired with less free space than one segment", async () => {
  await using folder = new TemporaryFolder();
  const { log, repairs } = await nodeIn(folder, 12, 12, 16 * MIB);
  for (const file of segmentsIn(folder)) rmSync(file);
  limitDisk(folder, 3 * MIB);
  repairs.tick(0);
  await log.committing;
  log.cutTo(repairs.lostIndex);
  expect(log.loss()).toBeUndefined();
});

it("a node that stops with less free space than one segment starts again", async () => {
  await using folder = new TemporaryFolder();
  const { log, repairs } = await nodeIn(folder, 10, 11, 16 * MIB);
  for (const file of segmentsIn(folder)) rmSync(file);
  limitDisk(folder, 3 * MIB);
  expect(repairs.finish()).toBeUndefined();
  log.close();
  expectStart(folder, 11);
});

it("without any free space, older deleted segments are closed first", async () => {
  await using folder = new TemporaryFolder();
  const { log, repairs } = await nodeIn(folder, 12, 12);
  for (const file of segmentsIn(folder)) rmSync(file);
  limitDisk(folder, 0);
  repairs.tick(0);
  await log.committing;
  expect(repairs.lostIndex).toBe(12);
});

it("the segments stay small until the deleted one is closed, however much is written", async () => {
  await using folder = new TemporaryFolder();
  const { log, repairs } = await nodeIn(folder, 10, 11, 16 * MIB);
  const write = (index) => log.write(undefined, [{ ...entry(index), data: Buffer.alloc(0.4 * MIB, 1) }]);
  const largest = () => Math.max(...segmentsIn(folder).map((file) => statSync(file).size));
  for (const file of segmentsIn(folder)) rmSync(file);
  repairs.tick(0);
  await log.committing;
  for (const index of [13, 14, 15, 16, 17]) write(index);
  await log.idle;
  expect(largest()).toBe(MIB);

  expect(repairs.finish()).toBeUndefined();
  expect(largest()).toBeLessThan(3 * MIB);
  write(18);
  expect(largest()).toBe(16 * MIB);
});

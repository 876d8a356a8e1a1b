import { fdatasync, fdatasyncSync, fsyncSync, writeSync } from "node:fs";
import { join } from "node:path";
import { expect, it, vi } from "vitest";
import { entry, readFiles, SMALL_SEGMENT_BYTES, TemporaryFolder } from "./log.test-support.ts";
import type { LogStore } from "./log-store.ts";
import type { LogChange } from "./segment-writer.ts";

vi.mock("node:fs", { spy: true });

const commit = (log: LogStore, change: LogChange): Promise<unknown> =>
  new Promise((done) => log.commit(change, done));
const termsOf = (log: LogStore): number[] =>
  log.entries(log.start().index + 1, log.lastIndex(), Number.POSITIVE_INFINITY).map(({ term }) => term);

it("until a commit is durable, reads see the old log and other changes are rejected", async () => {
  await using folder = new TemporaryFolder();
  const log = folder.open();
  log.write({ term: 1, vote: 0 }, [entry(1), entry(2), entry(3)]);
  const hardState = { term: 2, vote: 3 };
  const committed = commit(log, { hardState, entries: [entry(2, 2)], cut: { index: 1, term: 1 } });
  expect([log.hardState().term, termsOf(log)]).toEqual([1, [1, 1, 1]]);
  expect(() => log.commit({ entries: [entry(4)] }, () => undefined)).toThrow("in progress");
  expect(() => log.reset({ index: 9, term: 2 })).toThrow("in progress");
  await log.committing;
  expect([log.hardState(), termsOf(log), log.committing]).toEqual([hardState, [2], undefined]);
  expect(await committed).toBeNull();
  log.close();
  const again = folder.open();
  expect([again.hardState(), termsOf(again)]).toEqual([hardState, [2]]);
});

it("creates and removes log segments without syncing on the main thread", async () => {
  await using folder = new TemporaryFolder();
  const log = folder.open();
  expect(fdatasyncSync).toHaveBeenCalled();
  vi.clearAllMocks();
  for (let index = 1; index <= 12; index += 1) {
    const bytes = index === 6 ? 2 * SMALL_SEGMENT_BYTES : 600;
    expect(await commit(log, { entries: [entry(index, index, bytes)] })).toBeNull();
  }
  await commit(log, { entries: [], cut: { index: 5, term: 5 } });
  expect(fdatasyncSync).not.toHaveBeenCalled();
  expect(fsyncSync).not.toHaveBeenCalled();
  expect(readFiles(join(folder.path, "log")).has(1)).toBe(false);
  log.close();
  await log.idle;
  expect(termsOf(folder.open())).toEqual([6, 7, 8, 9, 10, 11, 12]);
});

it.each(["write", "sync"])("the log reports a failed %s, and rejects further use", async (call) => {
  await using folder = new TemporaryFolder();
  const log = folder.open();
  const full = new Error("ENOSPC: no space left on device");
  if (call === "sync") vi.mocked(fdatasync).mockImplementationOnce((_, done) => setImmediate(done, full));
  else
    vi.mocked(writeSync).mockImplementationOnce(() => {
      throw full;
    });
  expect(await commit(log, { entries: [entry(1)] })).toBe(full);
  expect([log.lastIndex(), log.committing]).toEqual([0, undefined]);
  await expect(commit(log, { entries: [entry(1)] })).rejects.toThrow("failed earlier");
});

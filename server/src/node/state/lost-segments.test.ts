import { cpSync, mkdirSync, readdirSync, renameSync, rmSync, truncateSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import * as freeSpace from "../../storage/free-space.ts";
import { contentOf, entry, readFiles, TemporaryFolder } from "../../storage/log/log.test-support.ts";
import type { LogStore } from "../../storage/log/log-store.ts";
import { alignLog } from "./log-alignment.ts";

const segment = ({ path }: TemporaryFolder, number: number) => join(path, `log/00000000000${number}.log`);
const stateAt = (appliedIndex: number) => ({ appliedIndex, appliedTerm: 1 });

/** Segments 1 and 2 hold four entries each, and 3 holds entries 9 to 12 and is full. Segment 4 is empty. */
async function logIn(folder: TemporaryFolder): Promise<LogStore> {
  const log = folder.open();
  for (let index = 1; index <= 12; index++) log.write(undefined, [entry(index)]);
  await log.idle;
  expect(readdirSync(join(folder.path, "log"))).toHaveLength(4);
  return log;
}

/** Opens the files as a kill would leave them. */
function afterKill(folder: TemporaryFolder): LogStore {
  cpSync(join(folder.path, "log"), join(folder.path, "killed"), { recursive: true });
  return folder.open("killed");
}

/** The entries in files that must be complete without the state, which versions up to 0.6.0 require. */
function completeEntries(folder: TemporaryFolder, name = "log"): number {
  const { entries, scanned } = contentOf(readFiles(join(folder.path, name)));
  expect(scanned.image.missingUpTo).toBeUndefined();
  return entries.length;
}

async function leaveLostSegment(log: LogStore): Promise<void> {
  expect(await new Promise((done) => log.commit({ entries: [], leavesLostSegment: true }, done))).toBeNull();
}

describe.each([
  ["deleted", (file: string) => rmSync(file)],
  ["emptied", (file: string) => truncateSync(file)],
  ["halved", (file: string) => truncateSync(file, 1_536)],
])("a segment that was %s", (_how, lose) => {
  it("is made again if it is the next one", async () => {
    await using folder = new TemporaryFolder();
    const log = await logIn(folder);
    lose(segment(folder, 4));
    expect(log.loss()).toBeUndefined();
    log.write(undefined, [entry(13)]);
    expect(completeEntries(folder)).toBe(13);
  });

  it.each([
    [1, 4, 4],
    [2, 8, 8],
    [2, 11, 9],
  ])("as number %d, is not needed for a start with a state at %d", async (number, applied, start) => {
    await using folder = new TemporaryFolder();
    await logIn(folder);
    lose(segment(folder, number));
    const log = afterKill(folder);
    alignLog(log, stateAt(applied));
    expect(log.start()).toEqual({ index: start, term: 1 });
    expect(log.entries(start + 1, 12, Infinity)).toHaveLength(12 - start);
    expect(completeEntries(folder, "killed")).toBe(12 - start);
  });

  it("prevents a start if the state lacks its entries, until it is back", async () => {
    await using folder = new TemporaryFolder();
    (await logIn(folder)).close();
    cpSync(segment(folder, 2), join(folder.path, "kept"));
    lose(segment(folder, 2));
    const log = folder.open();
    expect(() => alignLog(log, stateAt(7))).toThrow("a segment is missing or truncated");
    log.close();
    renameSync(join(folder.path, "kept"), segment(folder, 2));
    expect(completeEntries(folder)).toBe(12);
  });

  it("prevents a start if it is the current one", async () => {
    await using folder = new TemporaryFolder();
    await logIn(folder);
    lose(segment(folder, 3));
    expect(() => afterKill(folder)).toThrow(/00000000000[34]\.log/);
  });

  it("is left behind if it is the current one, and dropped by a cut", async () => {
    await using folder = new TemporaryFolder();
    const log = await logIn(folder);
    log.write({ term: 2, vote: 3 }, [entry(13)]);
    const file = segment(folder, 4);
    lose(file);
    log.write(undefined, [entry(14)]);
    expect(log.loss()).toEqual({ file, lastIndex: undefined });
    await leaveLostSegment(log);
    log.write(undefined, [entry(15)]);
    expect(log.loss()).toEqual({ file, lastIndex: 14 });
    const restarted = afterKill(folder);
    alignLog(restarted, stateAt(14));
    expect([restarted.hardState(), restarted.lastIndex()]).toEqual([{ term: 2, vote: 3 }, 15]);
    log.cutTo(14);
    expect(log.loss()).toBeUndefined();
    expect(completeEntries(folder)).toBe(1);
  });

  it("is still noticed after the log has continued in the next one", async () => {
    await using folder = new TemporaryFolder();
    const log = await logIn(folder);
    lose(segment(folder, 3));
    log.write(undefined, [entry(13)]);
    expect(log.loss()).toEqual({ file: segment(folder, 3), lastIndex: 12 });
  });
});

it.each([
  ["moved", (from: string, to: string) => renameSync(from, to)],
  ["copied", (from: string, to: string) => cpSync(from, to, { recursive: true })],
])("segments that were %s away, and are put back after the repair, replace nothing", async (_how, take) => {
  await using folder = new TemporaryFolder();
  const log = await logIn(folder);
  const [live, away] = [join(folder.path, "log"), join(folder.path, "away")];
  take(live, away);
  rmSync(live, { recursive: true, force: true });
  mkdirSync(live);
  await leaveLostSegment(log);
  log.cutTo(12);
  log.write({ term: 2, vote: 3 }, [entry(13)]);
  cpSync(away, live, { recursive: true });
  const restarted = afterKill(folder);
  alignLog(restarted, stateAt(12));
  expect([restarted.hardState(), restarted.lastIndex()]).toEqual([{ term: 2, vote: 3 }, 13]);
  expect(completeEntries(folder, "killed")).toBe(1);
});

it("does not guess whether the entries after a lost segment follow a snapshot", async () => {
  await using folder = new TemporaryFolder();
  (await logIn(folder)).announceInstall({ index: 8, term: 2 });
  rmSync(segment(folder, 2));
  expect(() => alignLog(afterKill(folder), { appliedIndex: 8, appliedTerm: 2 })).toThrow("is missing");
});

it("entries of a truncated segment are reported as lost, and those of a deleted one are read", async () => {
  await using folder = new TemporaryFolder();
  const log = await logIn(folder);
  truncateSync(segment(folder, 1));
  rmSync(segment(folder, 2));
  expect(log.survivingEntries(4, 12, Infinity)).toBeUndefined();
  expect(log.survivingEntries(5, 12, Infinity)).toHaveLength(8);
});

it("a log without its folder, or without space, stays usable until it can leave its segment", async () => {
  await using folder = new TemporaryFolder();
  const log = await logIn(folder);
  rmSync(join(folder.path, "log"), { recursive: true });
  await leaveLostSegment(log);
  mkdirSync(join(folder.path, "log"));
  const space = vi.spyOn(freeSpace, "freeBytesOf").mockReturnValueOnce(4_096);
  onTestFinished(() => space.mockRestore());
  await leaveLostSegment(log);
  expect(readdirSync(join(folder.path, "log"))).toEqual([]);
  await leaveLostSegment(log);
  expect(log.loss()?.lastIndex).toBe(12);
});

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { bounds } from "../../bounds.js";
import type { Command } from "../../state-machine/index.js";
import { put } from "../../state-machine/machine.test-support.js";
import { type DataDirectory, openDataDirectory } from "../../storage/data-directory.js";
import { diskStorage } from "../../storage/disk-storage.js";
import { StateKeeper } from "./state-keeper.js";

let dir: string;
let directory: DataDirectory;
let state: StateKeeper;

beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), "quorate-state-"));
  directory = openDataDirectory(dir);
  state = new StateKeeper({ directory, storage: diskStorage, onDamage: () => undefined });
});

afterEach(() => {
  vi.restoreAllMocks();
  state.close();
  rmSync(dir, { recursive: true, force: true });
});

it("gives other work its turns while it checks a large state", async () => {
  const changes = 3 * bounds.snapshotVerifiedChangesMax + 1;
  const commands = Array.from({ length: changes }, (_, at) => ({
    sessionId: 0,
    sequence: 0,
    lowestPending: 0,
    fence: undefined,
    body: put(`key-${at}`, "v"),
  }));
  state.machine.apply(1, 1, commands);
  await state.copyTo(directory.incomingFile);
  let turns = 0;
  let checking = true;
  const work = (): void => {
    turns += 1;
    if (checking) setImmediate(work);
  };
  setImmediate(work);
  const verified = await state.verify(directory.incomingFile);
  checking = false;
  expect(turns).toBeGreaterThanOrEqual(3);
  expect(verified.machine?.hash).toBe(state.machine.hash);
});

it("counts as durable what a sync that began later has made so, and nothing before", async () => {
  const body = put("key", "v");
  const command = { sessionId: 0, sequence: 0, lowestPending: 0, fence: undefined, body };
  state.machine.apply(1, 1, [command]);
  state.flush();
  expect(state.durableIndex).toBe(0);
  const syncing = state.sync();
  state.machine.apply(2, 1, [command]);
  state.flush();
  await syncing;
  expect(state.durableIndex).toBeLessThan(2);
  await state.sync();
  expect(state.durableIndex).toBe(2);
});

it("lets the copy rest during a sync once its log is long, but never while too many changes wait", async () => {
  const write = (index: number): void => {
    const commands = largeEntry().map((command) => ({ ...command, body: put(`${index}`, "v".repeat(100)) }));
    state.machine.apply(index, 1, commands);
  };
  write(1);
  await state.copyTo(directory.incomingFile);
  await state.sync();
  write(2);
  await state.copyTo(directory.incomingFile);
  expect(state.rests).toBe(false);
  vi.spyOn(bounds, "stateLogPagesLong", "get").mockReturnValue(0);
  const syncing = state.sync();
  write(3);
  expect([state.rests, state.flushDue]).toEqual([true, false]);
  vi.spyOn(bounds, "restingChangesMax", "get").mockReturnValue(1);
  expect(state.rests).toBe(false);
  await syncing;
  expect(state.rests).toBe(false);
});

it("is behind once too much has changed during a write, leases included, until the write has ended", async () => {
  const grant = { kind: "grant", ttlMs: 60_000, lease: 0, session: false } as const;
  const leases = largeEntry().map((command) => ({ ...command, body: grant }));
  vi.spyOn(bounds, "unwrittenChangesMax", "get").mockReturnValue(leases.length);
  state.machine.apply(1, 1, leases);
  expect([state.isBehind, state.flushDue]).toEqual([false, true]);
  state.flush();
  expect([state.isBehind, state.flushDue]).toEqual([false, false]);
  state.machine.apply(2, 1, leases);
  expect(state.isBehind).toBe(true);
  await state.copyTo(directory.incomingFile);
  expect([state.isBehind, state.flushDue]).toEqual([false, false]);
});

it("fails with the next flush when a sync has failed", async () => {
  const body = put("key", "v");
  state.machine.apply(1, 1, [{ sessionId: 0, sequence: 0, lowestPending: 0, fence: undefined, body }]);
  state.flush();
  rmSync(directory.stateFile);
  await state.sync();
  expect(() => state.flush()).toThrow(/unable to open/);
});

it("refuses a file that holds no state", async () => {
  await expect(state.verify(directory.incomingFile)).rejects.toThrow("holds no state");
});

/** An entry that takes several steps, both to be applied and to be written. */
function largeEntry(): Command[] {
  return Array.from({ length: 3 * bounds.stateStepRowsMax }, (_, at) => ({
    sessionId: 0,
    sequence: 0,
    lowestPending: 0,
    fence: undefined,
    body: put(`key-${at}`, "v"),
  }));
}

it("copies only what is written whole, while a large write is under way", async () => {
  state.machine.apply(1, 1, largeEntry());
  state.flush();
  const { hash } = state.machine;
  expect(state.change(1)?.key).toBe("key-0");
  await state.copyTo(directory.incomingFile);
  expect((await state.verify(directory.incomingFile)).machine).toMatchObject({ appliedIndex: 1, hash });
});

it("is copied though entries come so fast that each write takes several steps", async () => {
  let index = 1;
  state.machine.apply(index, 1, largeEntry());
  let isCopied = false;
  const copying = state.copyTo(directory.incomingFile).then(() => {
    isCopied = true;
  });
  while (!isCopied && index < 40) {
    await new Promise((resolve) => setImmediate(resolve));
    state.machine.apply(++index, 1, largeEntry());
  }
  expect(isCopied).toBe(true);
  await copying;
  expect((await state.verify(directory.incomingFile)).meta.appliedIndex).toBeGreaterThanOrEqual(1);
});

it("has everything after a stop in the middle of a large write", () => {
  state.machine.apply(1, 1, largeEntry());
  state.flush();
  state.machine.apply(2, 1, largeEntry().slice(0, 1));
  const { hash } = state.machine;
  state.close();
  state = new StateKeeper({ directory, storage: diskStorage, onDamage: () => undefined });
  expect([state.machine.appliedIndex, state.machine.hash]).toEqual([2, hash]);
});

it("leaves an entry that is applied in part to the log when the node stops", () => {
  state.machine.apply(1, 1, largeEntry().slice(0, 1));
  state.flush();
  const { hash } = state.machine;
  state.machine.beginStep(100);
  state.machine.begin(2, 1, largeEntry()).step();
  state.close();
  state = new StateKeeper({ directory, storage: diskStorage, onDamage: () => undefined });
  expect([state.machine.appliedIndex, state.machine.hash]).toEqual([1, hash]);
});

it("drops its state before it builds a received one that does not fit beside it", async () => {
  const command = { sessionId: 0, sequence: 0, lowestPending: 0, fence: undefined, body: put("key", "v") };
  state.machine.apply(1, 1, [command]);
  state.machine.apply(2, 1, [command]);
  const own = openDataDirectory(join(dir, "member"));
  const keysAtCollections: number[] = [];
  const heap = { freeBytes: 0, collect: () => void keysAtCollections.push(member.machine.keyCount) };
  const member: StateKeeper = new StateKeeper({
    directory: own,
    storage: diskStorage,
    heap,
    onDamage: () => undefined,
  });
  try {
    member.machine.apply(1, 1, [command]);
    await state.copyTo(own.incomingFile);
    const received = await member.verify(own.incomingFile);
    expect(received).toMatchObject({ machine: undefined, meta: { appliedIndex: 2 } });
    member.install(own.incomingFile, received);
    expect(keysAtCollections).toEqual([0]);
    expect(member.machine.hash).toBe(state.machine.hash);
  } finally {
    member.close();
  }
});

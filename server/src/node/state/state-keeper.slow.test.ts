import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import type { Command } from "../../state-machine/index.ts";
import { put } from "../../state-machine/machine.test-support.ts";
import { storageBounds } from "../../storage/bounds.ts";
import { type DataDirectory, openDataDirectory } from "../../storage/data-directory.ts";
import { diskStorage } from "../../storage/disk-storage.ts";
import { connect } from "../../storage/sqlite.ts";
import { sql } from "../../storage/state/state.test-support.ts";
import { nodeBounds } from "../bounds.ts";
import { sessionless } from "../requests/proposals.ts";
import { beginFlush } from "./flush.test-support.ts";
import { StateKeeper } from "./state-keeper.ts";

let dir: string;
let directory: DataDirectory;
let state: StateKeeper;
let damage: unknown[];

beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), "quorate-state-"));
  directory = openDataDirectory(dir);
  damage = [];
  state = new StateKeeper({ directory, storage: diskStorage, onDamage: (error) => damage.push(error) });
});

afterEach(async () => {
  vi.restoreAllMocks();
  await state.close();
  rmSync(dir, { recursive: true, force: true });
});

it("yields to the event loop while verifying a large state", async () => {
  const changes = 3 * nodeBounds.snapshotVerifiedChangesMax + 1;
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

it("reports a failed state write, and does not advance the durable index", async () => {
  const db = connect(directory.stateFile);
  db.exec("CREATE TRIGGER failing BEFORE INSERT ON meta BEGIN SELECT RAISE(FAIL, 'disk is full'); END");
  db.close();
  state.machine.apply(1, 1, [sessionless(put("key", "v"))]);
  beginFlush(state);
  await expect(state.copyTo(directory.outgoingFile)).rejects.toThrow("no longer written");
  expect(damage).toMatchObject([{ message: "disk is full" }]);
  expect(state.flusher.durableIndex).toBe(0);
});

it("rejects a snapshot file that contains no state", async () => {
  await expect(state.verify(directory.incomingFile)).rejects.toThrow("holds no state");
});

/** Builds an entry that takes several steps to apply and several to write. */
function largeEntry(): Command[] {
  return Array.from({ length: 3 * storageBounds.stateStepRowsMax }, (_, at) => ({
    sessionId: 0,
    sequence: 0,
    lowestPending: 0,
    fence: undefined,
    body: put(`key-${at}`, "v"),
  }));
}

it("a state copy made during a large write contains only complete writes", async () => {
  state.machine.apply(1, 1, largeEntry());
  beginFlush(state);
  const { hash } = state.machine;
  await state.copyTo(directory.incomingFile);
  expect((await state.verify(directory.incomingFile)).machine).toMatchObject({ appliedIndex: 1, hash });
});

it("a state copy completes under continuous multi-step writes", async () => {
  vi.spyOn(storageBounds, "stateStepRowsMax", "get").mockReturnValue(8);
  vi.spyOn(nodeBounds, "flushChangesMax", "get").mockReturnValue(8);
  vi.spyOn(nodeBounds, "unwrittenChangesMax", "get").mockReturnValue(64);
  let index = 1;
  state.machine.apply(index, 1, largeEntry());
  let isCopied = false;
  const copying = state.copyTo(directory.incomingFile).then(() => {
    isCopied = true;
  });
  while (!isCopied) {
    await sleep(1);
    if (!state.flusher.isBehind) state.machine.apply(++index, 1, largeEntry());
    state.flusher.flushIfDue();
  }
  await copying;
  expect((await state.verify(directory.incomingFile)).meta.appliedIndex).toBeGreaterThanOrEqual(1);
});

it("loses no state when stopped during a large write", async () => {
  state.machine.apply(1, 1, largeEntry());
  beginFlush(state);
  state.machine.apply(2, 1, largeEntry().slice(0, 1));
  const { hash } = state.machine;
  await state.close();
  state = new StateKeeper({ directory, storage: diskStorage, onDamage: () => undefined });
  expect([state.machine.appliedIndex, state.machine.hash]).toEqual([2, hash]);
});

it("does not flush a partly applied entry when the node stops", async () => {
  state.machine.apply(1, 1, largeEntry().slice(0, 1));
  beginFlush(state);
  const { hash } = state.machine;
  state.machine.beginStep(100);
  state.machine.begin(2, 1, largeEntry()).step();
  await state.close();
  state = new StateKeeper({ directory, storage: diskStorage, onDamage: () => undefined });
  expect([state.machine.appliedIndex, state.machine.hash]).toEqual([1, hash]);
});

it("drops the current state before loading a snapshot if both do not fit in memory", async () => {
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
    (await member.prepareInstall(own.incomingFile, received))();
    expect(keysAtCollections).toEqual([0]);
    expect(member.machine.hash).toBe(state.machine.hash);
  } finally {
    await member.close();
  }
});

it("rebuilds an old state file even if a crash left a partial copy behind", async () => {
  const { stateFile, outgoingFile } = directory;
  state.machine.apply(1, 1, [sessionless(put("key", "v"))]);
  const { hash } = state.machine;
  await state.close();
  connect(stateFile).exec("PRAGMA auto_vacuum = NONE; VACUUM").close();
  writeFileSync(outgoingFile, readFileSync(stateFile).subarray(0, 20_000));
  state = new StateKeeper({ directory, storage: diskStorage, onDamage: () => undefined });
  expect([state.machine.hash, sql(stateFile, "PRAGMA auto_vacuum")]).toEqual([hash, 2]);
});

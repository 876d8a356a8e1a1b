import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
import { del, put, TestMachine, txn } from "../../state-machine/machine.test-support.js";
import { StateMachine } from "../../state-machine/state-machine.js";
import { finish } from "../../state-machine/steps.js";
import { MemoryState } from "./memory-state.js";
import { StateFile } from "./state-file.js";

let directory: string;
let onDisk: StateFile;
let inMemory: MemoryState;

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "quorate-memory-state-"));
  onDisk = StateFile.open(join(directory, "state.db"));
  inMemory = new MemoryState();
});

afterEach(() => {
  onDisk.close();
  rmSync(directory, { recursive: true, force: true });
});

it("tells what the store on disk tells, after each delta", () => {
  const t = new TestMachine();
  const steps = [
    [put("/a", "1"), put("/b", "1")],
    [txn([], [put("/a", "2"), put("/c", "1"), del("/b")]), put("/a", "3")],
    [{ kind: "compact", revision: 3 } as const, del("/a")],
    [put("/a", "4"), { kind: "grant", ttlMs: 5_000, lease: 0, session: false } as const],
  ];
  expect(inMemory.load()).toBe(onDisk.load());
  for (const commands of steps) {
    for (const command of commands) t.run(command);
    const delta = t.machine.takeDelta();
    onDisk.write(delta);
    finish(inMemory.writing(delta));
    expect(inMemory.meta()).toEqual(onDisk.meta());
    for (let revision = 0; revision < 9; revision += 1) {
      for (const limit of [1, 2, 100]) {
        expect(inMemory.changesFrom(revision, limit)).toEqual(onDisk.changesFrom(revision, limit));
        expect(inMemory.changesFrom(revision, limit, 4)).toEqual(onDisk.changesFrom(revision, limit, 4));
      }
      expect(inMemory.change(revision)).toEqual(onDisk.change(revision));
    }
    const image = inMemory.load();
    expect(image === undefined ? undefined : StateMachine.restore(image, inMemory).hash).toBe(t.machine.hash);
  }
});

it("refuses to be copied into a file", async () => {
  await expect(inMemory.backup("/x")).rejects.toThrow("/x: a state in memory cannot be copied into a file");
});

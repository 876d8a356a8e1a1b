import { afterEach, beforeEach, expect, it } from "vitest";
import { type Change, finish, StateMachine, type StateStorage } from "../../state-machine/index.ts";
import { del, put, range, TestMachine, textOf, txn } from "../../state-machine/machine.test-support.ts";
import type { DataDirectory } from "../data-directory.ts";
import { contentOf, largeValue } from "./state.test-support.ts";

/** An implementation of `StateStorage`. */
export interface StorageUnderTest {
  readonly directory: () => DataDirectory;
  readonly open: (file: string) => StateStorage;
  /** Whether it can be copied, replaced and opened again. */
  readonly hasFile: boolean;
}

const shown = ({ seq, revision, key, entry }: Change) => [seq, revision, key, entry && textOf(entry.value)];

/** Declares the tests that every `StateStorage` must pass. */
export function testStorageContract({ directory, open, hasFile }: StorageUnderTest): void {
  let files: DataDirectory;
  let store: StateStorage;
  let t: TestMachine;
  const write = (): Promise<void> => finish(store.writeInSteps(t.machine.takeDelta()));
  const stored = (): unknown => contentOf(StateMachine.open(store.load(), store));

  beforeEach(() => {
    files = directory();
    store = open(files.stateFile);
    t = new TestMachine();
    t.run(put("/a", largeValue(1), { lease: t.lease() }));
    t.run(txn([], [put("/a", largeValue(2)), put("/b", "small"), put("/c", largeValue(3))]));
    t.on(t.session(), 1, txn([], [del("/b"), range("/c")]));
    t.run({ kind: "quota", key: "/a", keysMax: 9, bytesMax: 0 });
    t.run({ kind: "historyId", id: "0123456789abcdef" });
  });

  afterEach(() => store.close());

  it("the storage is empty before the first delta", () => {
    expect([store.meta(), store.load(), store.change(1), store.changesFrom(1, 9)]).toEqual([
      undefined,
      undefined,
      undefined,
      [],
    ]);
  });

  it("the storage returns the correct state after each delta", async () => {
    await write();
    expect(stored()).toEqual(contentOf(t.machine));
    for (const body of [
      put("/d", largeValue(4)),
      { kind: "compact", revision: 4 },
      { kind: "revoke", lease: 1 },
    ] as const) {
      t.run(body);
      await write();
      await store.maintain();
      await store.verify();
      expect(await store.sync()).toBe(true);
      expect(store.meta()?.appliedIndex).toBe(t.machine.appliedIndex);
      expect(stored()).toEqual(contentOf(t.machine));
    }
    expect(store.change(1)).toBeUndefined();
  });

  it("a session's results survive the deltas that omit them, until they are acknowledged", async () => {
    const session = t.session();
    // The sequence numbers are out of order, and some do not fit in 32 bits.
    const far = 2 ** 40;
    for (const mutations of [
      [
        [5, 1],
        [far + 2, 1],
        [3, 1],
        [4, 1],
      ],
      [[200, 1]],
      [
        [6, 5],
        [far + 1, 5],
        [7, 7],
      ],
      [[far + 2, far + 2]],
      [[far + 3, far + 3]],
    ] as const) {
      for (const [sequence, lowestPending] of mutations)
        t.on(session, sequence, put(`/s/${sequence}`), lowestPending);
      await write();
      expect(stored()).toEqual(contentOf(t.machine));
    }
  });

  it("returns the history from any revision and seq, with the values that are needed", async () => {
    await write();
    const { changeLog } = t.machine;
    for (const revision of [1, 2, 3, 4]) {
      for (const [limit, seq] of [
        [1, 0],
        [2, 3],
        [9, 0],
      ] as const) {
        expect(store.changesFrom(revision, limit, seq).map(shown)).toEqual(
          changeLog.from(revision, limit, seq).map(shown),
        );
      }
    }
    const filtered = store.changesFrom(1, 9, 0, (key) => key === "/c").map(shown);
    expect([filtered.length, filtered[3]]).toEqual([5, [4, 2, "/c", largeValue(3)]]);
    const first = store.summarized?.(1);
    expect((first?.summary ?? store.change(1)?.entry?.value)?.length).toBe(largeValue(1).length);
  });

  it("the storage finishes pending deltas when it stops writing, and stays readable", async () => {
    void write();
    await store.stopWriting();
    expect(stored()).toEqual(contentOf(t.machine));
  });

  if (!hasFile) {
    it("a storage without a file cannot be copied or replaced", async () => {
      await expect(store.backup(files.outgoingFile)).rejects.toThrow("in memory");
      expect(() => store.replaceWith(files.incomingFile)).toThrow("in memory");
    });
    return;
  }

  it("the storage persists a delta that was submitted just before it was closed", async () => {
    await Promise.all([write(), store.close()]);
    store = open(files.stateFile);
    expect(stored()).toEqual(contentOf(t.machine));
  });

  it("replacing the storage with a copy discards all later deltas", async () => {
    await write();
    const copied = contentOf(t.machine);
    expect(await store.backup(files.incomingFile)).toEqual(store.meta());
    t.run(put("/later"));
    await write();
    await store.stopWriting();
    store = store.replaceWith(files.incomingFile);
    expect(stored()).toEqual(copied);
  });

  it("the storage creates no copy that would use the reserved disk space", async () => {
    await write();
    await expect(store.backup(files.outgoingFile, 2 ** 60)).rejects.toThrow("not enough space");
  });
}

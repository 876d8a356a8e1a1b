import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import type { SetMember } from "../../state-machine/command.ts";
import type { Change } from "../../state-machine/keys/entry.ts";
import type { Value } from "../../state-machine/keys/value.ts";
import {
  compare,
  del,
  put,
  range,
  TestMachine,
  textOf,
  txn,
} from "../../state-machine/machine.test-support.ts";
import type { Result } from "../../state-machine/results/result.ts";
import { StateMachine } from "../../state-machine/state-machine.ts";
import { UnusableDataDirectory } from "../errors.ts";
import { openDatabase } from "../sqlite.ts";
import { copyState } from "./state-copy.ts";
import { StateFile } from "./state-file.ts";

let directory: string;
let file: string;
let store: StateFile;

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "quorate-state-"));
  file = join(directory, "state.db");
  store = StateFile.open(file);
});

afterEach(() => {
  store.close();
  rmSync(directory, { recursive: true, force: true });
});

function reopen(): StateMachine {
  store.close();
  store = StateFile.open(file);
  const image = store.load();
  if (image === undefined) throw new Error("nothing was stored");
  return StateMachine.restore(image, store);
}

function changesOf(machine: StateMachine): Iterable<unknown> {
  const changes = machine.history({ key: "/a", from: 0, to: 0 });
  if ("kind" in changes) throw new Error(changes.message);
  return changes;
}

const n1: SetMember = {
  kind: "member",
  memberId: 2 ** 52 + 1,
  name: "n1",
  peerAddress: "127.0.0.1:7401",
  clientEndpoint: "127.0.0.1:7400",
  format: 1,
  incarnation: "00ff",
};

describe("state store", () => {
  it("a new state file is empty", () => {
    expect(store.load()).toBeUndefined();
    expect(store.meta()).toBeUndefined();
    expect(store.change(1)).toBeUndefined();
    expect(store.changesFrom(1, 10)).toEqual([]);
  });

  it("keeps the compacted revision's changes and previous entries across restarts and copies", () => {
    const t = new TestMachine();
    t.run(put("/changed", "1"));
    t.run(put("/deleted", "1"));
    t.run(put("/changed", "2"));
    t.run(txn([], [put("/changed", "3"), del("/deleted"), put("/new", "1")]));
    t.run(put("/changed", "4"));
    t.run(del("/new"));
    t.run({ kind: "compact", revision: 4 });
    store.write(t.machine.takeDelta());
    const copied = join(directory, "copy.db");
    copyState(file, copied);
    const copy = StateFile.open(copied);
    const image = copy.load();
    if (image === undefined) throw new Error("nothing was copied");
    const expected = [
      ["/changed", "3", "2"],
      ["/deleted", undefined, "1"],
      ["/new", "1", undefined],
    ];
    const text = (value: Value | undefined): string | undefined =>
      value === undefined ? undefined : textOf(value);
    const check = (machine: StateMachine, disk: StateFile): void => {
      const { changeLog } = machine;
      expect(changeLog.firstRevision).toBeLessThanOrEqual(4);
      const logged = changeLog
        .from(4, 3)
        .map((made) => [made.key, text(made.entry?.value), text(made.previous?.value)]);
      expect(logged).toEqual(expected);
      // Changes read from disk lack the previous entry, which is looked up by key.
      const read = disk
        .changesFrom(4, 3)
        .map(({ key, entry }) => [key, text(entry?.value), text(machine.previousOf(key, 4)?.value)]);
      expect(read).toEqual(expected);
    };
    check(t.machine, store);
    check(reopen(), store);
    check(StateMachine.restore(image, copy), copy);
    copy.close();
  });

  it("a state loaded from disk has the same hash and read results", () => {
    const t = new TestMachine();
    const session = t.session();
    const key = "/\xc3\xa4\xff\0";
    t.run(put(key, "old\0\xff"));
    t.run(put(key, "", { lease: session }));
    t.run(put("/gone"));
    t.run(del("/gone"));
    t.run(n1);
    t.machine.apply(7, 1, [], Uint8Array.of(1, 2, 3));
    store.write(t.machine.takeDelta());
    const restored = reopen();
    expect(restored.hash).toBe(t.machine.hash);
    expect([restored.configurationIndex, [...restored.configuration]]).toEqual([7, [1, 2, 3]]);
    expect(restored.members()).toEqual([n1]);
    for (let revision = 1; revision <= t.machine.revision; revision += 1) {
      const read = range("/", { end: "", revision });
      expect(restored.read(read)).toEqual(t.machine.read(read));
    }
    expect(store.meta()).toMatchObject({ appliedIndex: 7, appliedTerm: 1, revision: 4, lastSeq: 4 });
  });

  it("loads several pages of changes, including large values and deletes", () => {
    const t = new TestMachine();
    for (let i = 0; i < 700; i += 1) {
      // Use sizes around the threshold above which a value is read separately.
      t.run(put(`/k/\xe9${i % 300}`, "\xff\0v".repeat(i % 7 === 0 ? 1_300 + (i % 140) : i % 11)));
      if (i % 13 === 0) t.run(del(`/k/\xe9${(i * 7) % 300}`));
    }
    store.write(t.machine.takeDelta());
    const restored = reopen();
    expect(restored.hash).toBe(t.machine.hash);
    for (const revision of [1, 255, 256, 257, 512, t.machine.revision]) {
      const read = range("/", { end: "", revision });
      expect(restored.read(read)).toEqual(t.machine.read(read));
    }
  });

  it("persists every kind of retained session result", () => {
    const t = new TestMachine();
    const session = t.session();
    t.run(put("/d/a/x", "1"));
    const children = range("/d/", { end: "/d0", childrenOf: "/d/" });
    const bodies = [
      put("/q", "2", { sequential: true, returnPrevious: true }),
      put("/d/a/x", "3", { returnPrevious: true }),
      put("/b", "", { lease: 99 }),
      txn(
        [compare("/b", "version", "equal", 0)],
        [range("/d", { end: "/e", limit: 1 }), children, del("/q")],
      ),
      del("/d", { subtree: true, returnPrevious: true }),
      { kind: "grant", ttlMs: 1_000, lease: 0, session: false } as const,
      { kind: "revoke", lease: 2 } as const,
      { kind: "compact", revision: 99 } as const,
      { kind: "compact", revision: 2 } as const,
      { kind: "compact", revision: 2 } as const,
    ];
    const results = bodies.map((body, at) => t.on(session, at + 1, body));
    expect(results.map(({ kind }) => kind)).toEqual([
      "put",
      "put",
      "error",
      "txn",
      "delete",
      "grant",
      "done",
      "error",
      "done",
      "error",
    ]);
    store.write(t.machine.takeDelta());
    const restored = reopen();
    const again = bodies.map((body, at) => {
      const command = { sessionId: session, sequence: at + 1, lowestPending: 1, fence: undefined, body };
      return restored.apply(restored.appliedIndex + 1, 1, [command]).results[0];
    });
    expect(again).toEqual(results);
  });

  it("persists quotas and limits", () => {
    const t = new TestMachine();
    t.run(put("/a/b", "value"));
    store.write(t.machine.takeDelta());
    t.run({ kind: "quota", key: "", keysMax: 0, bytesMax: 2 ** 52 });
    t.run({ kind: "quota", key: "/\xc3\xa4", keysMax: 1, bytesMax: 0 });
    t.run({ kind: "quota", key: "/a", keysMax: 5, bytesMax: 6 });
    t.run({ kind: "quota", key: "/a", keysMax: 7, bytesMax: 8 });
    t.run({ kind: "limits", spaceBytesMax: 2 ** 52, sessionResultBytesMax: 9 });
    store.write(t.machine.takeDelta());
    const restored = reopen();
    expect(restored.quotas()).toEqual(t.machine.quotas());
    expect(restored.quotas()).toMatchObject([{ keys: 1, bytes: 9 }, { keysMax: 7, keys: 1 }, { keys: 0 }]);
    expect(restored.limits).toEqual({ spaceBytesMax: 2 ** 52, sessionResultBytesMax: 9 });
    expect(restored.hash).toBe(t.machine.hash);
  });

  it("persists the history id", () => {
    const t = new TestMachine();
    t.run(put("/a", "1"));
    store.write(t.machine.takeDelta());
    expect(reopen().historyId).toBe("");
    t.run({ kind: "historyId", id: "0123456789abcdef" });
    store.write(t.machine.takeDelta());
    const restored = reopen();
    expect(restored.historyId).toBe("0123456789abcdef");
    expect(restored.hash).toBe(t.machine.hash);
  });

  it("persists the user of each change", () => {
    const t = new TestMachine();
    t.run(put("/a", "1"));
    t.run(del("/a"));
    store.write(t.machine.takeDelta());
    t.enableAuth("anna", "bert");
    store.write(t.machine.takeDelta());
    const first = t.machine.revision + 1;
    t.by("anna", put("/a", "2"));
    t.by("bert", del("/a"));
    t.by("anna", put("/a", "x".repeat(5_000)));
    t.by("bert", put("/a", "3"));
    // Covers both single-row and multi-row inserts.
    store.write(t.machine.takeDelta());
    for (let at = 0; at < 50; at += 1) t.by("anna", put(`/b/${at}`));
    t.run({ kind: "historyId", id: "0123456789abcdef" });
    store.write(t.machine.takeDelta());
    const body = put("/a", "4", { returnPrevious: true });
    const command = {
      sessionId: t.session(),
      sequence: 1,
      lowestPending: 1,
      fence: undefined,
      user: "anna",
      body,
    };
    const result = t.command(command);
    expect(result).toMatchObject({ previous: { user: "bert" } });
    store.write(t.machine.takeDelta());
    const users = (changes: Iterable<Change>) =>
      [...changes].map(({ entry, deletedBy }) => (entry === undefined ? deletedBy : entry.user));
    const expected = ["anna", "bert", "anna", "bert", ...Array(50).fill("anna"), undefined];
    expect(users(store.changesFrom(first, 100))).toEqual(expected);
    const restored = reopen();
    expect(restored.hash).toBe(t.machine.hash);
    expect(restored.historyId).toBe("0123456789abcdef");
    expect(restored.apply(restored.appliedIndex + 1, 1, [command]).results).toEqual([result]);
    expect(users(store.changesFrom(first, 100))).toEqual(expected);
    expect(users(store.changesFrom(1, 2))).toEqual([undefined, undefined]);
  });

  it("loaded session results share equal values in memory", () => {
    const t = new TestMachine();
    const read = txn([], [range("/", { end: "0" }), range("/a")]);
    // The value is long enough to be held as an object, so the test can compare it by identity.
    t.run(put("/a", new Uint8Array(2_000).fill(1)));
    t.run(put("/b", new Uint8Array(2_000).fill(2)));
    const sessions = [t.session(), t.session()];
    for (const session of sessions) t.on(session, 1, read);
    t.run(put("/b", "written since"));
    store.write(t.machine.takeDelta());
    const machine = reopen();
    const valuesOf = (result: Result | undefined): unknown[] => {
      if (result?.kind !== "txn") throw new Error(`no transaction: ${result?.kind}`);
      return result.results.flatMap((part) =>
        part.kind === "range" ? part.entries.map(({ entry }) => entry?.value) : [],
      );
    };
    const kept = sessions.map((sessionId) => {
      const command = { sessionId, sequence: 1, lowestPending: 1, fence: undefined, body: read };
      return valuesOf(machine.apply(machine.appliedIndex + 1, 1, [command]).results[0]);
    });
    const [a, b] = kept[0] ?? [];
    expect(a).toEqual(new Uint8Array(2_000).fill(1));
    expect(b).toEqual(new Uint8Array(2_000).fill(2));
    for (const values of kept) {
      expect(values).toHaveLength(3);
      expect([values[0] === a, values[1] === b, values[2] === a]).toEqual([true, true, true]);
    }
  });

  it("detects a corrupted user name in a stored change", () => {
    const t = new TestMachine().enableAuth("anna");
    t.by("anna", put("/a"));
    const { lastSeq } = t.machine;
    t.by("anna", put("/a"));
    store.write(t.machine.takeDelta());
    store.close();
    const db = openDatabase(file);
    db.prepare("UPDATE change SET user = 'bert' WHERE seq = ?").run(lastSeq);
    db.close();
    store = StateFile.open(file);
    const damage = `change ${lastSeq} does not match its checksum`;
    expect(() => store.change(lastSeq)).toThrow(damage);
    expect(() => [...(store.load()?.changes ?? [])]).toThrow(damage);
  });

  it("deletes ended leases from disk, and keeps one granted again with the same id", () => {
    const t = new TestMachine();
    t.lease({ lease: 5 });
    t.lease({ lease: 6 });
    store.write(t.machine.takeDelta());
    t.run({ kind: "revoke", lease: 5 });
    t.run({ kind: "revoke", lease: 6 });
    t.lease({ lease: 6, ttlMs: 77 });
    store.write(t.machine.takeDelta());
    const restored = reopen();
    expect(restored.leasesAfter(0, Number.POSITIVE_INFINITY).map(({ id, ttlMs }) => [id, ttlMs])).toEqual([
      [6, 77],
    ]);
  });

  it("deletes compacted changes, including those compacted before they were written", () => {
    const t = new TestMachine();
    t.run(put("/a", "1"));
    store.write(t.machine.takeDelta());
    for (let i = 2; i <= 5; i += 1) t.run(put("/a", String(i)));
    t.run({ kind: "compact", revision: 5 });
    store.write(t.machine.takeDelta());
    expect(store.change(1)).toBeUndefined();
    expect(store.change(3)).toBeUndefined();
    expect(store.change(5)?.entry?.value).toBe("5");
    expect(reopen().hash).toBe(t.machine.hash);
  });

  it("finds changes by revision, whole revisions only, across gaps", () => {
    const t = new TestMachine();
    for (let i = 0; i < 40; i += 1) t.run(put("/a", String(i)));
    t.run(txn([], [put("/x"), put("/y"), put("/z")]));
    t.run(put("/a", "last"));
    t.run({ kind: "compact", revision: 30 });
    store.write(t.machine.takeDelta());
    const found = (revision: number, limit: number) =>
      store.changesFrom(revision, limit).map((change) => [change.revision, change.key]);
    expect(found(1, 1)).toEqual([[29, "/a"]]);
    expect(found(38, 2)).toEqual([
      [38, "/a"],
      [39, "/a"],
    ]);
    const atomic = [
      [41, "/x"],
      [41, "/y"],
      [41, "/z"],
    ];
    expect(found(41, 2)).toEqual(atomic.slice(0, 2));
    expect(store.changesFrom(41, 2, 43).map(({ key }) => key)).toEqual(["/z", "/a"]);
    expect(found(41, 4)).toEqual([...atomic, [42, "/a"]]);
    expect(found(43, 10)).toEqual([]);
    expect(store.changesFrom(30, 1_000)).toEqual(
      t.machine.changeLog.from(30, 1_000).map((change) => ({ ...change, previous: undefined })),
    );
  });

  it("reads versions from disk after the change log has evicted them", () => {
    const machine = new StateMachine(store);
    let index = 0;
    const apply = (key: string, value: string) => {
      index += 1;
      const body = put(key, value);
      machine.apply(index, 1, [{ sessionId: 0, sequence: 0, lowestPending: 0, fence: undefined, body }]);
    };
    apply("/a", "first");
    for (let i = 0; i < 20_000; i += 1) apply("/b", "x");
    store.write(machine.takeDelta());
    machine.changeLog.trim(machine.lastSeq);
    apply("/a", "second");
    expect(machine.changeLog.bySeq(1)).toBeUndefined();
    expect(machine.read(range("/a", { revision: 1 }))).toMatchObject({
      entries: [{ entry: { version: 1 } }],
    });
  });

  it("commits with an fsync, in write-ahead mode", () => {
    const db = openDatabase(join(directory, "other.db"));
    try {
      expect(db.pragma("journal_mode", { simple: true })).toBe("wal");
      expect(db.pragma("synchronous", { simple: true })).toBe(2);
    } finally {
      db.close();
    }
  });

  describe("corruption on disk", () => {
    /** Writes several versions of one key, including a delete and a value too large for a page. */
    function write(): TestMachine {
      const t = new TestMachine();
      const session = t.session();
      t.run(put("/a", "first"));
      t.run(put("/a", "x".repeat(10_000)));
      t.run(del("/a"));
      t.on(session, 1, put("/a", ""));
      store.write(t.machine.takeDelta());
      return t;
    }

    function alter(statement: string): void {
      const db = openDatabase(file);
      db.exec(statement);
      db.close();
    }

    const ofChange = (seq: number) => `${file}: change ${seq} does not match its checksum`;

    it.each([
      [1, "revision = 0"],
      [1, "key = x'2f62'"],
      [1, "put = 0"],
      [1, "value = x'6669727375'"],
      [1, "value = x''"],
      [1, "create_revision = 2"],
      [1, "version = 2"],
      [1, "lease = 1"],
      [1, "checksum = checksum + 1"],
      // Move one byte from the key to the value, so that their concatenation is unchanged.
      [1, "key = x'2f', value = x'616669727374'"],
      [2, "value = zeroblob(10000)"],
      [3, "key = x'2f62'"],
      [4, "value = x'00'"],
    ])("detects corruption of change %d (%s) at startup and on read", (seq, what) => {
      write();
      store.close();
      alter(`UPDATE change SET ${what} WHERE seq = ${seq}`);
      expect(() => reopen()).toThrow(ofChange(seq));
      expect(() => store.change(seq)).toThrow(ofChange(seq));
      expect(() => store.changesFrom(1, 10)).toThrow(ofChange(seq));
    });

    it("does not return an old version that was corrupted after startup", () => {
      write();
      const restored = reopen();
      alter("UPDATE change SET value = x'6669727375' WHERE seq = 1");
      restored.changeLog.restart(restored.revision + 1);
      expect(() => restored.read(range("/a", { revision: 1 }))).toThrow(ofChange(1));
      expect(() => [...changesOf(restored)]).toThrow(ofChange(1));
      expect(() => store.changesFrom(1, 1)).toThrow(ofChange(1));
      expect(restored.read(range("/a", { revision: 2 }))).toMatchObject({ entries: [{ key: "/a" }] });
    });

    it("detects corruption in the state's metadata and in session results", () => {
      write();
      store.close();
      alter("UPDATE meta SET applied_index = applied_index - 1");
      expect(() => reopen()).toThrow(`${file}: the state's metadata does not match its checksum`);
      alter("UPDATE meta SET applied_index = applied_index + 1");
      expect(reopen().revision).toBe(4);
      alter("UPDATE lease SET record = x''");
      expect(() => reopen()).toThrow(`${file}: lease 1 does not match its checksum`);
    });
  });

  it.each([
    ["UPDATE lease SET record = x''", /lease \d+ does not match its checksum/],
    ["DELETE FROM lease", /lease \d+ is missing/],
  ])("rejects a delta that extends a damaged session: %s", (damage, problem) => {
    const t = new TestMachine();
    const session = t.session();
    t.on(session, 1, put("/a"));
    store.write(t.machine.takeDelta());
    const db = openDatabase(file);
    db.exec(damage);
    db.close();
    t.on(session, 2, put("/a"));
    expect(() => store.write(t.machine.takeDelta())).toThrow(problem);
  });

  it("rejects a state file in an unknown format", () => {
    store.close();
    const db = openDatabase(file);
    db.pragma("user_version = 3");
    db.close();
    expect(() => StateFile.open(file)).toThrow(UnusableDataDirectory);
    expect(() => StateFile.open(file)).toThrow("state format 3");
  });

  it("rejects a state file that is not a database", () => {
    const other = join(directory, "text.db");
    writeFileSync(other, "this is not a database, but it is long enough to look like a header ".repeat(20));
    expect(() => StateFile.open(other)).toThrow("not a database");
  });
});

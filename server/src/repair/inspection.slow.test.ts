import { copyFileSync, mkdirSync, readFileSync, rmSync, truncateSync, writeFileSync } from "node:fs";
import { expect, it } from "vitest";
import { NEWEST_LEVEL } from "#common/feature-levels";
import { lockDirectory } from "../storage/directory-lock.ts";
import { sqliteDriver } from "../storage/sqlite-driver.ts";
import { inspect } from "./inspection.ts";
import { entriesAfter } from "./log-tail.ts";
import type { Inspection } from "./report.ts";
import { HISTORY, identity, put, Survivor, TERM } from "./survivor.test-support.ts";

const Database = sqliteDriver();

const FIRST = "log/000000000001.log";
const SECOND = "log/000000000002.log";

/**
 * Creates a data directory with ten keys in the state and ten more only in the log. With the configuration
 * and the history ID, that makes 22 entries.
 */
async function survivorOf(segmentBytes?: number): Promise<Survivor> {
  const puts = Array.from({ length: 20 }, (_, i) => put(`/a/${i}`, `value ${i} `.repeat(100)));
  return await Survivor.make(puts.slice(0, 10), puts.slice(10), segmentBytes);
}

/** Inspects a directory, and asserts that the inspection changed nothing. */
function inspected(survivor: Survivor): Inspection {
  const before = survivor.content();
  const inspection = inspect(survivor.path);
  expect(survivor.content()).toEqual(before);
  return inspection;
}

function change(file: string, alter: (bytes: Buffer) => void): void {
  const bytes = readFileSync(file);
  alter(bytes);
  writeFileSync(file, bytes);
}

function flipBitOf(file: string, text: string): void {
  change(file, (bytes) => {
    const at = bytes.indexOf(text);
    expect(at).toBeGreaterThan(0);
    bytes.writeUInt8(bytes.readUInt8(at) ^ 1, at);
  });
}

it("inspection reports a directory's member, its log and state positions, and that a node can start on it", async () => {
  using survivor = await survivorOf();
  const { log, state, members, ...rest } = inspected(survivor);
  expect(rest).toMatchObject({ inUse: false, problems: [], recovered: null });
  expect(rest.identity).toMatchObject({ name: "n1", standing: "formed", starts: 2 });
  expect(log).toMatchObject({ term: TERM, firstIndex: 1, lastIndex: 22, lastTerm: TERM, torn: null });
  expect(log?.votedFor).toBe(rest.identity?.memberId);
  expect(log?.segments.map(({ condition }) => condition)).toEqual(log?.segments.map(() => "sound"));
  expect(log?.segments.reduce((sum, { entries }) => sum + entries, 0)).toBe(22);
  expect(state).toMatchObject({ appliedIndex: 12, revision: 10, keys: 10, leases: 0, history: HISTORY });
  expect(members.map(({ name, role, peerAddress }) => [name, role, peerAddress])).toEqual([
    ["n1", "voter", "10.0.0.1:7401"],
    ["n2", "voter", "10.0.0.2:7401"],
    ["n3", "voter", "10.0.0.3:7401"],
  ]);
});

it("inspection distinguishes a torn write, which allows a start, from corruption, which does not", async () => {
  using survivor = await survivorOf(65_536);
  const file = survivor.file(FIRST);
  const last = readFileSync(file).indexOf("value 19 ");
  // The clean-shutdown marker follows. A killed node leaves none.
  const from = Math.floor(last / 512) * 512 + 512;
  change(file, (bytes) => bytes.fill(0, from));
  const torn = inspected(survivor);
  expect(torn.problems).toEqual([]);
  expect(torn.log).toMatchObject({ lastIndex: 21, torn: { file, bytes: 512 } });

  flipBitOf(file, "value 12 ");
  const damaged = inspected(survivor);
  expect(damaged.problems).toEqual([
    expect.stringMatching(
      /n1 is damaged: .*000000000001\.log at offset \d+ holds a damaged group.*`quorate member replace n1`/,
    ),
  ]);
  expect(damaged.log).toMatchObject({ lastIndex: 14, lastTerm: TERM });
  expect(damaged.log?.segments[0]).toMatchObject({ file, condition: "damaged" });
});

it("inspection names the corrupt or missing log segment, and the segments after it", async () => {
  using survivor = await survivorOf(8_192);
  const conditions = (): string[] =>
    inspected(survivor).log?.segments.map(({ condition }) => condition) ?? [];
  const sound = conditions();
  // Without a state, the node needs every segment.
  rmSync(survivor.file("state.db"));
  expect(sound.length).toBeGreaterThan(3);
  const rest = sound.slice(2);
  copyFileSync(survivor.file(SECOND), survivor.file("kept"));
  change(survivor.file(SECOND), (bytes) => bytes.fill(255, 4_096, 4_608));
  expect(conditions()).toEqual(["sound", "damaged", ...rest.map(() => "unread")]);
  writeFileSync(survivor.file(SECOND), readFileSync(survivor.file("kept")).subarray(0, 4_096));
  expect(conditions()).toEqual(["sound", "damaged", ...rest.map(() => "unread")]);
  // With no earlier segment left, only the log's start position shows that this one is missing.
  rmSync(survivor.file(SECOND));
  expect(inspected(survivor).problems).toEqual([expect.stringMatching(/the log should begin after entry 0/)]);
});

it.each([rmSync, truncateSync])("a segment that the state covers is not needed after %o", async (lose) => {
  using survivor = await survivorOf(8_192);
  lose(survivor.file(FIRST));
  const { problems, log } = inspected(survivor);
  expect(problems).toEqual([]);
  expect(log?.firstIndex).toBeGreaterThan(1);
  expect(entriesAfter(survivor.file("log"), { index: 12, term: TERM })).toHaveLength(10);
});

it("inspection reports a corrupt state, and still describes the log", async () => {
  using survivor = await survivorOf();
  const db = new Database(survivor.file("state.db"));
  db.exec("UPDATE change SET value = x'00' WHERE seq = 3");
  db.close();
  const { problems, state, log } = inspected(survivor);
  expect(problems).toEqual([expect.stringMatching(/change 3 does not match its checksum/)]);
  expect(state).toBeNull();
  expect(log?.lastIndex).toBe(22);
});

it("inspection includes data that is only in a killed node's write-ahead log", async () => {
  using survivor = await survivorOf();
  const db = new Database(survivor.file("state.db"));
  db.pragma("wal_autocheckpoint = 0");
  db.exec("UPDATE change SET value = x'00' WHERE seq = 3");
  copyFileSync(survivor.file("state.db"), survivor.file("main"));
  copyFileSync(survivor.file("state.db-wal"), survivor.file("wal"));
  db.close();
  copyFileSync(survivor.file("main"), survivor.file("state.db"));
  expect(inspected(survivor).problems).toEqual([]);
  copyFileSync(survivor.file("wal"), survivor.file("state.db-wal"));
  expect(inspected(survivor).problems).toEqual([expect.stringMatching(/change 3 does not match/)]);
});

it("inspection accepts a log without a file only from a member that has not participated", async () => {
  using survivor = await survivorOf();
  for (const name of ["log", "state.db"]) rmSync(survivor.file(name), { recursive: true });
  mkdirSync(survivor.file("log"));
  expect(inspected(survivor).problems).toEqual([expect.stringMatching(/contains no log file/)]);
  writeFileSync(
    survivor.file("identity.json"),
    JSON.stringify({ format: 3, ...identity, standing: "fresh" }),
  );
  expect(inspected(survivor).problems).toEqual([]);
});

it("inspection undoes an unfinished write with the state's journal, as a starting node does", async () => {
  using survivor = await survivorOf();
  copyFileSync(survivor.file("state.db"), survivor.file("open.db"));
  const db = new Database(survivor.file("open.db"));
  db.pragma("journal_mode = DELETE");
  // A small cache makes SQLite write to the file before the commit.
  db.pragma("cache_size = 1");
  db.exec("BEGIN; UPDATE change SET value = zeroblob(100000)");
  copyFileSync(survivor.file("open.db"), survivor.file("state.db"));
  expect(inspected(survivor).problems).toEqual([expect.stringMatching(/is damaged/)]);
  copyFileSync(survivor.file("open.db-journal"), survivor.file("state.db-journal"));
  db.close();
  expect(inspected(survivor)).toMatchObject({ problems: [], state: { keys: 10 } });
});

it("inspection detects files that do not belong together", async () => {
  using survivor = await survivorOf();
  const file = survivor.file("identity.json");
  const problemsWith = (changed: object): readonly string[] => {
    writeFileSync(file, JSON.stringify({ format: 3, ...identity, ...changed }));
    return inspected(survivor).problems;
  };
  expect(problemsWith({ incarnation: "ff" })).toEqual([
    expect.stringMatching(/the log belongs to another data/),
  ]);
  expect(problemsWith({ standing: "removed" })).toEqual([expect.stringMatching(/member that was removed/)]);
  expect(problemsWith({ format: 9 })).toEqual([expect.stringMatching(/has data format 9/)]);
  expect(problemsWith({})).toEqual([]);
  rmSync(file);
  const { problems, log } = inspected(survivor);
  expect(problems).toEqual([expect.stringMatching(/holds a log but no identity\.json/)]);
  expect(log?.lastIndex).toBe(22);
});

it("inspection reports a copy that was marked without a reason, but not a mistaken mark", async () => {
  const { memberId, name, incarnation } = identity;
  const record = {
    kind: "member",
    memberId,
    name,
    incarnation,
    peerAddress: "h:1",
    clientEndpoint: "h:2",
  } as const;
  const problemsAfter = async (format: number): Promise<readonly string[]> => {
    const applied = { ...record, format: NEWEST_LEVEL, clusterLevel: NEWEST_LEVEL };
    using survivor = await Survivor.make([applied], [put("/a", ""), { ...record, format }]);
    const marked = { format: 3, ...identity, standing: "disowned" };
    writeFileSync(survivor.file("identity.json"), JSON.stringify(marked));
    return inspected(survivor).problems;
  };
  expect(await problemsAfter(NEWEST_LEVEL)).toEqual([expect.stringMatching(/is not the newest directory/)]);
  expect(await problemsAfter(NEWEST_LEVEL - 1)).toEqual([]);
});

it("inspection of a directory in use reports only its identity", async () => {
  using survivor = await survivorOf();
  const lock = lockDirectory(survivor.file("lock"));
  const used = inspected(survivor);
  lock.release();
  expect(used).toMatchObject({ inUse: true, identity: { name: "n1" }, log: null, state: null });
  expect(used.problems).toEqual([expect.stringMatching(/is in use by a running process/)]);
  expect(inspected(survivor).inUse).toBe(false);
});

it("inspection rejects a path that is not a directory or has no node data", () => {
  expect(() => inspect(import.meta.dirname)).toThrow("is not a data directory: pass the node's --data-dir");
  expect(() => inspect("/nowhere/at/all")).toThrow("is not a directory: pass the node's --data-dir");
});

it("inspection suggests a remedy if the state cannot be copied", async () => {
  using survivor = await survivorOf();
  const before = process.env.TMPDIR;
  process.env.TMPDIR = survivor.file("missing");
  try {
    expect(() => inspect(survivor.path)).toThrow(/cannot create .*missing.*set TMPDIR to a directory/);
  } finally {
    if (before === undefined) delete process.env.TMPDIR;
    else process.env.TMPDIR = before;
  }
});

import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import { pino } from "pino";
import { afterEach, beforeEach, expect, it, onTestFinished, vi } from "vitest";
import { eventuallyPasses } from "../../../test/eventually.ts";
import { nextTurn } from "../node/next-turn.ts";
import { put, TestMachine } from "../state-machine/machine.test-support.ts";
import { ScheduledBackups, type ScheduledBackupsParts } from "./scheduled-backups.ts";

const HISTORY = "0123456789abcdef";
const HOUR = 3_600_000;

let folder: string;
let t: TestMachine;
let role: "leader" | "follower";
let running: ScheduledBackups[];
let held: number[];
let entryApplied: () => Promise<void>;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "quorate-backups-"));
  t = new TestMachine();
  t.run({ kind: "historyId", id: HISTORY });
  role = "leader";
  running = [];
  held = [];
  entryApplied = () => Promise.resolve();
});

afterEach(() => {
  for (const each of running) each.stop();
  rmSync(folder, { recursive: true, force: true });
});

function start(name: string, options: Partial<ScheduledBackupsParts> = {}): ScheduledBackups {
  const node = {
    name,
    machine: t.machine,
    get status() {
      return { role } as ScheduledBackupsParts["node"]["status"];
    },
    read: (fresh: () => void) => fresh(),
    entryApplied: () => entryApplied(),
    renewLeases: (ids: readonly number[], _peek: boolean, done: (timesMs: number[]) => void) =>
      done(ids.map(() => 1_500)),
    heldHistory: {
      holdForPaging: () => undefined,
      hold(revision: number) {
        held.push(revision);
        return () => void held.splice(held.indexOf(revision), 1);
      },
    },
  };
  const usual = { node, directory: join(folder, "made"), everyMs: 20, kept: 3, spareBytes: () => 0 };
  const made = new ScheduledBackups({ ...usual, logger: pino({ level: "silent" }), ...options });
  running.push(made);
  return made;
}

/** Returns the names of the backups, oldest first. */
function names(): string[] {
  return readdirSync(join(folder, "made"))
    .filter((name) => name.endsWith(".quorate"))
    .sort();
}

function linesOf(name: string): string[] {
  return gunzipSync(readFileSync(join(folder, "made", name)))
    .toString()
    .trimEnd()
    .split("\n");
}

/** Creates a backup that is `ms` old. */
function older(ms: number, history = HISTORY): string {
  const time = new Date(Date.now() - ms).toISOString().replace(/[-:]|\.\d+/g, "");
  const name = `quorate-${history}-${time}.quorate`;
  writeFileSync(join(folder, "made", name), "");
  return name;
}

it("a scheduled backup is consistent at one revision despite concurrent writes", async () => {
  for (let i = 0; i < 3_000; i++) t.run(put(`/a/${i}`, "x".repeat(50)));
  t.run(put("/caf\xc3\xa9", "caf\xc3\xa9"));
  t.run(put("/zero", "\0\xff"));
  const { revision } = t.machine;
  start("n1", { everyMs: HOUR });
  await eventuallyPasses(() => expect(held).toEqual([revision]));
  t.run(put("/a/2999", "later"));
  t.run(put("/new"));
  await eventuallyPasses(() => expect(names()).toHaveLength(1));
  const [head = "", ...lines] = linesOf(names()[0] ?? "");
  expect(lines).toHaveLength(3_003);
  expect(JSON.parse(head)).toMatchObject({ quorateBackup: 2, revision, history: HISTORY, quotas: [] });
  const keys = lines.slice(0, -1).map((line) => JSON.parse(line));
  expect(keys.find(({ key }) => key === "/a/2999").value).toBe("x".repeat(50));
  expect(keys.slice(-2)).toMatchObject([
    { key: "/café", value: "café" },
    { key: "/zero", value: "AP8=", encoding: "base64" },
  ]);
  await eventuallyPasses(() => expect(held).toEqual([]));
});

it("makes a backup when the newest is too old, and keeps the configured number", async () => {
  const made = start("n1", { everyMs: HOUR });
  await eventuallyPasses(() => expect(names()).toHaveLength(1));
  made.stop();
  rmSync(join(folder, "made", names()[0] ?? ""));
  const [a, b, c] = [older(5 * HOUR), older(4 * HOUR), older(3 * HOUR)];
  const stranger = older(9 * HOUR, "f".repeat(16));
  // Another leader that shares the folder.
  const next = start("n2", { everyMs: HOUR });
  await eventuallyPasses(() => expect(names()).not.toContain(a));
  expect(names()).toEqual(expect.arrayContaining([b, c, stranger]));
  expect(names()).toHaveLength(4);
  await eventuallyPasses(() => expect(next.report.ageMs).toBeLessThan(10_000));
  start("n3", { everyMs: HOUR });
  await new Promise((resolve) => setTimeout(resolve, 1_100));
  expect(names()).toHaveLength(4);
});

it("keeps a new backup even if a wrong clock dated all others in the future", async () => {
  mkdirSync(join(folder, "made"));
  const future = [older(-50 * HOUR), older(-51 * HOUR), older(-52 * HOUR)];
  const made = start("n1", { everyMs: HOUR });
  await eventuallyPasses(() => expect(names()).not.toContain(future[2]));
  expect(names()).toHaveLength(3);
  expect(names()).toEqual(expect.arrayContaining(future.slice(0, 2)));
  expect(made.report.ageMs).toBeLessThan(10_000);
});

it("only the leader makes scheduled backups, and losing leadership aborts one", async () => {
  role = "follower";
  for (let i = 0; i < 20_000; i++) t.run(put(`/a/${i}`, "x".repeat(100)));
  const made = start("n1");
  await new Promise((resolve) => setTimeout(resolve, 60));
  expect([readdirSync(folder), made.report.ageMs]).toEqual([[], undefined]);
  role = "leader";
  await eventuallyPasses(() => expect(held).toHaveLength(1));
  role = "follower";
  await eventuallyPasses(() => expect(held).toHaveLength(0));
  expect(readdirSync(join(folder, "made"))).toEqual([]);
  expect(made.report).toMatchObject({ failures: 0, isFailing: false });
});

it("a failed backup is reported, cleaned up and retried", async () => {
  writeFileSync(join(folder, "file"), "");
  const nowhere = start("n1", { directory: join(folder, "file", "below") });
  const full = start("n2", { spareBytes: () => Number.MAX_SAFE_INTEGER });
  await eventuallyPasses(() => expect(nowhere.report.failures).toBeGreaterThan(1));
  await eventuallyPasses(() => expect(full.report.failures).toBeGreaterThan(1));
  expect(full.report.isFailing).toBe(true);
  expect(readdirSync(join(folder, "made"))).toEqual([]);
});

it("a backup never reads the state while an entry is partly applied", async () => {
  t.run(put("/a", "1"));
  let isApplied = false;
  entryApplied = async () => {
    await nextTurn();
    isApplied = true;
    setImmediate(() => {
      isApplied = false;
    });
  };
  const read = t.machine.read.bind(t.machine);
  const wereWhole = new Set<boolean>();
  vi.spyOn(t.machine, "read").mockImplementation((range) => {
    wereWhole.add(isApplied);
    return read(range);
  });
  start("n1", { everyMs: HOUR });
  await eventuallyPasses(() => expect(names()).toHaveLength(1));
  expect([...wereWhole]).toEqual([true]);
});

it("makes a backup once the store has been filled, although the next one is not due", async () => {
  vi.useFakeTimers({ toFake: ["Date"], shouldAdvanceTime: true });
  onTestFinished(() => void vi.useRealTimers());
  start("n1", { everyMs: HOUR });
  await eventuallyPasses(() => expect(names()).toHaveLength(1));
  for (let key = 0; key < 100; key++) t.run(put(`/a/${key}`));
  t.run({ kind: "raise", revision: 0, continues: ["f".repeat(16)] });
  await eventuallyPasses(() => {
    vi.setSystemTime(Date.now() + 500);
    expect(names()).toHaveLength(2);
  });
  const [head, ...lines] = linesOf(names()[1]).map((line) => JSON.parse(line));
  expect([head.continues, lines.at(-1).keys]).toEqual([["f".repeat(16)], 100]);
  expect(Date.now() - Date.parse(JSON.parse(linesOf(names()[0])[0]).created)).toBeLessThan(HOUR);
});

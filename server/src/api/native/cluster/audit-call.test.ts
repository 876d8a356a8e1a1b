import { mkdtempSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { auditCall } from "./audit-call.ts";

let folder: string;
let log: string;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "quorate-audit-"));
  log = join(folder, "audit.log");
});
afterEach(() => rmSync(folder, { recursive: true }));

const write = (file, records) =>
  writeFileSync(file, records.map((each) => `${JSON.stringify({ outcome: "ok", ...each })}\n`).join(""));
const page = (request) => auditCall(() => log)({ request: { recursive: false, cursor: "", ...request } });
const times = ({ records }) => records.map((record) => JSON.parse(record).time);

it("finds the calls that name a key or cover it, and no others", async () => {
  write(log, [
    { time: "put", call: "put", subjects: ["/app/db"] },
    { time: "sibling", call: "put", subjects: ["/app/db2"] },
    { time: "child", call: "put", subjects: ["/app/db/x"] },
    { time: "parent", call: "delete", subjects: ["/app"] },
    { time: "subtree", call: "delete", subjects: ["/app"], recursive: true },
    { time: "range", call: "delete", subjects: ["etcd:/app/"], end: "/app0" },
    { time: "open range", call: "delete", subjects: ["/a"], end: "" },
    { time: "earlier range", call: "delete", subjects: ["/a"], end: "/app/db" },
    { time: "txn", call: "txn", subjects: ["/app/a"], changed: [{ key: "/app/a", end: "/app/z" }] },
    { time: "other branch", call: "txn", subjects: ["/app/db", "/app/a"], changed: ["/app/a"] },
    { time: "nothing deleted", call: "delete", subjects: ["/app/db"], deleted: 0 },
    { time: "rejected", call: "put", subjects: ["/app/db"], outcome: "FENCED" },
    { time: "invalid", call: "put", subjects: ["app//db"] },
    { time: "read", call: "get", subjects: ["/app/db"] },
    { time: "gap", lost: 3 },
  ]);
  const covering = ["gap", "txn", "open range", "range", "subtree"];
  expect(times(await page({ path: "/app/db" }))).toEqual([...covering, "put"]);
  expect(times(await page({ path: "/app/db", recursive: true }))).toEqual([...covering, "child", "put"]);
});

it("tells the calls that changed a key from those that may have", async () => {
  write(log, [
    { time: "put", call: "txn", changed: ["/a/x", "/a/k"] },
    { time: "delete", call: "txn", changed: [{ key: "/a/k", recursive: true }] },
    { time: "above", call: "txn", changed: [{ key: "/a", recursive: true }] },
    { time: "unknown", call: "put", subjects: ["/a/k"], outcome: "OUTCOME_UNKNOWN" },
    { time: "0.7.0", call: "txn", subjects: ["/a/k"], succeeded: true },
  ]);
  const { records } = await page({ path: "/a/k" });
  expect(records.map((each) => JSON.parse(each)).toReversed()).toMatchObject([
    { time: "put", key: "/a/k", certain: true },
    { time: "delete", key: "/a/k", certain: true },
    { time: "above", key: "/a", certain: false },
    { time: "unknown", certain: false },
    { time: "0.7.0", certain: false },
  ]);
});

it.each([
  ['/ü/a"b/50%', { subjects: ['/ü/a"b/50%'] }],
  ["/ü/k", { subjects: ["etcd:/%c3%bc/k/"] }],
  ["/50%/k", { subjects: ["etcd:/50%25/k//"] }],
  ["/a/ü/key", { subjects: ["/a/ü"], recursive: true }],
  ["/a/key", { subjects: ["etcd:"], recursive: true }],
  ["etcd:ab/key", { subjects: ["etcd:ab"], recursive: true }],
])("finds a change below %s, however the record spells its key", async (path, record) => {
  write(log, [
    { time: "first", call: "put", subjects: ["/other"] },
    { time: "found", call: "delete", ...record },
  ]);
  expect(times(await page({ path, recursive: true }))).toEqual(["found"]);
});

it("parses few of the lines about other keys, and finds a key in a record of any length", async () => {
  const release = { time: "lock", call: "txn", changed: [{ key: "/app/locks/1", recursive: true }] };
  const changed = Array.from({ length: 1_000 }, (_, at) => `/app/many/${at}/${"x".repeat(1_000)}`);
  const others = Array(10_000).fill(release);
  write(log, [{ time: "oldest" }, ...others, { time: "long", call: "txn", changed }, ...others]);
  using parse = vi.spyOn(JSON, "parse");
  const found = await page({ path: changed[0] });
  expect(parse.mock.calls.length).toBeLessThan(100);
  expect([times(found), found.searchedTo]).toEqual([["long"], "oldest"]);
});

it("reads each record once while the log is rotated", async () => {
  const puts = (from) =>
    Array.from({ length: 150 }, (_, at) => ({ time: from + at, call: "put", subjects: ["/k"] }));
  write(`${log}.1`, puts(0));
  write(log, puts(150));
  let found = await page({ path: "/k" });
  const all = times(found);
  renameSync(`${log}.1`, `${log}.2`);
  renameSync(log, `${log}.1`);
  write(log, puts(300));
  while (found.next !== "") {
    found = await page({ path: "/k", cursor: found.next });
    all.push(...times(found));
  }
  expect(all).toEqual(Array.from({ length: 300 }, (_, at) => 299 - at));
});

it("searches the rotated files before the current one exists, and rejects a foreign cursor", async () => {
  write(`${log}.1`, [{ time: "old", call: "put", subjects: ["/k"] }]);
  expect(await page({ path: "/k" })).toMatchObject({ searchedTo: "old", next: "" });
  await expect(page({ path: "/k", cursor: "../x" })).rejects.toThrow("the cursor is not from a page");
});

import { mkdtempSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
import { auditCall } from "./audit-call.js";

let folder: string;
let log: string;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "quorate-audit-"));
  log = join(folder, "audit.log");
});
afterEach(() => rmSync(folder, { recursive: true }));

const write = (file, records) =>
  writeFileSync(file, records.map((each) => `${JSON.stringify(each)}\n`).join(""));
const page = (request) => auditCall(log)({ request: { recursive: false, cursor: "", ...request } });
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
    { time: "txn", call: "txn", subjects: ["/app/a"], range: ["/app/a", "/app/z"] },
    { time: "invalid", call: "put", subjects: ["app//db"] },
    { time: "read", call: "get", subjects: ["/app/db"] },
    { time: "gap", lost: 3 },
  ]);
  const covering = ["gap", "txn", "open range", "range", "subtree"];
  expect(times(await page({ path: "/app/db" }))).toEqual([...covering, "put"]);
  expect(times(await page({ path: "/app/db", recursive: true }))).toEqual([...covering, "child", "put"]);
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

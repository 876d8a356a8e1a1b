import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
import { UnusableDataDirectory } from "../errors.ts";
import { KnownPeers } from "./known-peers.ts";

let dir = "";
let file = "";
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), "quorate-peers-"));
  file = join(dir, "peers.json");
});
afterEach(() => rmSync(dir, { recursive: true, force: true }));

it("keeps a peer's first data directory ID permanently, across restarts", () => {
  const notes = new KnownPeers(file);
  expect(notes.incarnationOf(7)).toBeUndefined();
  expect(notes.recordIncarnation(7, "aa")).toBe("aa");
  expect(notes.recordIncarnation(7, "bb")).toBe("aa");
  expect(notes.recordIncarnation(8, "cc")).toBe("cc");
  const again = new KnownPeers(file);
  expect(again.recordIncarnation(7, "dd")).toBe("aa");
  expect(again.incarnationOf(8)).toBe("cc");
});

it("keeps each member's latest process start across restarts, until it is no longer needed", () => {
  const notes = new KnownPeers(file);
  notes.recordIncarnation(7, "aa");
  notes.recordLineage(7, "3-ab", () => true);
  notes.recordLineage(8, "1-cd", () => true);
  const again = new KnownPeers(file);
  expect([again.incarnationOf(7), again.lineageOf(7), again.lineageOf(8)]).toEqual(["aa", "3-ab", "1-cd"]);
  again.recordLineage(7, "4-ef", (id) => id !== 8);
  // Recording another data directory ID must preserve the recorded process starts.
  again.recordIncarnation(9, "bb");
  const last = new KnownPeers(file);
  expect([last.lineageOf(7), last.lineageOf(8), last.incarnationOf(9)]).toEqual(["4-ef", undefined, "bb"]);
});

it("a peer's data directory ID is on disk before the call returns", () => {
  new KnownPeers(file).recordIncarnation(7, "aa");
  expect(JSON.parse(readFileSync(file, "utf8"))).toEqual({ format: 1, peers: { 7: "aa" } });
});

it.each([
  "",
  "{",
  "[]",
  '{"format":1}',
  '{"format":2,"peers":{}}',
  '{"format":1,"peers":{"x":1}}',
  '{"format":1,"peers":{},"lives":{"7":1}}',
])("an unreadable peers file is an error, not an empty record: %s", (text) => {
  writeFileSync(file, text);
  expect(() => new KnownPeers(file)).toThrow(UnusableDataDirectory);
});

it("without its directory, keeps a restarted member's start in memory, but records no data directory ID", () => {
  const notes = new KnownPeers(file);
  rmSync(dir, { recursive: true });
  notes.recordLineage(7, "3-ab", () => true);
  expect(notes.lineageOf(7)).toBe("3-ab");
  expect(() => notes.recordIncarnation(7, "aa")).toThrow("ENOENT");
});

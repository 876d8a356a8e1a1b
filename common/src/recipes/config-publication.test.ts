import { expect, it } from "vitest";
import { publication } from "./config-publication.js";
import { readStoredState } from "./config-state.js";
import { ConfigPaths } from "./configurations.js";

const paths = new ConfigPaths("/c");

/** Returns the keys written by publishing the document `a`, after `text` was put directly into its key. */
function writtenOver(text: string): unknown {
  const entry = { path: "/c/a", modRevision: 7, text: () => text, json: () => JSON.parse(text) };
  const planned = publication(paths, readStoredState(paths, [entry]), new Map([["a", 2]]), undefined);
  return "writes" in planned ? planned.writes.map(([path]) => path) : planned;
}

it("publishing saves directly written documents as a version, unless one is invalid JSON", () => {
  expect(writtenOver("1")).toEqual(["/c/a", paths.successor(7), paths.version(7)]);
  expect(writtenOver("{")).toEqual(["/c/a", paths.successor(7)]);
});

import { expect, it } from "vitest";
import { publication } from "./config-publication.js";
import { readStoredState } from "./config-state.js";
import { ConfigPaths } from "./configurations.js";

const paths = new ConfigPaths("/c");

/** The keys that publishing the document `a` writes, if it was put by other means with this text. */
function writtenOver(text: string): unknown {
  const entry = { path: "/c/a", modRevision: 7, text: () => text, json: () => JSON.parse(text) };
  const planned = publication(paths, readStoredState(paths, [entry]), new Map([["a", 2]]), undefined);
  return "writes" in planned ? planned.writes.map(([path]) => path) : planned;
}

it("keeps an unpublished state as a version, unless a document is not JSON", () => {
  expect(writtenOver("1")).toEqual(["/c/a", paths.successor(7), paths.version(7)]);
  expect(writtenOver("{")).toEqual(["/c/a", paths.successor(7)]);
});

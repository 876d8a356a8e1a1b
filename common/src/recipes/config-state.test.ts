import { expect, it } from "vitest";
import { readStoredState } from "./config-state.ts";
import { ConfigPaths } from "./configurations.ts";

it("a key that is not JSON is plain text unless the last version has it", () => {
  const paths = new ConfigPaths("/c");
  const texts = {
    "/c/motd": "Welcome",
    "/c/limits": "{",
    [paths.successor(0)]: JSON.stringify({ documents: { limits: 1 } }),
  };
  const entries = Object.entries(texts).map(([path, text]) => {
    return { path, modRevision: 1, text: () => text, json: () => JSON.parse(text) };
  });
  expect(readStoredState(paths, entries).textKeys).toEqual(["motd"]);
});

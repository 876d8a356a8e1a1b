import { expect, it } from "vitest";
import { isResumedEntry } from "./resumed-entries.ts";

it.each([
  ["an etcd lease ID", "/e/694d9a3c1b2f7c05", 7n, 2, true],
  ["a lease ID that Quorate generated", "/e/1a2b3c4d5e6f70", 7n, 2, true],
  ["its own lease ID", "/e/694d9a3c1b2f7c05", 0x694d9a3c1b2f7c05n, 2, false],
  ["a lease ID, but never changed", "/e/694d9a3c1b2f7c05", 7n, 1, false],
  ["a lease ID, but without a lease", "/e/694d9a3c1b2f7c05", 0n, 2, false],
  ["a short number", "/workers/1", 7n, 2, false],
])("whether a key that is named after %s was resumed", (_, key, lease, version, isResumed) => {
  expect(isResumedEntry(key, lease, version)).toBe(isResumed);
});

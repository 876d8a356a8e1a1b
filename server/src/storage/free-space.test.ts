import { tmpdir } from "node:os";
import { expect, it } from "vitest";
import { checkFreeSpace } from "./free-space.ts";

it("rejects a snapshot that would fill the disk", () => {
  expect(() => checkFreeSpace(tmpdir(), "a snapshot", 1)).not.toThrow();
  expect(() => checkFreeSpace(tmpdir(), "a snapshot", 2 ** 62)).toThrow(
    /not enough space for a snapshot of \d+ bytes/,
  );
});

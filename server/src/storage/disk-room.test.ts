import { tmpdir } from "node:os";
import { expect, it } from "vitest";
import { checkRoom } from "./disk-room.js";

it("rejects a snapshot that would fill the disk", () => {
  expect(() => checkRoom(tmpdir(), "a snapshot", 1)).not.toThrow();
  expect(() => checkRoom(tmpdir(), "a snapshot", 2 ** 62)).toThrow(
    /not enough space for a snapshot of \d+ bytes/,
  );
});

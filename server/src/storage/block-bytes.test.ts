import { mkdtempSync, rmSync, statfsSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it } from "vitest";
import { blockBytesLater, blockBytesOf } from "./block-bytes.ts";

it("uses the disk's block size, not a shared folder's preferred transfer size", async () => {
  expect(blockBytesOf("/shared", { bsize: 1_048_576, frsize: 4096 })).toBe(4096);
  expect(blockBytesOf("/disk", { bsize: 512 })).toBe(512);
  // Without `frsize` the system is queried. On an ordinary disk both sizes are equal.
  const folder = mkdtempSync(join(tmpdir(), "quorate-blocks-"));
  const unit = process.platform === "linux" ? statfsSync(folder).bsize : 1_048_576;
  expect(blockBytesOf(folder, { bsize: 1_048_576 })).toBe(unit);
  expect(await blockBytesLater(tmpdir(), { bsize: 1_048_576 })).toBe(unit);
  rmSync(folder, { recursive: true });
  expect(await blockBytesLater(join(folder, "gone"), { bsize: 1_048_576 })).toBe(1_048_576);
});

import { mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { open } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished, vi } from "vitest";
import { BackupFolder } from "./backup-folder.ts";

it("a backup succeeds where directories cannot be synced, but not if the sync fails", async () => {
  const path = mkdtempSync(join(tmpdir(), "quorate-backup-folder-"));
  onTestFinished(() => rmSync(path, { recursive: true }));
  await using handle = await open(path, "r");
  const sync = vi.spyOn(Object.getPrototypeOf(handle), "sync");
  onTestFinished(() => sync.mockRestore());
  const addDespite = (code: string) => {
    sync.mockRejectedValueOnce(Object.assign(new Error(code), { code }));
    return new BackupFolder(path).add("0123456789abcdef", 0, "n1", async (draft) => writeFileSync(draft, ""));
  };
  await addDespite("EINVAL");
  expect(readdirSync(path)).toEqual(["quorate-0123456789abcdef-19700101T000000Z.quorate"]);
  await expect(addDespite("EIO")).rejects.toThrow("EIO");
});

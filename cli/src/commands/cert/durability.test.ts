import { fsyncSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { recordFileSteps } from "../../../../test/file-steps.ts";
import { writeAtomic } from "../../files/atomic-write.ts";
import { makeAuthority } from "./authority.ts";
import { copyTo } from "./copying.ts";
import { writeIssued } from "./files.ts";
import { revoke } from "./revocation-list.ts";

let dir: string;
let steps: string[];

beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), "quorate-durable-"));
  steps = recordFileSteps(dir);
});

afterEach(() => rmSync(dir, { recursive: true }));

it("syncs a certificate, its key and their new directories", async () => {
  writeIssued(join(dir, "a", "b"), "ca", await makeAuthority("ca", 1), false);
  expect(steps).toEqual(["sync .", "sync a", "sync a/b/ca.key", "sync a/b/ca.crt", "sync a/b"]);
});

it("syncs a revocation list before it replaces the previous one, and then its directory", async () => {
  await revoke(dir, "ca", await makeAuthority("ca", 1), []);
  expect(steps).toEqual(["sync ca.crl.part", "rename to ca.crl", "sync ."]);
});

it("syncs a copy before it replaces the previous one, and then its directory", () => {
  writeFileSync(join(dir, "issued"), "new");
  copyTo(dir, new Map([["copy", join(dir, "issued")]]));
  expect(steps).toEqual(["sync .copy.new", "rename to copy", "sync ."]);
});

it("writes a file where directories cannot be synced, but reports a sync that fails", async () => {
  const writeDespite = (code: string): Promise<void> => {
    vi.mocked(fsyncSync)
      .mockReturnValueOnce()
      .mockThrowOnce(Object.assign(new Error(code), { code }));
    return writeAtomic(join(dir, "file"), (draft) => writeFileSync(draft, code));
  };
  await writeDespite("EINVAL");
  expect(readFileSync(join(dir, "file"), "utf8")).toBe("EINVAL");
  await expect(writeDespite("EIO")).rejects.toThrow("EIO");
});

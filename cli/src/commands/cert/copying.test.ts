import { chmodSync, chownSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { copyTo } from "./copying.ts";

it("keeps the owner and permissions of a key that it renews", () => {
  const dir = mkdtempSync(join(tmpdir(), "quorate-copying-"));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  const [issued, mounted] = [join(dir, "issued"), join(dir, "mounted")];
  writeFileSync(issued, "new", { mode: 0o600 });
  writeFileSync(mounted, "old");
  chmodSync(mounted, 0o640);
  if (process.getuid?.() === 0) chownSync(mounted, 1000, 1000);
  const { uid, gid, mode } = statSync(mounted);
  copyTo(dir, new Map([["mounted", issued]]));
  expect(statSync(mounted)).toMatchObject({ uid, gid, mode });
  expect(readFileSync(mounted, "utf8")).toBe("new");
});

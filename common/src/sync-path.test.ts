import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { syncPath } from "./sync-path.ts";

it("does not wait for the writer of a named pipe", () => {
  const folder = mkdtempSync(join(tmpdir(), "quorate-sync-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  execFileSync("mkfifo", [join(folder, "pipe")]);
  expect(() => syncPath(join(folder, "pipe"))).not.toThrow();
});

import { gzipSync } from "node:zlib";
import { expect, it } from "vitest";
import { memoryTerminal } from "../../../test-support/memory-terminal.ts";
import { runCli } from "../../program.ts";

it("import rejects a backup file and explains how to use it", async () => {
  const terminal = memoryTerminal({}, gzipSync('{"quorateBackup":1}\n'));
  expect(await runCli(["import", "--dry-run"], terminal)).toBe(2);
  expect(terminal.stderr()).toContain("For a backup, use `quorate backup restore`");
});

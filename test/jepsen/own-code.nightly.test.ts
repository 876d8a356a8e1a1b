import { spawnSync } from "node:child_process";
import { cpSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { installQuorate } from "../packages/quorate-package.ts";

const dir = mkdtempSync(join(tmpdir(), "quorate-own-code-"));
const installed = join(dir, "node_modules/quorate/jepsen-style");
const jepsen = join(installed, "../dist/checker/main.js");
const node = (args: string[], env = {}) =>
  spawnSync(process.execPath, args, { cwd: dir, env: { ...process.env, ...env }, encoding: "utf8" });

beforeAll(() => installQuorate(dir, ["better-sqlite3"]));
afterAll(() => rmSync(dir, { recursive: true, force: true }));

it.each([
  ["off", "illegal"],
  ["on", "ok"],
])("a counter under withLock, with paused clients and FENCE=%s, gets the verdict %s", (FENCE, verdict) => {
  cpSync(join(installed, "examples/tickets.mjs"), join(dir, "tickets.mjs"));
  const [, command = ""] =
    /quorate-jepsen (run .*)/.exec(readFileSync(join(dir, "tickets.mjs"), "utf8")) ?? [];
  const { stdout, stderr } = node([jepsen, ...command.split(" "), "--seed", "1", "--output", "json"], {
    FENCE,
  });
  expect(JSON.parse(stdout || "{}").verdict, stdout + stderr).toBe(verdict);
});

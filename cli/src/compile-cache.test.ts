import { mkdtempSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { enableCompileCache } from "./compile-cache.js";

let home: string;

beforeEach(() => {
  home = mkdtempSync(join(tmpdir(), "quorate-cache-"));
});

afterEach(() => {
  vi.restoreAllMocks();
  rmSync(home, { recursive: true, force: true });
});

/** The folder that Node.js is given in this environment. */
function folderIn(env: NodeJS.ProcessEnv): string | undefined {
  const enable = vi.fn<(folder: string) => void>();
  enableCompileCache(env, { enableCompileCache: enable });
  return enable.mock.lastCall?.[0];
}

it("uses a private folder in the user's cache directory", () => {
  expect(folderIn({ HOME: home })).toBe(join(home, ".cache", "quorate"));
  expect(folderIn({ HOME: "/nowhere", XDG_CACHE_HOME: home })).toBe(join(home, "quorate"));
  expect(statSync(join(home, "quorate")).mode & 0o777).toBe(0o700);
});

it("caches nothing when it is disabled or has no usable folder", () => {
  expect(folderIn({ HOME: home, NODE_DISABLE_COMPILE_CACHE: "1" })).toBeUndefined();
  expect(folderIn({})).toBeUndefined();
  expect(folderIn({ HOME: join(home, "missing") })).toBeUndefined();
  writeFileSync(join(home, "quorate"), "a file");
  expect(folderIn({ XDG_CACHE_HOME: home })).toBeUndefined();
});

it("does not load code from another user's directory", () => {
  vi.spyOn(process, "geteuid").mockReturnValue(statSync(home).uid + 1);
  expect(folderIn({ HOME: home })).toBeUndefined();
});

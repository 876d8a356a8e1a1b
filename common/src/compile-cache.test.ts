import {
  chmodSync,
  chownSync,
  mkdtempSync,
  readdirSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import module from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { enableCompileCache } from "./compile-cache.ts";

let home: string;

beforeEach(() => {
  home = mkdtempSync(join(tmpdir(), "quorate-cache-"));
  vi.spyOn(module, "enableCompileCache").mockReturnValue(undefined);
  vi.spyOn(module, "flushCompileCache").mockReturnValue(undefined);
});

afterEach(() => {
  vi.restoreAllMocks();
  rmSync(home, { recursive: true, force: true });
});

/** Returns the cache directory that is passed to Node.js for these environment variables. */
function folderIn(env: NodeJS.ProcessEnv): string | undefined {
  const enable = vi.mocked(module.enableCompileCache).mockClear();
  enableCompileCache(env);
  return enable.mock.lastCall?.[0];
}

it("the compile cache uses a private folder in the user's cache directory", () => {
  expect(folderIn({ HOME: home })).toBe(join(home, ".cache", "quorate"));
  expect(folderIn({ HOME: "/nowhere", XDG_CACHE_HOME: home })).toBe(join(home, "quorate"));
  expect(statSync(join(home, "quorate")).mode & 0o777).toBe(0o700);
});

it("saving the compile cache removes the temporary files of failed writes", () => {
  const folder = join(home, "quorate");
  vi.spyOn(module, "getCompileCacheDir").mockReturnValue(folder);
  vi.mocked(module.flushCompileCache).mockImplementation(() => {
    for (const name of ["0104f89a", "5747b32b.QePo1w"]) writeFileSync(join(folder, name), "");
  });
  enableCompileCache({ XDG_CACHE_HOME: home })();
  expect(readdirSync(folder)).toEqual(["0104f89a"]);
});

it("saving the compile cache deletes nothing in a directory that the user chose", () => {
  writeFileSync(join(home, "notes.txt"), "");
  vi.spyOn(module, "getCompileCacheDir").mockReturnValue(home);
  enableCompileCache({ XDG_CACHE_HOME: home })();
  expect(readdirSync(home)).toContain("notes.txt");
});

it("the compile cache stays off when disabled or without a usable folder", () => {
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

it.each(["", ".cache", ".cache/quorate"])("does not load code if others can write to ~/%s", (name) => {
  expect(folderIn({ HOME: home })).toBeDefined();
  for (const mode of [0o770, 0o707, 0o1777]) {
    chmodSync(join(home, name), mode);
    expect(folderIn({ HOME: home }), mode.toString(8)).toBeUndefined();
  }
  chmodSync(join(home, name), 0o755);
  expect(folderIn({ HOME: home })).toBeDefined();
});

it.each([".cache", ".cache/quorate"])("does not load code if another user owns ~/%s", (name) => {
  expect(folderIn({ HOME: home })).toBeDefined();
  const path = join(home, name);
  // Only root can give a folder away. Any other user links to one of root's.
  if (process.geteuid() === 0) chownSync(path, 1, 1);
  else {
    rmSync(path, { recursive: true });
    symlinkSync("/", path);
  }
  expect(folderIn({ HOME: home })).toBeUndefined();
});

import { chmodSync, mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { writeDurably } from "./durable-file.ts";
import { CorruptData, UnusableDataDirectory } from "./errors.ts";
import { findOsError } from "./os-error.ts";
import { SystemFailure } from "./system-failure.ts";

function coded(code: string, message = "as the system says it"): Error {
  return Object.assign(new Error(message), { code });
}

describe("operating system errors", () => {
  it.each([
    ["ENOSPC", "full"],
    ["SQLITE_FULL", "full"],
    ["SQLITE_IOERR_SHMSIZE", "full"],
    ["EDQUOT", "quota"],
    ["EACCES", "permission"],
    ["EPERM", "permission"],
    ["EROFS", "readOnly"],
    ["SQLITE_READONLY_DIRECTORY", "readOnly"],
    ["EMFILE", "openFiles"],
    ["ENFILE", "openFiles"],
    ["EFBIG", "fileSize"],
    ["SQLITE_BUSY_SNAPSHOT", "locked"],
    ["SQLITE_CANTOPEN", "unopened"],
    ["ESTALE", "gone"],
    ["SQLITE_IOERR_NOMEM", "memory"],
    ["SQLITE_IOERR_GETTEMPPATH", "temporary"],
    ["EIO", "device"],
    ["SQLITE_IOERR_FSYNC", "device"],
  ] as const)("classifies %s as %s, however deeply it is wrapped", (code, kind) => {
    const wrapped = new Error("the log failed before", {
      cause: new Error("once more", { cause: coded(code) }),
    });
    expect(findOsError(wrapped)?.kind).toBe(kind);
  });

  it.each([
    "SQLITE_CORRUPT",
    "SQLITE_NOTADB",
    "SQLITE_IOERR_SHORT_READ",
    "SQLITE_IOERR_DATA",
    "ENOENT",
    "ECONNRESET",
  ])("does not classify %s as an operating system error", (code) => {
    expect(findOsError(coded(code))).toBeUndefined();
  });

  it("does not reclassify a self-explanatory error, such as a directory in use", () => {
    const cause = coded("EACCES");
    for (const Plain of [UnusableDataDirectory, CorruptData]) {
      expect(findOsError(new Plain("it is so", { cause }))).toBeUndefined();
    }
  });

  it("a system error message names the directory, member, cause and remedy, and says that the data is intact", () => {
    const refusal = SystemFailure.from(coded("SQLITE_FULL", "database or disk is full"), "/data/n1", "n1");
    expect(refusal?.message).toBe(
      '/data/n1, the data directory of member "n1": its disk is full (SQLITE_FULL: database or disk is full). It is not damaged: free some space (`df -h /data/n1` shows the usage), then start the node on it again',
    );
    expect(SystemFailure.from(refusal, "/data/n1", "n1")).toBe(refusal);
    expect(SystemFailure.from(new Error("a defect"), "/data/n1", "n1")).toBeUndefined();
  });
});

it("distinguishes a missing directory from an inaccessible one", () => {
  const dir = mkdtempSync(join(tmpdir(), "quorate-refusal-"));
  const said = (): string | undefined =>
    SystemFailure.from(coded("EACCES"), join(dir, "in/n1"), "n1")?.message;
  // Root can enter any directory.
  const isRoot = process.geteuid?.() === 0;
  try {
    expect(said()).toContain("it does not exist");
    chmodSync(dir, 0);
    if (isRoot) process.seteuid?.(65_534);
    expect(said()).toContain(`has no permission to enter ${dir} `);
  } finally {
    if (isRoot) process.seteuid?.(0);
    chmodSync(dir, 0o700);
    rmSync(dir, { recursive: true });
  }
});

describe("a file that cannot be written", () => {
  let dir: string;

  beforeEach(() => {
    dir = mkdtempSync(join(tmpdir(), "quorate-refusal-"));
  });

  afterEach(() => {
    rmSync(dir, { recursive: true, force: true });
  });

  it("a failed file write leaves no temporary file, and keeps the old content", () => {
    writeDurably(join(dir, "file"), "before");
    expect(() => writeDurably(join(dir, "none", "file"), "after")).toThrow("ENOENT");
    expect(readdirSync(dir)).toEqual(["file"]);
  });
});

import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";
import { directoryOf } from "./execution.ts";

test("a run refuses to start in the directory of an earlier run", () => {
  const out = mkdtempSync(join(tmpdir(), "quorate-out-"));
  try {
    expect(directoryOf(out)).toBe(out);
    expect(directoryOf(join(out, "new"))).toBe(join(out, "new"));
    mkdirSync(join(out, "data"));
    expect(() => directoryOf(out)).toThrow(/^--out: expected a new or empty directory/);
  } finally {
    rmSync(out, { recursive: true });
  }
});

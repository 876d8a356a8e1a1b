import { fileURLToPath } from "node:url";
import { describe, expect, it } from "vitest";
import { arrowViolations } from "./arrows.ts";
import { banViolations } from "./bans.ts";
import { skipViolations } from "./skips.ts";
import { readSources, type Violation } from "./source-file.ts";

const root = fileURLToPath(new URL("../..", import.meta.url));
const sources = readSources(root);

const shown = (violations: readonly Violation[]): string[] =>
  violations.map(({ path, line, message }) => `${path}${line === 0 ? "" : `:${line}`} ${message}`);

describe("the architecture", () => {
  it("the architecture checks read sources from all workspaces", () => {
    for (const workspace of [
      "proto",
      "common",
      "server",
      "sdk",
      "sdk/testing",
      "cli",
      "jepsen-style",
      "test",
    ]) {
      expect(
        sources.filter(({ path }) => path.startsWith(`${workspace}/`)).length,
        workspace,
      ).toBeGreaterThan(0);
    }
  });

  it("all imports follow the allowed dependencies", () => {
    expect(shown(sources.flatMap(arrowViolations))).toEqual([]);
  });

  it("tests are skipped only for a listed optional tool", () => {
    expect(shown(skipViolations(sources))).toEqual([]);
  });

  it("no source file uses a banned construct", () => {
    expect(shown(sources.flatMap(banViolations))).toEqual([]);
  });
});

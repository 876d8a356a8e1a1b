import { readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { describe, expect, it } from "vitest";
import { arrowViolations } from "./arrows.ts";
import { banViolations } from "./bans.ts";
import { type DeclaredPackages, dependencyViolations } from "./dependencies.ts";
import { skipViolations } from "./skips.ts";
import { readSources, type Violation } from "./source-file.ts";

const root = fileURLToPath(new URL("../..", import.meta.url));
const sources = readSources(root);

/** Workspaces that ship as a bundle. */
const bundled: ReadonlySet<string> = new Set(["server", "cli"]);

const shown = (violations: readonly Violation[]): string[] =>
  violations.map(({ path, line, message }) => `${path}${line === 0 ? "" : `:${line}`} ${message}`);

function declaredPackages(): DeclaredPackages {
  const manifest = (folder: string): Record<string, Record<string, string>> =>
    JSON.parse(readFileSync(join(root, folder, "package.json"), "utf8"));
  const workspaces = ["proto", "common", "server", "sdk", "sdk/testing", "cli", "jepsen-style"];
  return new Map([
    ["", new Set(Object.keys(manifest("").devDependencies ?? {}))],
    ...workspaces.map((name) => {
      const { dependencies, optionalDependencies, peerDependencies, devDependencies } = manifest(name);
      // A bundle includes its dependencies, so they are not installed with it.
      return [
        name,
        new Set(
          Object.keys({
            ...dependencies,
            ...optionalDependencies,
            ...peerDependencies,
            ...(bundled.has(name) ? devDependencies : {}),
          }),
        ),
      ] as const;
    }),
  ]);
}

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

  it("workspaces import only declared packages", () => {
    const declared = declaredPackages();
    // The examples of the checker run in the project of a user, who installs what they import.
    const ours = sources.filter(({ path }) => path.includes("/") && !path.includes("jepsen-style/examples/"));
    expect(shown(ours.flatMap((file) => dependencyViolations(file, declared)))).toEqual([]);
  });

  it("tests are skipped only for a listed optional tool", () => {
    expect(shown(skipViolations(sources))).toEqual([]);
  });

  it("no source file uses a banned construct", () => {
    expect(shown(sources.flatMap(banViolations))).toEqual([]);
  });
});

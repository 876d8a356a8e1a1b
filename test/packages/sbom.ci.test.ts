import { execSync } from "node:child_process";
import { expect, it } from "vitest";
import { root } from "../cli/cli-run.ts";

it("the SBOM lists installed and bundled packages, and no build tools", () => {
  const sbom: { components: { name: string }[] } = JSON.parse(
    execSync("npm run --silent sbom", { cwd: root, encoding: "utf8" }),
  );
  const names = sbom.components.map(({ name }) => name);
  expect(names).toEqual(
    expect.arrayContaining(["better-sqlite3", "node-addon-api", "@grpc/grpc-js", "jose", "yaml", "preact"]),
  );
  // A dependency of minimatch, whose default entry point hides it.
  expect(names).toContain("brace-expansion");
  expect(names).not.toContain("vitest");
});

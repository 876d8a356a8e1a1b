import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { checkPackage, createPackageFromTarballData } from "@arethetypeswrong/core";
import { publint } from "publint";
import { expect, it, onTestFinished } from "vitest";
import { pack } from "./quorate-package.ts";

it.each([".", "./dist/sdk"] as const)(
  "publint and arethetypeswrong accept the package in %s",
  async (source) => {
    const folder = mkdtempSync(join(tmpdir(), "quorate-lint-"));
    onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
    const archive = new Uint8Array(readFileSync(await pack(source, folder)));
    const { messages } = await publint({ pack: { tarball: archive.buffer }, level: "warning" });
    // Only the sources use "imports", and the SDK's folder is also a package of its own.
    const isIntended = ({ code, path }) =>
      path[0] === "imports" || code === "NESTED_PACKAGE_JSON_FIELD_IGNORED";
    expect.soft(messages.filter((message) => !isIntended(message))).toEqual([]);
    const { problems } = await checkPackage(createPackageFromTarballData(archive));
    // The checker is an ES module.
    const isChecker = ({ kind, entrypoint }) => kind === "CJSResolvesToESM" && entrypoint === "./checker";
    expect(problems.filter((problem) => !isChecker(problem))).toEqual([]);
  },
);

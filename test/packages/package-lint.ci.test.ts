import { execFile } from "node:child_process";
import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { checkPackage, createPackageFromTarballData } from "@arethetypeswrong/core";
import { publint } from "publint";
import { expect, it, onTestFinished } from "vitest";
import { quorateArchive } from "./quorate-package.ts";

const root = join(import.meta.dirname, "../..");

async function pack(workspace: string): Promise<string> {
  const folder = mkdtempSync(join(tmpdir(), "quorate-lint-"));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  // `bundle.setup.ts` has built what the package's scripts would.
  await promisify(execFile)("npm", ["pack", "--ignore-scripts", "--pack-destination", folder], {
    cwd: join(root, workspace),
  });
  return join(folder, ...readdirSync(folder));
}

it.each([".", "proto", "sdk", "sdk/testing", "server", "cli", "jepsen-style"])(
  "publint and arethetypeswrong accept the package in %s",
  async (source) => {
    const archive = new Uint8Array(readFileSync(await (source === "." ? quorateArchive() : pack(source))));
    const { messages, pkg } = await publint({ pack: { tarball: archive.buffer }, level: "warning" });
    // Only a checkout has the files of the condition `quorate-workspace`.
    const published = messages.filter(({ path }) => !path.includes("quorate-workspace"));
    // This program exports nothing. publint takes the exports of the libraries in its bundle for its own.
    const isMistaken = ({ code, path }) =>
      code === "CJS_WITH_ESMODULE_DEFAULT_EXPORT" && path.includes("./memory");
    expect.soft(published.filter((message) => !isMistaken(message))).toEqual([]);
    const analysis = await checkPackage(createPackageFromTarballData(archive));
    // An entry point without a `require` condition is only for ES modules, and so for current resolvers.
    const problems = (analysis.types === false ? [] : analysis.problems).filter(
      (problem) =>
        !("entrypoint" in problem && ["node10", "node16-cjs"].includes(problem.resolutionKind)) ||
        pkg.exports?.[problem.entrypoint]?.require !== undefined,
    );
    expect(problems).toEqual([]);
  },
);

import { execFileSync } from "node:child_process";
import { cpSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { root } from "../cli/cli-run.ts";
import { recipesText } from "../docs/recipes-text.ts";
import { pack } from "./released.ts";
import { writeSampleData } from "./sample-data.ts";
import type { Surface } from "./surface.ts";

/**
 * Matches private, protected and symbol-keyed class members, which would make TypeScript treat two versions
 * of the same class as incompatible.
 */
const identities = /^\s*(?:#private;|(?:private|protected) [^;{]*;|\[inspectCustom\]\([^;]*\)[^;]*;)\n/gm;

/**
 * Records the current code as a released version: its names, types, protocol and documented programs, and
 * data that it wrote.
 */
export async function record(version: string, surface: Surface, work: string): Promise<void> {
  const folder = join(root, "test", "promises", "released", version);
  mkdirSync(folder);
  writeFileSync(join(folder, "surface.json"), `${JSON.stringify(surface, undefined, 1)}\n`);
  const parts = join(work, "interface");
  copyDeclarations(
    declarationsOfSdk(join(work, "declarations")),
    join(parts, "sdk"),
    "index.d.ts",
    new Set(),
  );
  cpSync(join(root, "proto", "quorate"), join(parts, "proto", "quorate"), { recursive: true });
  mkdirSync(join(parts, "docs"));
  for (const file of ["README.md", "docs/sdk.md"]) {
    cpSync(join(root, file), join(parts, "docs", file.replace("docs/", "")));
  }
  writeFileSync(join(parts, "docs", "recipes.md"), recipesText(join(root, "docs")));
  pack(parts, join(folder, "interface.tar.gz"));
  const sample = join(work, "sample");
  await writeSampleData(sample, version);
  pack(sample, join(folder, "data.tar.gz"));
}

/** Writes a declaration file for each of the SDK's modules, and returns their folder. It has those of `common` too. */
function declarationsOfSdk(out: string): string {
  const flags = [
    "--noEmit",
    "false",
    "--declaration",
    "--emitDeclarationOnly",
    "--rootDir",
    ".",
    "--outDir",
    out,
  ];
  execFileSync(process.execPath, ["node_modules/typescript/bin/tsc", ...flags], {
    cwd: root,
    stdio: "inherit",
  });
  cpSync(join(out, "common/src"), join(out, "sdk/src/common"), { recursive: true });
  return join(out, "sdk/src");
}

/** Copies a declaration file and, recursively, its imports. */
function copyDeclarations(from: string, to: string, file: string, copied: Set<string>): void {
  if (copied.has(file)) return;
  copied.add(file);
  // The copy has no package.json to resolve the SDK's subpath imports.
  const up = relative(dirname(file), ".") || ".";
  const text = readFileSync(join(from, file), "utf8")
    .replace(/"#(common\/[^"]+)"/g, `"${up}/$1.js"`)
    .replace(/(?<="\.[^"]+)\.ts"/g, '.js"');
  mkdirSync(dirname(join(to, file)), { recursive: true });
  writeFileSync(join(to, file), text.replace(identities, "").replace(/^\s*\/\*\*[\s\S]*?\*\/\n/gm, ""));
  for (const [, named = ""] of text.matchAll(/(?:from |import\()"(\.[^"]+)\.js"/g)) {
    copyDeclarations(from, to, relative(from, join(from, dirname(file), `${named}.d.ts`)), copied);
  }
}

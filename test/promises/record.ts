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
  copyDeclarations(join(root, "sdk", "dist"), join(parts, "sdk"), "index.d.ts", new Set());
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

/** Copies a declaration file and, recursively, its imports. */
function copyDeclarations(from: string, to: string, file: string, copied: Set<string>): void {
  if (copied.has(file)) return;
  copied.add(file);
  // The copy has no package.json to resolve the SDK's subpath imports.
  const up = relative(dirname(file), ".") || ".";
  const text = readFileSync(join(from, file), "utf8").replace(/"#(common\/[^"]+)"/g, `"${up}/$1.js"`);
  mkdirSync(dirname(join(to, file)), { recursive: true });
  writeFileSync(join(to, file), text.replace(identities, "").replace(/^\s*\/\*\*[\s\S]*?\*\/\n/gm, ""));
  for (const [, named = ""] of text.matchAll(/(?:from |import\()"(\.[^"]+)\.js"/g)) {
    copyDeclarations(from, to, relative(from, join(from, dirname(file), `${named}.d.ts`)), copied);
  }
}

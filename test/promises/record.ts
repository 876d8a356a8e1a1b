import { execFileSync } from "node:child_process";
import { cpSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { connect } from "@quorate/sdk";
import { root } from "../cli/cli-run.js";
import { contents } from "./data.js";
import { ETCD_EXPECTED } from "./etcd-data.js";
import { SingleNode } from "./node.js";
import { unpack } from "./released.js";
import type { Surface } from "./surface.js";

/**
 * Matches private, protected and symbol-keyed class members, which would make TypeScript treat two versions
 * of the same class as incompatible.
 */
const identities = /^\s*(?:#private;|(?:private|protected) [^;{]*;|\[inspectCustom\]\([^;]*\)[^;]*;)\n/gm;

/**
 * Records the current code as a released version: its names, types, protocol and documented programs, and the
 * data of version `last` after an upgrade to it.
 */
export async function record(version: string, last: string, surface: Surface, work: string): Promise<void> {
  const released = join(root, "test", "promises", "released");
  const folder = join(released, version);
  mkdirSync(folder);
  writeFileSync(join(folder, "surface.json"), `${JSON.stringify(surface, undefined, 1)}\n`);
  const parts = join(work, "interface");
  copyDeclarations(join(root, "sdk", "dist"), join(parts, "sdk"), "index.d.ts", new Set());
  cpSync(join(root, "proto", "quorate"), join(parts, "proto", "quorate"), { recursive: true });
  mkdirSync(join(parts, "docs"));
  for (const file of ["README.md", "docs/recipes.md", "docs/sdk.md"]) {
    cpSync(join(root, file), join(parts, "docs", file.replace("docs/", "")));
  }
  pack(parts, join(folder, "interface.tar.gz"));
  await recordData(join(released, last, "data.tar.gz"), version, join(work, "data"), folder);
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

/** Records the previous version's data after the current version has run on it. */
async function recordData(archive: string, version: string, into: string, folder: string): Promise<void> {
  unpack(archive, into);
  const expected = JSON.parse(readFileSync(join(into, "expected.json"), "utf8"));
  const node = await SingleNode.start(join(into, "data"), expected.made.flags.split(" "));
  const client = await connect(node.endpoint, { session: false });
  const found = await contents(client);
  await client.close();
  await node.stop("SIGTERM");
  const made = { ...expected.made, commit: version };
  writeFileSync(
    join(into, "expected.json"),
    `${JSON.stringify({ ...expected, ...found, made }, undefined, 1)}\n`,
  );
  // The backups in the archive were not written by this version, so they are not recorded for it.
  const etcdExpected = {
    ...JSON.parse(readFileSync(join(into, ETCD_EXPECTED), "utf8")),
    backups: { files: [] },
  };
  writeFileSync(join(into, ETCD_EXPECTED), `${JSON.stringify(etcdExpected, undefined, 1)}\n`);
  pack(into, join(folder, "data.tar.gz"), ["data", "expected.json", ETCD_EXPECTED]);
}

function pack(folder: string, archive: string, files: readonly string[] = ["."]): void {
  execFileSync("tar", ["-czf", archive, "-C", folder, ...files]);
}

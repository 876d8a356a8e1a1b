import { execFile } from "node:child_process";
import { cpSync, existsSync, mkdirSync, mkdtempSync, readdirSync, renameSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { installDependencies } from "./dependencies.ts";

const run = promisify(execFile);
const root = join(import.meta.dirname, "../..");

/** Keeps the archive for all tests of a run. `bundle.setup.ts` removes it. */
export const archiveFolder = join(root, "node_modules/.cache/quorate-archive");

/** Returns the archive of the `quorate` package, and packs it if no other test has. */
export async function quorateArchive(): Promise<string> {
  const archive = join(archiveFolder, "quorate.tgz");
  if (existsSync(archive)) return archive;
  mkdirSync(archiveFolder, { recursive: true });
  // Another test may be packing too, and must not find half an archive.
  const own = mkdtempSync(join(archiveFolder, "packing-"));
  // Skip the package's scripts, which would reassemble its files while another test packs them.
  // `bundle.setup.ts` has already assembled them.
  await run("npm", ["pack", "--ignore-scripts", "--pack-destination", own], { cwd: root });
  renameSync(join(own, ...readdirSync(own)), archive);
  return archive;
}

/**
 * Installs the packed `quorate` package in a folder, without the optional SQLite. `others` are
 * additional packages to install.
 */
export async function installQuorate(folder: string, others: readonly string[] = []): Promise<void> {
  const installed = join(folder, "node_modules/quorate");
  mkdirSync(installed, { recursive: true });
  await run("tar", ["-xzf", await quorateArchive(), "-C", installed, "--strip-components=1"]);
  for (const name of others) {
    cpSync(join(root, "node_modules", name), join(folder, "node_modules", name), { recursive: true });
  }
  installDependencies(["quorate", ...others], folder, root);
}

import { execFile } from "node:child_process";
import { cpSync, mkdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { installDependencies } from "./dependencies.ts";

const run = promisify(execFile);
const root = join(import.meta.dirname, "../..");

/** Packs the built package in `folder` of the checkout, and returns the archive, which is put into `destination`. */
export async function pack(folder: "." | "./dist/sdk", destination: string): Promise<string> {
  const args = ["pack", folder, "--ignore-scripts", "--json", "--pack-destination", destination];
  const { stdout } = await run("npm", args, { cwd: root, maxBuffer: 2 ** 24 });
  return join(destination, /"filename": "(.+?)"/.exec(stdout)?.[1] ?? "");
}

/**
 * Installs the packed `quorate` package in a folder, without the optional SQLite. `others` are
 * additional packages to install.
 */
export async function installQuorate(folder: string, others: readonly string[] = []): Promise<void> {
  const installed = join(folder, "node_modules/quorate");
  mkdirSync(installed, { recursive: true });
  const archive = await pack(".", folder);
  await run("tar", ["-xzf", archive, "-C", installed, "--strip-components=1"]);
  rmSync(archive);
  for (const name of others) {
    cpSync(join(root, "node_modules", name), join(folder, "node_modules", name), { recursive: true });
  }
  installDependencies(["quorate", ...others], folder, root);
}

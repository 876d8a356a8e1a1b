import { execFile } from "node:child_process";
import { cpSync, mkdirSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { installDependencies } from "./dependencies.js";

const run = promisify(execFile);
const root = join(import.meta.dirname, "../..");

/**
 * Packs the `quorate` package and installs it in a folder, without the optional SQLite. `others` are
 * additional packages to install.
 */
export async function installQuorate(folder: string, others: readonly string[] = []): Promise<void> {
  const installed = join(folder, "node_modules/quorate");
  mkdirSync(installed, { recursive: true });
  // Skip the package's scripts, which would reassemble its files while another test packs them.
  // `bundle.setup.ts` has already assembled them.
  await run("npm", ["pack", "--ignore-scripts", "--pack-destination", folder], { cwd: root });
  const [file = ""] = readdirSync(folder).filter((name) => /^quorate-\d.*\.tgz$/.test(name));
  await run("tar", ["-xzf", join(folder, file), "-C", installed, "--strip-components=1"]);
  for (const name of others) {
    cpSync(join(root, "node_modules", name), join(folder, "node_modules", name), { recursive: true });
  }
  installDependencies(["quorate", ...others], folder, root);
}

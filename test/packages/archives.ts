import { execFile } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { ownRuntime } from "./runtimes.ts";
import { use } from "./usage.ts";

const run = promisify(execFile);

/**
 * Installs each of a release's archives into an empty folder under `scratch`. Then acquires a lock and starts a test
 * cluster with each, and runs every command.
 *
 * @param archives The path of each archive, by package name.
 */
export async function tryArchives(
  archives: ReadonlyMap<string, string>,
  version: string,
  scratch: string,
): Promise<void> {
  for (const [sdk, archive] of archives) await install(join(scratch, sdk), [archive]);
  const folder = join(scratch, "quorate");
  const bin = (command: string): string => join(folder, "node_modules/.bin", command);
  for (const sdk of archives.keys()) {
    const programs = join(scratch, sdk);
    await use(ownRuntime, { server: bin("quorate"), command: bin("quorate"), programs, sdk });
    const program = `import { startCluster } from "${sdk}/testing"; await (await startCluster()).close();`;
    await run(process.execPath, ["--input-type=module", "-e", program], { cwd: programs });
  }
  for (const command of ["quorate", "quorate-server", "quorate-jepsen"]) {
    const { stdout } = await run(bin(command), ["--version"]);
    if (!stdout.includes(version)) throw new Error(`${command} --version prints ${stdout}, not ${version}`);
  }
  const faultTest = ["run", "--nemesis", "none", "--time-limit", "5", "--rate", "20"];
  await run(bin("quorate-jepsen"), faultTest, { cwd: folder });
}

async function install(folder: string, files: readonly string[]): Promise<void> {
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, "package.json"), '{ "private": true }');
  await run("npm", ["install", "--ignore-scripts", "--no-audit", "--no-fund", ...files], { cwd: folder });
}

import { execFile } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { ownRuntime } from "./runtimes.ts";
import { use } from "./usage.ts";

const run = promisify(execFile);

/**
 * Installs a release's archives into empty folders under `scratch`: one for the `quorate` package and one for
 * all other packages. Tests each installation by acquiring a lock, running every command and starting a test
 * cluster.
 *
 * @param archives The path of each archive, by package name.
 */
export async function tryArchives(
  archives: ReadonlyMap<string, string>,
  version: string,
  scratch: string,
): Promise<void> {
  const installations = [
    { name: "root", sdk: "quorate", testing: "quorate/testing" },
    { name: "scoped", sdk: "@quorate/sdk", testing: "@quorate/testing" },
  ];
  for (const { name, sdk, testing } of installations) {
    const folder = join(scratch, name);
    const own = [...archives].filter(([each]) => (each === "quorate") === (name === "root"));
    await install(
      folder,
      own.map(([, file]) => file),
    );
    const bin = (command: string): string => join(folder, "node_modules/.bin", command);
    const here = { cwd: folder };

    await use(ownRuntime, { server: bin("quorate"), command: bin("quorate"), programs: folder, sdk });
    for (const command of ["quorate", "quorate-server", "quorate-jepsen"]) {
      const { stdout } = await run(bin(command), ["--version"], here);
      if (!stdout.includes(version)) throw new Error(`${command} --version prints ${stdout}, not ${version}`);
    }
    await run(bin("quorate-jepsen"), ["run", "--nemesis", "none", "--time-limit", "5", "--rate", "20"], here);
    const program = `import { startCluster } from "${testing}"; await (await startCluster())[Symbol.asyncDispose]();`;
    await run(process.execPath, ["--input-type=module", "-e", program], here);
    console.log(`installed, took a lock and ran each command: ${own.map(([each]) => each).join(", ")}`);
  }
}

async function install(folder: string, files: readonly string[]): Promise<void> {
  mkdirSync(folder);
  writeFileSync(join(folder, "package.json"), '{ "private": true }');
  await run("npm", ["install", "--ignore-scripts", "--no-audit", "--no-fund", ...files], { cwd: folder });
}

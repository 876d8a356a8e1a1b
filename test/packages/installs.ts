import { execFile } from "node:child_process";
import { mkdirSync, mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { promisify } from "node:util";
import yargs from "yargs";
import { hideBin } from "yargs/helpers";
import { type Installation, install } from "./installation.js";
import { findRuntime, type Runtime } from "./runtimes.js";
import { use } from "./usage.js";

// `npm run installs`: installs and uses the packages in empty folders, under several versions of Node.js. It
// is not part of `npm test`, because it needs a registry and a POSIX shell, and compiles SQLite for each
// version.

const root = fileURLToPath(new URL("../../../", import.meta.url));
const run = promisify(execFile);

const { _: given } = await yargs(hideBin(process.argv))
  .scriptName("npm run installs --")
  .usage(
    "$0 [versions..]\n\nInstalls Quorate in empty folders, in each way there is, and uses it, under these versions of Node.js (default: 20 22 24). What it installs from the git URL is the last commit. Versions other than the one that runs it come from conda-forge, by micromamba.",
  )
  .example("$0 22 24", "only these")
  .strictOptions()
  .version(false)
  .parse();

/** Runs `npm pack`. Returns a function that maps an unscoped package name to its archive. */
async function pack(folder: string): Promise<(name: string) => string> {
  mkdirSync(folder);
  const workspaces = ["proto", "sdk", "server", "cli"].flatMap((each) => ["--workspace", each]);
  await run("npm", ["pack", ...workspaces, "--include-workspace-root", "--pack-destination", folder], {
    cwd: root,
  });
  const files = readdirSync(folder);
  return (name) => join(folder, files.find((file) => file.replace(/-\d.*/, "") === name) ?? name);
}

/**
 * Tries every installation method on one runtime, checks that the installations interoperate, and prints a
 * row for each.
 */
async function tryOut(packed: (name: string) => string, folder: string, runtime: Runtime): Promise<void> {
  const show = (what: string, { compilationSeconds, ...took }: Installation): void => {
    const [seconds, processor, megabytes] = [took.seconds, took.processorSeconds, took.megabytes].map(
      (figure) => figure.toFixed(0),
    );
    const sqlite = compilationSeconds.map((each) => `${each.toFixed(0)} s`).join(", ") || "–";
    console.log(
      `| ${runtime.version} | ${what} | ${seconds} s | ${processor} s | ${sqlite} | ${megabytes} MB |`,
    );
  };
  const command = (installed: string): string => join(installed, "node_modules/.bin/quorate");

  const clientFiles = ["quorate-proto", "quorate-sdk", "quorate-cli"].map(packed);
  const client = await install(runtime, join(folder, "client"), clientFiles);
  if (client.compilationSeconds.length > 0) throw new Error("a client alone has compiled something");
  show("SDK and command, from their archives", client);

  const server = await install(
    runtime,
    join(folder, "server"),
    ["quorate-server", "quorate-cli"].map(packed),
  );
  const programs = { programs: client.folder, sdk: "@quorate/sdk" };
  await use(runtime, { server: command(server.folder), command: command(client.folder), ...programs });
  show("server and command, from their archives", server);

  const cloned = await install(runtime, join(folder, "git"), [`git+${pathToFileURL(root).href}`]);
  const whole = command(cloned.folder);
  await use(runtime, { server: whole, command: whole, programs: cloned.folder, sdk: "quorate" });
  show("`quorate`, from a git URL", cloned);

  const home = join(folder, "global");
  const everywhere = await install(runtime, home, ["--global", "--prefix", home, packed("quorate")]);
  const known = join(home, "bin/quorate");
  await use(runtime, { server: known, command: known, ...programs });
  show("`quorate`, from its archive, with `--global`", everywhere);
}

const folder = mkdtempSync(join(tmpdir(), "quorate-installs-"));
try {
  const packed = await pack(join(folder, "packed"));
  console.log("| Node.js | Installed | Time | Processor time | Of that, each compilation of SQLite | Size |");
  console.log("| --- | --- | --- | --- | --- | --- |");
  for (const version of given.length === 0 ? ["20", "22", "24"] : given.map(String)) {
    const runtime = await findRuntime(version, folder).catch((error: unknown) => {
      console.log(
        `| ${version} | not tried: ${error instanceof Error ? error.message : error} | – | – | – | – |`,
      );
    });
    if (runtime !== undefined) await tryOut(packed, join(folder, runtime.version), runtime);
  }
} catch (error) {
  console.error(String(error));
  process.exitCode = 1;
} finally {
  rmSync(folder, { recursive: true, force: true, maxRetries: 5 });
}

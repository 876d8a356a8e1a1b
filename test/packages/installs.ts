import { execFile } from "node:child_process";
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { promisify } from "node:util";
import yargs from "yargs";
import { hideBin } from "yargs/helpers";
import { codeBlocks } from "../readme/code-block.js";
import { type Installation, install } from "./installation.js";
import { findRuntime, type Runtime, withoutCompiler, withPackageManager } from "./runtimes.js";
import { use } from "./usage.js";

// `npm run installs`: installs and uses the packages in empty folders, under several versions of Node.js. It
// is not part of `npm test`, because it needs a registry and a POSIX shell, and compiles SQLite on
// Node.js 20.

const root = fileURLToPath(new URL("../../../", import.meta.url));
const run = promisify(execFile);
const NPM_INSTALL = 'npm install "$@"';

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

/** Returns a page's commands that install `source`, changed to take it as an argument. */
function printedCommands(page: string, source: string): string {
  const block = codeBlocks(readFileSync(join(root, page), "utf8")).find(({ code }) => code.includes(source));
  if (block === undefined) throw new Error(`${page} does not install ${source}`);
  return block.code.replace(source, '"$@"').replace(/^npx .*$/gm, "");
}

/**
 * Tries every installation method on one version of Node.js, checks that the installations interoperate, and
 * prints a row for each. Only Node.js 20 gets a compiler.
 */
async function tryOut(packed: (name: string) => string, folder: string, node: Runtime): Promise<void> {
  const major = Number.parseInt(node.version.slice(1), 10);
  const machine = major === 20 ? node : await withoutCompiler(node, join(folder, "bin"));
  const npm = major >= 24 ? "npm@12" : "npm@11";
  const runtime = await withPackageManager(machine, npm, join(folder, "npm"));
  const show = (what: string, { compilationSeconds, ...took }: Installation, manager = npm): void => {
    const [seconds, processor, megabytes] = [took.seconds, took.processorSeconds, took.megabytes].map(
      (figure) => figure.toFixed(0),
    );
    const sqlite = compilationSeconds.map((each) => `${each.toFixed(0)} s`).join(", ") || "–";
    console.log(
      `| ${runtime.version} | ${what}, with ${manager} | ${seconds} s | ${processor} s | ${sqlite} | ${megabytes} MB |`,
    );
  };
  const command = (installed: string): string => join(installed, "node_modules/.bin/quorate");

  const clientFiles = ["quorate-proto", "quorate-sdk", "quorate-cli"].map(packed);
  const client = await install(runtime, join(folder, "client"), NPM_INSTALL, clientFiles);
  if (client.compilationSeconds.length > 0) throw new Error("a client alone has compiled something");
  show("SDK and command, from their archives", client);

  const server = await install(
    runtime,
    join(folder, "server"),
    NPM_INSTALL,
    ["quorate-server", "quorate-cli"].map(packed),
  );
  const programs = { programs: client.folder, sdk: "@quorate/sdk" };
  await use(runtime, { server: command(server.folder), command: command(client.folder), ...programs });
  show("server and command, from their archives", server);

  const useWhole = ({ folder: project }: Installation): Promise<void> =>
    use(runtime, { server: command(project), command: command(project), programs: project, sdk: "quorate" });

  const fromGit = printedCommands("README.md", "git+file:///path/to/quorate");
  const cloned = await install(runtime, join(folder, "git"), fromGit, [`git+${pathToFileURL(root).href}`]);
  await useWhole(cloned);
  show("`quorate`, from a git URL", cloned);

  const unpacked = await install(runtime, join(folder, "archive"), NPM_INSTALL, [packed("quorate")]);
  await useWhole(unpacked);
  show("`quorate`, from its archive", unpacked);

  if (major >= 24) {
    const withPnpm = await withPackageManager(machine, "pnpm@12", join(folder, "pnpm"));
    const add = printedCommands("docs/installation.md", "../quorate/quorate-[0-9]*.tgz");
    const added = await install(withPnpm, join(folder, "added"), add, [packed("quorate")]);
    await useWhole(added);
    show("`quorate`, from its archive", added, "pnpm@12");
  }

  const home = join(folder, "global");
  const everywhere = await install(runtime, home, NPM_INSTALL, [
    "--global",
    "--prefix",
    home,
    packed("quorate"),
  ]);
  const known = join(home, "bin/quorate");
  await use(runtime, { server: known, command: known, ...programs });
  show("`quorate`, from its archive, globally", everywhere);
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

import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { root } from "../cli/cli-run.ts";
import { codeBlocks } from "../readme/code-block.ts";
import { type Installation, install } from "./installation.ts";
import { useFromNext } from "./next-app.ts";
import { pack } from "./quorate-package.ts";
import { ownRuntime, type Runtime, withoutCompiler, withPackageManager } from "./runtimes.ts";
import { useWithTools } from "./tools.ts";
import { use } from "./usage.ts";

// `npm run installs [PART…]`: installs and uses the packages in empty folders, on a PATH without a compiler.
// A git URL installs the last commit. It is not part of `npm test`, because it needs a registry and a POSIX
// shell.

const NPM_INSTALL = 'npm install "$@"';

/** The paths of the two archives. */
type Archives = Readonly<Record<"quorate" | "sdk", string>>;

/** Returns a page's commands that install `source`, changed to take it as an argument. */
function printedCommands(page: string, source: string): string {
  const block = codeBlocks(readFileSync(join(root, page), "utf8")).find(({ code }) => code.includes(source));
  if (block === undefined) throw new Error(`${page} does not install ${source}`);
  return block.code.replace(source, '"$@"').replace(/^npx .*$/gm, "");
}

function show(manager: string, what: string, { seconds, processorSeconds, megabytes }: Installation): void {
  const figures = `${seconds.toFixed(0)} s | ${processorSeconds.toFixed(0)} s | ${megabytes.toFixed(0)} MB`;
  console.log(`| ${what} | ${manager} | ${figures} |`);
}

function command(project: string): string {
  return join(project, "node_modules/.bin/quorate");
}

/** Uses the package `quorate` of an installation. */
function useWhole(runtime: Runtime, { folder: project }: Installation): Promise<void> {
  return use(runtime, {
    server: command(project),
    command: command(project),
    programs: project,
    sdk: "quorate",
  });
}

/** Tries every installation method with one version of npm, and checks that the installations interoperate. */
async function tryNpm(npm: string, packed: Archives, folder: string, machine: Runtime): Promise<void> {
  const runtime = await withPackageManager(machine, npm, join(folder, "npm"));

  const client = await install(runtime, join(folder, "client"), NPM_INSTALL, [packed.sdk]);
  const programs = { programs: client.folder, sdk: "@quorate/sdk" };
  show(npm, "`@quorate/sdk`, from its archive", client);

  const fromGit = printedCommands("README.md", "git+file:///path/to/quorate");
  const cloned = await install(runtime, join(folder, "git"), fromGit, [`git+${pathToFileURL(root).href}`]);
  await useWhole(runtime, cloned);
  show(npm, "`quorate`, from a git URL", cloned);

  const unpacked = await install(runtime, join(folder, "archive"), NPM_INSTALL, [packed.quorate]);
  await useWhole(runtime, unpacked);
  show(npm, "`quorate`, from its archive", unpacked);

  const home = join(folder, "global");
  const everywhere = await install(runtime, home, NPM_INSTALL, [
    "--global",
    "--prefix",
    home,
    packed.quorate,
  ]);
  const known = join(home, "bin/quorate");
  await use(runtime, { server: known, command: known, ...programs });
  show(npm, "`quorate`, from its archive, globally", everywhere);
}

async function tryPnpm(packed: Archives, folder: string, machine: Runtime): Promise<void> {
  const pnpm = "pnpm@12";
  const runtime = await withPackageManager(machine, pnpm, join(folder, "pnpm"));
  const add = printedCommands("docs/installation.md", "../quorate/quorate-[0-9]*.tgz");
  const added = await install(runtime, join(folder, "added"), add, [packed.quorate]);
  await useWhole(runtime, added);
  show(pnpm, "`quorate`, from its archive", added);
}

async function tryNext(packed: Archives, folder: string): Promise<void> {
  const app = await install(ownRuntime, folder, NPM_INSTALL, [packed.quorate, "next", "react", "react-dom"]);
  await useFromNext(ownRuntime, app.folder);
  show("npm", "`quorate` and Next.js", app);
}

async function tryTools(packed: Archives, folder: string): Promise<void> {
  const tools = ["jest", "esbuild", "typescript", "@types/node"];
  const app = await install(ownRuntime, folder, NPM_INSTALL, [packed.quorate, ...tools]);
  await useWithTools(app.folder);
  show("npm", "`quorate`, Jest, esbuild and TypeScript", app);
}

const parts = ["npm@11", "npm@12", "pnpm", "next", "tools"];
const chosen = process.argv.length > 2 ? process.argv.slice(2) : parts;
const folder = mkdtempSync(join(tmpdir(), "quorate-installs-"));
try {
  if (!chosen.every((part) => parts.includes(part))) throw new Error(`the parts are ${parts.join(", ")}`);
  const packed = { quorate: await pack(".", folder), sdk: await pack("./dist/sdk", folder) };
  const machine = await withoutCompiler(ownRuntime, join(folder, "bin"));
  console.log("| Installed | With | Time | Processor time | Size |");
  console.log("| --- | --- | --- | --- | --- |");
  for (const part of chosen) {
    if (part === "next") await tryNext(packed, join(folder, part));
    else if (part === "tools") await tryTools(packed, join(folder, part));
    else if (part === "pnpm") await tryPnpm(packed, join(folder, part), machine);
    else await tryNpm(part, packed, join(folder, part), machine);
  }
} catch (error) {
  console.error(String(error));
  process.exitCode = 1;
} finally {
  rmSync(folder, { recursive: true, force: true, maxRetries: 5 });
}

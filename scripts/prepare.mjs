// Makes a clean clone ready to run: checks Node, installs the dependencies when package-lock.json changed,
// compiles. Plain JavaScript without dependencies, because it runs before there are any.
import { createHash } from "node:crypto";
import { chmodSync, existsSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { fileURLToPath } from "node:url";
import { leadsTo, linkParts } from "./parts.mjs";
import { say, step } from "./steps.mjs";

/** The oldest supported major version of Node.js. Must match "engines" in package.json. */
const nodeMinimum = 26;

const root = join(dirname(fileURLToPath(import.meta.url)), "..");
const modules = join(root, "node_modules");
const stamp = join(modules, ".quorate-lock-sha256");
const windows = process.platform === "win32";

checkNode();
const lock = readFileSync(join(root, "package-lock.json"));
if (!installed(lock)) await install(lock);
if (!(await compile())) process.exit(1);
if (!windows) linkCommands();
linkParts(root);

function checkNode() {
  if (Number.parseInt(process.versions.node, 10) >= nodeMinimum) return;
  fail(`Quorate needs Node.js ${nodeMinimum} or newer; this is Node.js ${process.versions.node}.`);
}

/**
 * Whether node_modules matches the lock file, according to this script's stamp file or npm's installation
 * record.
 */
function installed(lock) {
  // npm leaves this package out if it runs install scripts on a machine without make or Python.
  if (!existsSync(join(modules, "better-sqlite3"))) return false;
  // After a manual `npm install`, the stamp file may be stale although everything is installed.
  if (existsSync(stamp) && readFileSync(stamp, "utf8") === sha256(lock)) return true;
  const record = join(modules, ".package-lock.json");
  if (!existsSync(record)) return false;
  const wanted = JSON.parse(lock.toString("utf8")).packages;
  const present = JSON.parse(readFileSync(record, "utf8")).packages;
  for (const [path, entry] of Object.entries(wanted)) {
    // The root and the workspaces are not installed, and optional packages may be for other platforms.
    if (!path.startsWith("node_modules/") || entry.optional || entry.link) continue;
    if (present[path]?.version !== entry.version) return false;
  }
  writeFileSync(stamp, sha256(lock));
  return true;
}

/**
 * No dependency needs its install script. From a lock file, npm would run node-gyp for better-sqlite3, and
 * drop that package on a machine without make or Python.
 */
async function install(lock) {
  const isInstalled = await step({ name: "installing dependencies", note: "npm ci" }, (run) =>
    run("npm", ["ci", "--ignore-scripts", "--no-audit", "--no-fund"], { cwd: root }),
  );
  if (!isInstalled) fail("npm ci failed; its own message is above.");
  writeFileSync(stamp, sha256(lock));
}

/** Compiles and bundles whatever has changed, and resolves with whether that succeeded. */
async function compile() {
  const steps = [
    { name: "compiling TypeScript", args: [join(modules, "typescript", "bin", "tsc"), "-b"] },
    { name: "bundling the server and the command line", args: [join(root, "scripts", "bundle.mjs")] },
  ];
  for (const { name, args } of steps) {
    if (await step({ name }, (run) => run(process.execPath, args, { cwd: root }))) continue;
    say(`${name} failed; the errors are above.`);
    return false;
  }
  return true;
}

/**
 * Creates the links that `npx quorate` needs. npm skips them at install time, because the commands are not
 * compiled yet.
 */
function linkCommands() {
  for (const workspace of ["cli", "server", "jepsen-style"]) {
    const { bin = {} } = JSON.parse(readFileSync(join(root, workspace, "package.json"), "utf8"));
    for (const [name, file] of Object.entries(bin)) {
      const target = join(root, workspace, file);
      if (!existsSync(target)) continue;
      chmodSync(target, 0o755);
      const link = join(modules, ".bin", name);
      if (leadsTo(link, target)) continue;
      rmSync(link, { force: true });
      symlinkSync(relative(dirname(link), target), link);
    }
  }
}

function sha256(bytes) {
  return createHash("sha256").update(bytes).digest("hex");
}

function fail(message) {
  say(message);
  process.exit(1);
}

// Makes a clone ready to run its bundles: installs the dependencies if package-lock.json has changed, and builds
// `dist` if a source has changed. `--types` also builds the declarations, which takes longer than the code.
// It is plain JavaScript without dependencies, because it runs before there are any, and on any Node.js.
import { spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import {
  constants,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";

/** The files and folders that `dist` is built from. */
const inputs = [
  ...["proto", "common", "server", "sdk", "sdk/testing", "cli", "jepsen-style"].map((name) => `${name}/src`),
  ...["server/console", "scripts", "tsdown.config.ts", "tsconfig.json", "package.json", "package-lock.json"],
  ...["sdk/README.md", "CHANGELOG.md", "LICENSE"],
];

process.chdir(fileURLToPath(new URL("..", import.meta.url)));
const { npm_lifecycle_event: event, npm_package_resolved: gitUrl, npm_config_loglevel: level } = process.env;

requireNode();
// npm runs `prepare` itself, after it has installed the dependencies.
if (event !== "prepare" && !isInstalled()) install();
build(process.argv.includes("--types") ? ["code", "types"] : ["code"]);
if (process.platform !== "win32") linkCommands();

function requireNode() {
  const oldest = Number(readJson("package.json").engines.node.replace(">=", ""));
  if (Number.parseInt(process.versions.node, 10) >= oldest) return;
  fail(`Quorate needs Node.js ${oldest} or newer; this is Node.js ${process.versions.node}.`);
}

/** Whether npm's record of node_modules matches the lock file. */
function isInstalled() {
  // npm leaves better-sqlite3 out if it runs install scripts on a machine without make or Python.
  if (!existsSync("node_modules/better-sqlite3") || !existsSync("node_modules/.package-lock.json"))
    return false;
  const present = readJson("node_modules/.package-lock.json").packages;
  // The root and the workspace are not installed, and optional packages may be for other platforms.
  return Object.entries(readJson("package-lock.json").packages).every(
    ([path, { version, optional, link }]) =>
      !path.startsWith("node_modules/") || optional || link || present[path]?.version === version,
  );
}

/** No dependency needs its install script. */
function install() {
  run("installing dependencies", "npm", ["ci", "--ignore-scripts", "--no-audit", "--no-fund"]);
}

/** Builds those of the parts of tsdown.config.ts that are not current. */
function build(parts) {
  const hash = hashOf(inputs);
  const stampOf = (part) => `dist/.${part}-${hash}`;
  if (!existsSync(stampOf("code"))) rmSync("dist", { recursive: true, force: true });
  const outdated = parts.filter((part) => !existsSync(stampOf(part)));
  if (outdated.length === 0) return;
  const bundler = "node_modules/tsdown/dist/run.mjs";
  if (!existsSync(bundler)) {
    // npm passes `--global` on when it prepares a git dependency, and then skips the clone's dependencies.
    const fromGit =
      "run `npm pack` with the git URL, then `npm install --global` with the file that it makes";
    const isGlobal = process.env.npm_config_global === "true";
    fail(`the bundler is missing: ${isGlobal ? `${fromGit}; in a checkout, ` : ""}run \`npm ci\` first`);
  }
  run("building", process.execPath, [
    bundler,
    "--log-level",
    "warn",
    ...outdated.flatMap((part) => ["--filter", part]),
  ]);
  mkdirSync("dist", { recursive: true });
  for (const part of outdated) writeFileSync(stampOf(part), "");
}

/** Puts the commands into node_modules/.bin, as an installation would. */
function linkCommands() {
  for (const [name, file] of Object.entries(readJson("package.json").bin)) {
    const link = `node_modules/.bin/${name}`;
    if (existsSync(link)) continue;
    rmSync(link, { force: true });
    symlinkSync(`../../${file}`, link);
  }
}

/** Hashes the names and contents of files, apart from tests. */
function hashOf(paths) {
  const hash = createHash("sha1");
  const files = paths.flatMap((path) => (statSync(path).isDirectory() ? filesIn(path) : path));
  for (const file of files.sort()) hash.update(`${file}\0`).update(readFileSync(file));
  return hash.digest("hex");
}

function filesIn(folder) {
  return readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((item) => item.isFile() && !/\.test[.-]|\.md$/.test(item.name))
    .map((item) => join(item.parentPath, item.name));
}

/** Runs a step. Its output goes to stderr, which leaves stdout to the program that runs afterwards. */
function run(step, command, args) {
  say(step);
  const shell = process.platform === "win32" && command === "npm";
  const { status } = spawnSync(command, args, { shell, stdio: ["ignore", 2, 2] });
  if (status !== 0) fail(`${step} failed; the errors are above.`);
}

/** npm hides the output of a git dependency's scripts, so this then also writes to the terminal, if there is one. */
function say(message) {
  process.stderr.write(`quorate: ${message}\n`);
  if (gitUrl === undefined || level === "silent") return;
  try {
    writeFileSync("/dev/tty", `\rquorate: ${message}\n`, { flag: constants.O_WRONLY });
  } catch {
    // The installation does not depend on the message.
  }
}

function fail(message) {
  say(message);
  process.exit(1);
}

function readJson(path) {
  return JSON.parse(readFileSync(path, "utf8"));
}

// Copies the CLI, the server and the SDK into `packages`, which makes up the package `quorate`. npm runs this
// before packing, including for a git dependency. It also runs as `prepare` after each install in a checkout,
// where it does nothing.
import { spawnSync } from "node:child_process";
import { constants, cpSync, existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { fileURLToPath } from "node:url";
import { parts } from "./parts.mjs";

const root = join(dirname(fileURLToPath(import.meta.url)), "..");
const target = join(root, "packages");

// npm sets this variable only when it installs the package as a dependency or packs it.
if (process.env.npm_lifecycle_event !== "prepare" || process.env.npm_package_resolved !== undefined) {
  announce("compiling, which usually takes less than a minute…");
  build();
  rmSync(target, { recursive: true, force: true });
  for (const [name, folder] of Object.entries(parts)) copy(join(root, folder), join(target, name));
  announce("compiled.");
}

/**
 * Tells the user of `npm install git+…` what takes so long. npm hides the output of a dependency's scripts,
 * so this writes to the terminal, if there is one.
 */
function announce(message) {
  const { npm_package_resolved: source, npm_config_loglevel: level } = process.env;
  if (source === undefined || level === "silent") return;
  try {
    writeFileSync("/dev/tty", `\rquorate: ${message}\n`, { flag: constants.O_WRONLY });
  } catch {
    // The installation does not depend on the message.
  }
}

function build() {
  const compiler = join(root, "node_modules/typescript/bin/tsc");
  if (!existsSync(compiler)) {
    // npm passes `--global` on when it prepares a git dependency. It then skips the clone's dependencies, and
    // links to a temporary directory that it deletes.
    const fromGit =
      "run `npm pack` with the git URL, then `npm install --global` with the file that it makes";
    const isGlobal = process.env.npm_config_global === "true";
    fail(`the compiler is missing: ${isGlobal ? `${fromGit}; in a checkout, ` : ""}run \`npm ci\` first`);
  }
  for (const args of [[compiler, "-b", ...Object.values(parts)], [join(root, "scripts/bundle.mjs")]]) {
    if (spawnSync(process.execPath, args, { cwd: root, stdio: "inherit" }).status !== 0) {
      fail("Quorate could not be compiled; the error is above");
    }
  }
}

/** Copies the folders that are included when a package is published separately. */
function copy(from, to) {
  const { version, type, files } = JSON.parse(readFileSync(join(from, "package.json"), "utf8"));
  const folders = files.filter((name) => !name.startsWith("!") && !name.endsWith(".md"));
  for (const name of folders) {
    cpSync(join(from, name), join(to, name), {
      recursive: true,
      filter: (path) => name !== "dist" || !/\.(map|tsbuildinfo)$|\.test-/.test(path),
    });
  }
  writeFileSync(join(to, "package.json"), `${JSON.stringify({ version, type })}\n`);
  if (folders.includes("dist")) {
    linkImports(join(to, "dist"), (entry, isDeclaration) =>
      isDeclaration ? entry.types.replace(/\.d\.(m?)ts$/, ".$1js") : (entry.default ?? entry),
    );
  }
  if (folders.includes("commonjs")) {
    linkImports(join(to, "commonjs"), ({ require }, isDeclaration) =>
      isDeclaration ? require.types.replace(/\.d\.ts$/, ".js") : require.default,
    );
  }
}

/**
 * Rewrites imports between the packages to relative paths, because their names do not resolve inside
 * `quorate`. `select` picks the file from an entry of `exports`.
 */
function linkImports(folder, select) {
  for (const file of readdirSync(folder, { withFileTypes: true, recursive: true })) {
    if (!/\.(js|d\.ts)$/.test(file.name)) continue;
    const path = join(file.parentPath, file.name);
    const text = readFileSync(path, "utf8");
    // Not every resolver reads the `imports` of a nested package.json.
    const common = `./${relative(file.parentPath, join(folder, "common")).replaceAll("\\", "/")}`;
    const local = text.replace(/(?<=\bfrom |\bimport[ (])"#common\/([^"]+)"/g, `"${common}/$1.js"`);
    const linked = local.replace(
      /(?<=\bfrom |\brequire\(|\bimport\(|\bimport\.meta\.resolve\()"@quorate\/([\w-]+)(\/[^"]+)?"/g,
      (_, name, entry = "") => {
        const selected = select(exportOf(name, `.${entry}`), file.name.endsWith(".d.ts"));
        const place = relative(file.parentPath, join(target, name, selected));
        return JSON.stringify(place.replaceAll("\\", "/"));
      },
    );
    if (linked !== text) writeFileSync(path, linked);
  }
}

/** Looks up an entry point of a package: its file, or its files by condition. */
function exportOf(name, entry) {
  if (!Object.hasOwn(parts, name))
    fail(`@quorate/${name} is imported, but is no part of the package quorate`);
  const { exports } = JSON.parse(readFileSync(join(root, parts[name], "package.json"), "utf8"));
  if (exports === undefined) return entry;
  return exports[entry] ?? fail(`@quorate/${name} does not export ${entry}`);
}

function fail(message) {
  process.stderr.write(`quorate: ${message}\n`);
  process.exit(1);
}

import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, realpathSync, rmSync, statSync, symlinkSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { loadSqlitePackage } from "./sqlite-package.js";

const unbuilt = `Could not locate the bindings file. Tried:${"\n → a/long/path".repeat(100)}`;

/** Returns `require` in a project with these packages. Each works, or fails with the given message. */
function projectWith(packages: Record<string, string>) {
  const project = realpathSync(mkdtempSync(join(tmpdir(), "quorate sqlite-")));
  onTestFinished(() => rmSync(project, { recursive: true }));
  for (const [name, outcome] of Object.entries(packages)) {
    const folder = join(project, "node_modules", name);
    mkdirSync(folder, { recursive: true });
    writeFileSync(join(folder, "package.json"), "{}");
    const open = outcome === "works" ? "" : `throw new Error(${JSON.stringify(outcome)})`;
    const source = `module.exports = class { static name = "${name}"; constructor() { ${open} } close() {} };`;
    writeFileSync(join(folder, "index.js"), source);
  }
  return createRequire(join(project, "main.js"));
}

it.each([
  [9, "better-sqlite3"],
  [10, "better-sqlite3-13"],
])("with Node-API %d, the server loads %s", (nodeApi, name) => {
  const load = projectWith({ "better-sqlite3": "works", "better-sqlite3-13": "works" });
  expect(loadSqlitePackage(nodeApi, load).Database.name).toBe(name);
});

it("version 12 serves where the binary of version 13 does not load", () => {
  const load = projectWith({ "better-sqlite3": "works", "better-sqlite3-13": "GLIBC_2.34 not found" });
  expect(loadSqlitePackage(10, load).Database.name).toBe("better-sqlite3");
});

it("after a skipped install script, the error is one line with the command that builds the package", () => {
  expect(() => loadSqlitePackage(9, projectWith({ "better-sqlite3": unbuilt }))).toThrow(
    /^.*install script has not run\. Run `npm run build-release --prefix '.*quorate sqlite-.*better-sqlite3'`.*$/,
  );
});

it("after an upgrade from Node.js 20, the error advises the version that needs no compiler", () => {
  const load = projectWith({ "better-sqlite3": "NODE_MODULE_VERSION 115" });
  expect(() => loadSqlitePackage(10, load)).toThrow(
    "`npm install better-sqlite3-13@npm:better-sqlite3@13 --ignore-scripts --no-save`",
  );
});

it("follows a linked package, as pnpm installs it, right after the process has examined a pipe", () => {
  const store = dirname(
    projectWith({ "better-sqlite3": "works", bindings: "works" }).resolve("better-sqlite3"),
  );
  writeFileSync(join(store, "index.js"), 'module.exports = require("bindings");');
  const load = projectWith({ other: "works" });
  const modules = join(load.resolve("other"), "../..");
  symlinkSync(store, join(modules, "better-sqlite3"));
  execFileSync("mkfifo", [join(modules, "pipe")]);
  statSync(join(modules, "pipe"));
  expect(loadSqlitePackage(9, load).Database.name).toBe("bindings");
});

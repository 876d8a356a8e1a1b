import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { loadSqlitePackage } from "./sqlite-package.ts";

it("if the binary does not load, the error is one line with the command that compiles another", () => {
  const project = realpathSync(mkdtempSync(join(tmpdir(), "quorate sqlite-")));
  onTestFinished(() => rmSync(project, { recursive: true }));
  const folder = join(project, "node_modules/better-sqlite3");
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, "package.json"), "{}");
  const message = JSON.stringify("GLIBC_2.34 not found\nRequire stack:\n- binding.js");
  writeFileSync(join(folder, "index.js"), `module.exports = function () { throw new Error(${message}); };`);

  expect(() => loadSqlitePackage(createRequire(join(project, "main.js")))).toThrow(
    /^.*GLIBC_2.34 not found\. Run `npm run build-release --prefix '.*quorate sqlite-.*better-sqlite3'`.*$/,
  );
});

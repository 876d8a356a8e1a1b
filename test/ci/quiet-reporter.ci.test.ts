import { execFile } from "node:child_process";
import {
  existsSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { root } from "../cli/cli-run.ts";

const inTests = (path) => JSON.stringify(join(root, "test", path));

/** Runs these test files in a project of their own, with the reporter and the setup of the unit tests. */
async function runTests(files) {
  const project = mkdtempSync(join(tmpdir(), "quorate-reporter-"));
  onTestFinished(() => rmSync(project, { recursive: true, force: true }));
  symlinkSync(join(root, "node_modules"), join(project, "node_modules"));
  const config = `export default { cacheDir: "cache", test: { globals: true, silent: "passed-only",
    reporters: [${inTests("ci/quiet-reporter.ts")}],
    setupFiles: [${inTests("ci/node-logs.setup.ts")}, ${inTests("ci/warnings.setup.ts")}] } };`;
  for (const [name, text] of Object.entries({ ...files, "vitest.config.mjs": config }))
    writeFileSync(join(project, name), text);
  const vitest = [join(root, "node_modules/vitest/vitest.mjs"), "run"];
  const env = { PATH: process.env.PATH, CI: "true" };
  const { isOk, output } = await new Promise((resolve) =>
    execFile(process.execPath, vitest, { cwd: project, env }, (error, stdout, stderr) =>
      resolve({ isOk: error === null, output: stdout + stderr }),
    ),
  );
  const results = join(project, "test-results");
  return {
    isOk,
    output,
    kept: existsSync(results) ? readdirSync(results).map((name) => join(results, name)) : [],
  };
}

const startsServer = (ending) => `import { runServer } from ${inTests("cluster/server-run.ts")};
  it("starts a server", async () => {
    console.log("chatter ${ending === "" ? "of success" : "of failure"}");
    await runServer(["--name", "n1", "--no-such-flag"]);
    ${ending}
  });`;

it("a passing run prints no test's output, and keeps nothing", async () => {
  const { isOk, output, kept } = await runTests({ "good.test.mjs": startsServer("") });
  expect({ isOk, kept }, output).toEqual({ isOk: true, kept: [] });
  expect(output).not.toMatch(/chatter|good\.test/);
});

it("a failed run prints and keeps the errors and logs of the failed files only", async () => {
  const { isOk, output, kept } = await runTests({
    "good.test.mjs": startsServer(""),
    "bad.test.mjs": startsServer('expect("found").toBe("wanted");'),
    "warning.test.mjs": 'it("warns", () => process.emitWarning("unasserted")); it("is innocent", () => {});',
  });
  expect(isOk).toBe(false);
  expect(output, "a pipe gets no colour codes").not.toContain("\x1b");
  expect(output).toContain("chatter of failure");
  expect(output).not.toContain("chatter of success");
  expect(readdirSync(kept[0]).sort()).toEqual(["bad.test.mjs", "report.txt"]);
  const [log] = readdirSync(join(kept[0], "bad.test.mjs"));
  expect(readFileSync(join(kept[0], "bad.test.mjs", log), "utf8")).toContain("no-such-flag");
  const report = readFileSync(join(kept[0], "report.txt"), "utf8");
  expect(report).toMatch(/FAIL bad\.test\.mjs > starts a server\n.*expected 'found' to be 'wanted'/);
  expect(report).toMatch(/FAIL warning\.test\.mjs > warns\n.*Warning: unasserted/s);
  expect(report).not.toContain("innocent");
});

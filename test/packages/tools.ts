import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { withDevCluster } from "./usage.ts";

const run = promisify(execFile);

const jestTest = `const { connect } = require("quorate");
const { startCluster } = require("quorate/testing");

test("takes a lock", async () => {
  const cluster = await startCluster();
  const quorate = await connect(cluster.endpoints, { busyForMs: 60_000 });
  expect(await quorate.withLock("/l", () => "held")).toBe("held");
  await quorate.close();
  await cluster.close();
}, 60_000);`;

const application = `import { connect, QuorateError } from "quorate";

const endpoints = process.env.QUORATE_ENDPOINTS ?? "";
void connect(endpoints).then(async (quorate) => {
  console.log(await quorate.withLock("/l", () => "held"));
  await quorate.close();
  await connect(endpoints, { busyForMs: 60_000 }).then(
    (busy) => busy.close(),
    (error) => console.log(error instanceof QuorateError && error.message),
  );
});`;

/** Uses the package in `project` from Jest without flags, and from TypeScript and esbuild with either module format. */
export async function useWithTools(project: string): Promise<void> {
  const bin = (name: string): string => join(project, "node_modules/.bin", name);
  const here = { cwd: project };
  writeFileSync(join(project, "lock.test.js"), jestTest);
  await run(bin("jest"), [], here);
  for (const file of ["compiled.mts", "compiled.cts"]) writeFileSync(join(project, file), application);
  await run(bin("tsc"), ["--module", "nodenext", "--types", "node", "compiled.mts", "compiled.cts"], here);
  const banner =
    'import { createRequire } from "node:module"; const require = createRequire(import.meta.url);';
  const bundling = ["compiled.mts", "--bundle", "--platform=node"];
  await run(bin("esbuild"), [...bundling, "--outfile=bundled.cjs"], here);
  await run(
    bin("esbuild"),
    [...bundling, "--format=esm", "--outfile=bundled.mjs", `--banner:js=${banner}`],
    here,
  );
  await withDevCluster(bin("quorate"), project, process.env, async (endpoint) => {
    const env = { ...process.env, QUORATE_ENDPOINTS: endpoint };
    for (const file of ["compiled.mjs", "compiled.cjs", "bundled.mjs", "bundled.cjs"]) {
      const { stdout } = await run(process.execPath, [file], { ...here, env });
      // A bundle lacks the file of the thread that `busyForMs` starts.
      assert.match(stdout, file.startsWith("bundled") ? /^held\n.*as external\n$/ : /^held\n$/);
    }
  });
}

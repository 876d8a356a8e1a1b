import { execFile } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { afterEach, beforeEach, expect, it } from "vitest";
import { root } from "../cli/cli-run.js";
import { LocalCluster } from "../cluster/local-cluster.js";
import { installQuorate } from "../packages/quorate-package.js";
import { releasedVersions, unpack } from "../promises/released.js";
import { codeBlocks } from "./code-block.js";

const run = promisify(execFile);

/** The code blocks of a recipes page, except fragments marked `ts no-run`. */
function examplesOf(page: string): string[] {
  return codeBlocks(readFileSync(page, "utf8"))
    .filter(({ language }) => language === "ts")
    .map(({ code }) => code);
}

/** Packages that the recipes require in addition to the SDK. */
const others = [
  ...["@types/node", "valibot", "@opentelemetry/api"],
  ...["@openfeature/core", "@openfeature/flagd-core", "@openfeature/server-sdk"],
];

let cluster: LocalCluster;
let dir: string;

// Each test needs its own cluster, because the recipes of all versions use the same keys.
beforeEach(async () => {
  cluster = await LocalCluster.start({ nodes: 1 });
  dir = mkdtempSync(join(tmpdir(), "quorate-recipes-"));
});

afterEach(async () => {
  await cluster[Symbol.asyncDispose]();
  rmSync(dir, { recursive: true, force: true });
});

/** Extracts the expected output from trailing comments: `console.log(a, b); // 1 2`. */
function printed(code: string): string[] {
  return [...code.matchAll(/console\.log\(.*\); \/\/ (.+)$/gm)].map(([, output = ""]) => output);
}

/**
 * Compiles the examples of a page, and runs them one after the other in one program, in a folder where the
 * SDK is installed as `sdk`.
 */
async function runExamples(page: string, folder: string, sdk: "quorate" | "@quorate/sdk"): Promise<void> {
  const examples = examplesOf(page);
  expect(examples).not.toHaveLength(0);
  writeFileSync(join(folder, "package.json"), '{ "type": "module" }');
  const names = examples.map((_, index) => `recipe-${index}`);
  const main = names.map((name) => `await import("./${name}.js");`);
  const client = 'export const quorate = await connect(process.env.QUORATE_ENDPOINTS ?? "");';
  writeFileSync(join(folder, "client.ts"), `import { connect } from "${sdk}";\n${client}`);
  writeFileSync(
    join(folder, "main.ts"),
    [...main, 'await (await import("./client.js")).quorate.close();'].join("\n"),
  );
  for (const [index, code] of examples.entries()) {
    writeFileSync(join(folder, `recipe-${index}.ts`), `import { quorate } from "./client.js";\n${code}`);
  }
  const options = "--strict --target ES2022 --lib ES2023,ESNext.Disposable --module NodeNext --types node";
  const tsc = join(root, "node_modules/typescript/bin/tsc");
  const compiled = await run(process.execPath, [tsc, ...options.split(" "), "main.ts"], {
    cwd: folder,
  }).catch((failure: { stdout: string }) => failure);
  expect(compiled.stdout).toBe("");
  const env = { ...process.env, QUORATE_ENDPOINTS: cluster.endpoints.join(",") };
  const { stdout, stderr } = await run(process.execPath, ["main.js"], { cwd: folder, env, timeout: 240_000 });
  expect(stderr).toBe("");
  expect(stdout.trimEnd().split("\n")).toEqual(examples.flatMap(printed));
}

it("the documented recipes compile, run, and print the output in their comments", async () => {
  await installQuorate(dir, others);
  await runExamples(join(root, "docs/recipes.md"), dir, "quorate");
});

/** Released versions whose recipes were whole programs. */
const released = releasedVersions().filter(({ version }) => version !== "057742e");

it.each(released)("runs the recipes of $version unchanged", async ({ version, folder: release }) => {
  const unpacked = join(dir, "released");
  unpack(join(release, "interface.tar.gz"), unpacked);
  const folder = join(dir, version);
  mkdirSync(folder);
  // The recipes of later versions import the package `quorate`.
  const sdk = version === "019a62ce" ? "@quorate/sdk" : "quorate";
  if (sdk === "quorate") await installQuorate(folder, others);
  else symlinkSync(join(root, "node_modules"), join(folder, "node_modules"));
  await runExamples(join(unpacked, "docs/recipes.md"), folder, sdk);
});

import { execFile } from "node:child_process";
import { mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { promisify } from "node:util";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { root } from "../cli/cli-run.ts";
import { LocalCluster } from "../cluster/local-cluster.ts";
import { previousRelease, unpack } from "../promises/released.ts";
import { expectCommandsToWork, HANG_MS } from "../readme/commands.ts";
import {
  compileExamples,
  expectExampleToWork,
  recipesExample,
  tourExample,
  writeExample,
} from "../readme/examples.ts";
import { readmeExample } from "../readme/readme-example.ts";
import { TestProcess } from "../test-process.ts";
import { loaders } from "./loaders.ts";
import { installQuorate } from "./quorate-package.ts";

// Uses the packed package `quorate` in one project, in every way that it can be loaded. The servers come from
// that package too.

const run = promisify(execFile);
const project = mkdtempSync(join(tmpdir(), "quorate-installed-"));
const installed = join(project, "node_modules/quorate");
/** A single node meets no election, and a call that replaces a member waits for this timeout. */
const nodeFlags = ["--election-timeout-ms", "500"];
const startNode = () =>
  LocalCluster.start({
    nodes: 1,
    flags: nodeFlags,
    program: join(installed, "dist/server/main.js"),
  });

beforeAll(async () => {
  await installQuorate(project, [
    ...["@types/node", "valibot", "@opentelemetry/api", "@opentelemetry/sdk-trace"],
    ...["@openfeature/core", "@openfeature/flagd-core", "@openfeature/server-sdk"],
  ]);
  symlinkSync(join(root, "node_modules/better-sqlite3"), join(project, "node_modules/better-sqlite3"));
  writeFileSync(join(project, "package.json"), '{ "private": true }');
  // This creates the links in `node_modules/.bin`.
  await run("npm", ["rebuild", "quorate", "--ignore-scripts", "--offline"], { cwd: project });
});

afterAll(() => {
  rmSync(project, { recursive: true, force: true });
});

it("README's cluster starts in a project, and its commands work there", async () => {
  const readme = join(installed, "README.md");
  expect(readFileSync(readme, "utf8")).toMatch(/^npx quorate dev +#/m);
  // npm has put the commands of the checkout on PATH, and npx must not download a missing one.
  const folders = process.env.PATH?.split(delimiter).filter(
    (folder) => !folder.endsWith("node_modules/.bin"),
  );
  const env = { ...process.env, PATH: folders?.join(delimiter), npm_config_offline: "true" };
  const dev = new TestProcess(["npx", "quorate", "dev", "--port", "0"], {
    cwd: project,
    env,
    detached: true,
  });
  onTestFinished(async () => {
    // Like Ctrl-C, this reaches npx and the command that it started.
    if (dev.isRunning) process.kill(-dev.pid, "SIGINT");
    await dev.ended;
  });
  const [, endpoint] = await dev.prints(/^ready: (\S+).*\n/m);
  await expectCommandsToWork(readme, project, { ...env, QUORATE_ENDPOINTS: endpoint });
});

it("the SDK's build never calls import(), which Jest rejects", () => {
  const folder = join(installed, "dist/sdk");
  const files = readdirSync(folder).flatMap((file) => (file.endsWith(".js") ? join(folder, file) : []));
  // A comment, or a method with that name, is no such call.
  const call = /^(?!\s*(?:\/?\*|\/\/)).*(?<![.\w])import\((?!.*\) \{$).*/gm;
  expect(files.flatMap((file) => readFileSync(file, "utf8").match(call) ?? [])).toEqual([]);
});

it.each(loaders)(
  "a program calls every function of every entry point, with $name",
  async ({ keyword, flags }) => {
    await using node = await startNode();
    const args = [...flags, join(root, "test/packages/calls/main.ts"), keyword, ...node.endpoints];
    // If this names a function that is not called, add a call to a file in `calls`.
    expect(await run(process.execPath, args, { cwd: project, timeout: HANG_MS })).toEqual({
      stdout: "",
      stderr: "",
    });
  },
);

describe("the manuals' examples", () => {
  const programsOf = (readme: string, docs: string) =>
    [readmeExample(readme), tourExample(join(docs, "sdk.md")), recipesExample(docs)].flatMap((example) =>
      loaders.map((loader) => ({ example, loader })),
    );
  const { version, folder } = previousRelease();
  unpack(join(folder, "interface.tar.gz"), join(project, version));
  const docs = join(project, version, "docs");
  const previous = { version, programs: programsOf(join(docs, "README.md"), docs) };
  const current = { version: "today", programs: programsOf(join(root, "README.md"), join(root, "docs")) };
  const cases = [current, previous].flatMap(({ version, programs }) =>
    programs.map(({ example, loader }) => ({
      version,
      example,
      loader,
      title: `${example.name} of ${version}, with ${loader.name}`,
      folder: join(project, version, example.name, loader.name),
    })),
  );

  // Every function is called with every loader above, so the programs of a release run with only one.
  const runs = cases.filter(({ version, loader }) => version === current.version || loader === loaders[0]);

  let compilerErrors: string;

  beforeAll(async () => {
    for (const { example, folder, loader } of cases) writeExample(example, folder, loader.keyword);
    compilerErrors = await compileExamples(
      project,
      cases.map(({ folder }) => folder),
    );
  });

  it("the examples compile in strict mode", () => {
    expect(compilerErrors).toBe("");
  });

  // The recipes mostly wait. All manuals use the same keys, so programs that run at once need a node each.
  describe.concurrent.each([0, 1])("on node %i", (index) => {
    let node: LocalCluster;

    beforeAll(async () => {
      node = await startNode();
      return () => node[Symbol.asyncDispose]();
    });

    for (const { title, example, folder, loader } of runs.filter((_, at) => at % 2 === index)) {
      it(title, { concurrent: false }, async () => {
        await using quorate = await node.connect({ session: false });
        await quorate.delete("/", { recursive: true });
        await expectExampleToWork(example, folder, node.endpoints, loader.flags);
      });
    }
  });
});

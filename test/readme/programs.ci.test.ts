import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { root } from "../cli/cli-run.ts";
import { LocalCluster } from "../cluster/local-cluster.ts";
import { installQuorate } from "../packages/quorate-package.ts";
import { compileExamples, expectExampleToWork, tourExample, writeExample } from "./examples.ts";
import { readmeExample } from "./readme-example.ts";

const readme = join(root, "README.md");

let cluster: LocalCluster;
let dir: string;

beforeAll(async () => {
  cluster = await LocalCluster.start({ nodes: 1 });
  dir = mkdtempSync(join(tmpdir(), "quorate-readme-"));
});

afterAll(async () => {
  await cluster[Symbol.asyncDispose]();
  rmSync(dir, { recursive: true, force: true });
});

it("the programs of README and of the SDK's tour compile and work, from top to bottom", async () => {
  // Install only what the README's installation provides.
  await installQuorate(dir, ["@types/node"]);
  const examples = [readmeExample(readme), tourExample(join(root, "docs/sdk.md"))];
  for (const example of examples) writeExample(example, join(dir, example.name), "import");
  expect(
    await compileExamples(
      dir,
      examples.map(({ name }) => name),
    ),
  ).toBe("");
  for (const example of examples)
    await expectExampleToWork(example, join(dir, example.name), cluster.endpoints);
});

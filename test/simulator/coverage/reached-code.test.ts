import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { rolldown } from "rolldown";
import { afterEach, expect, it } from "vitest";
import { ProbedWorker } from "./probed-worker.ts";
import { ReachedCode } from "./reached-code.ts";

const source = `export function called(value: number): void {
  if (value > 1) {
    performance.mark("never");
  }
  performance.mark("always");
}

export function forgotten(): void {
  performance.mark("not called");
}
`;

const main = `import { called, forgotten } from "./watched.js";
if (Date.now() === 0) forgotten();
called(1);
`;

let folder: string | undefined;
afterEach(async () => {
  if (folder !== undefined) await rm(folder, { recursive: true, force: true });
});

it("the coverage report lists the source functions and lines that no thread ran", async () => {
  folder = await mkdtemp(join(tmpdir(), "quorate-reached-"));
  await writeFile(join(folder, "watched.ts"), source);
  await writeFile(join(folder, "main.ts"), main);
  const bundle = await rolldown({ input: join(folder, "main.ts"), platform: "node", treeshake: false });
  const file = join(folder, "bundle.mjs");
  await bundle.write({ file, format: "esm", sourcemap: "inline" });
  await bundle.close();

  const reached = new ReachedCode(file, folder, (path) => path === "watched.ts");
  const worker = new ProbedWorker(file, true);
  reached.add(await worker.ran());
  await worker.terminate();

  expect(reached.text().split("\n")).toEqual([
    "reached: 1 of 2 functions, 4 of 7 lines (57 %)",
    "watched.ts: 3 of 7 lines not reached: 3, 8-9",
    "  functions: forgotten:8",
  ]);
  expect(reached.unusedFunctions()).toEqual(["watched.ts: forgotten"]);
});

it("the coverage report ignores code that has no source", async () => {
  folder = await mkdtemp(join(tmpdir(), "quorate-reached-"));
  const file = join(folder, "bundle.mjs");
  const map = btoa(JSON.stringify({ version: 3, sources: ["a.ts"], names: [], mappings: "A;AAAA;" }));
  const url = `data:application/json;charset=utf-8;base64,${map}`;
  await writeFile(file, `added();\nwritten();\n//# ${"sourceMappingURL"}=${url}`);
  const reached = new ReachedCode(file, folder, () => true);
  reached.add([]);
  expect(reached.text()).toContain("a.ts: 1 of 1 lines not reached");
});

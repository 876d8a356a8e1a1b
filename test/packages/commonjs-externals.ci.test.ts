import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { rolldown } from "rolldown";
import { afterAll, beforeAll, expect, it } from "vitest";

const { commonJsExternals } = await import(join(import.meta.dirname, "../../scripts/commonjs-externals.mjs"));

const esModule = "export const a = 1; export default 2;";
const commonJs = "exports.a = 1;";
const files = {
  "plain/package.json": "{}",
  "plain/index.js": commonJs,
  "modern/package.json": '{ "type": "module", "exports": "./index.js" }',
  "modern/index.js": esModule,
  "import-only/package.json": '{ "exports": { "import": "./index.mjs" } }',
  "import-only/index.mjs": esModule,
  "dual/package.json": '{ "exports": { "import": "./index.mjs", "require": "./index.cjs" } }',
  "dual/index.mjs": esModule,
  "dual/index.cjs": commonJs,
  "indirect/package.json": '{ "type": "module", "exports": "./index.js" }',
  "indirect/index.js": 'export { a } from "plain";',
};
let folder: string;

beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), "quorate-externals-"));
  for (const [name, text] of Object.entries(files)) {
    const file = join(folder, "node_modules", name);
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, text);
  }
});

afterAll(() => {
  rmSync(folder, { recursive: true, force: true });
});

/** The packages that the CommonJS build of `source` loads. */
async function externalsOf(source: string, shared: readonly string[] = []): Promise<string[]> {
  const input = join(folder, "main.mjs");
  writeFileSync(input, source);
  await using bundle = await rolldown({ input, platform: "node", plugins: [commonJsExternals(shared)] });
  return (await bundle.generate({ format: "cjs" })).output[0].imports;
}

it("a package stays external if import and require load the same CommonJS file", async () => {
  expect(await externalsOf('export { a } from "plain";')).toEqual(["plain"]);
});

it.each(["modern", "import-only", "dual", "indirect"])("the package %s is bundled", async (name) => {
  expect(await externalsOf(`export { a } from "${name}";`)).toEqual([]);
});

it("a shared package stays external", async () => {
  expect(await externalsOf('import { a } from "dual"; console.log(a);', ["dual"])).toEqual(["dual"]);
});

it("a shared package without a CommonJS build fails the build", async () => {
  await expect(externalsOf('export { a } from "modern";', ["modern"])).rejects.toThrow(
    /has no CommonJS build/,
  );
});

it.each([
  'import a from "dual"; console.log(a);',
  'import { default as a } from "dual"; console.log(a);',
  'import * as a from "dual"; console.log(a.default);',
  'export { default } from "dual";',
  'export const a = import("dual");',
])("`%s` fails the build if the package is shared", async (source) => {
  await expect(externalsOf(source, ["dual"])).rejects.toThrow(/must use only `import \{ name \}/);
});

import { execFile } from "node:child_process";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect } from "vitest";
import { root } from "../cli/cli-run.ts";
import { recipesText } from "../docs/recipes-text.ts";
import { examplesOf } from "./code-block.ts";
import { HANG_MS } from "./commands.ts";
import { ENDPOINTS, type Example } from "./readme-example.ts";

const run = promisify(execFile);

/** The output of the SDK's tour, since 0.3.0. */
const tourOutput = [
  "postgres://db1 true",
  "1",
  "true",
  "put /config/db postgres://db2",
  "put /config/previous postgres://db1",
  "[ '/services/api/1' ]",
  "/services/api/1",
  "hello",
  "no work under the lock from here on",
  expect.stringMatching(/^worker-1 \d+$/),
  "refused: the lock is not held under that token",
];

/** The SDK's tour, whose blocks form one program. */
export function tourExample(page: string): Example {
  return { name: "tour", main: examplesOf(readFileSync(page, "utf8"), "ts").join("\n"), output: tourOutput };
}

/**
 * The recipes, which run one after the other with one client of the package `sdk`. They show their output in
 * trailing comments: `console.log(a, b); // 1 2`.
 */
export function recipesExample(docs: string): Example {
  const recipes = examplesOf(recipesText(docs), "ts");
  if (recipes.length === 0) throw new Error(`${docs} has no recipes`);
  const modules = recipes.map((code, at) => {
    const { imports, body } = split(code);
    const start = 'export async function run(quorate: import("quorate").Quorate) {';
    return [`recipe-${at}`, `${imports}\n${start}\n${body}\n}`];
  });
  const main = [
    'import { connect } from "quorate";',
    ...recipes.map((_, at) => `import { run as run${at} } from "./recipe-${at}.js";`),
    `const quorate = await connect(${ENDPOINTS}, { requestTimeoutMs: 120_000, sessionTtlMs: 120_000 });`,
    ...recipes.map((_, at) => `await run${at}(quorate);`),
    "await quorate.close();",
  ];
  const comments = [...recipes.join("\n").matchAll(/console\.log\(.*\); \/\/ (.+)$/gm)];
  const output = comments.map(([, line]) => line);
  return { name: "recipes", main: main.join("\n"), modules: Object.fromEntries(modules), output };
}

/** Writes an example into a new folder, where the compiler turns its imports into `keyword`. */
export function writeExample(
  { main, modules }: Example,
  folder: string,
  keyword: "import" | "require",
): void {
  mkdirSync(folder, { recursive: true });
  const type = keyword === "import" ? "module" : "commonjs";
  writeFileSync(join(folder, "package.json"), JSON.stringify({ type }));
  const { imports, body } = split(main);
  // CommonJS has no top-level `await`.
  const source = keyword === "import" ? main : `${imports}\nvoid (async () => {\n${body}\n})();`;
  for (const [name, text] of Object.entries({ ...modules, main: source })) {
    writeFileSync(join(folder, `${name}.ts`), text);
  }
}

/** OpenFeature 1.23's own declaration of its event emitter does not compile with the types of Node.js 26. */
const OPENFEATURE_ERROR = /^node_modules\/@openfeature\/server-sdk\/.* 'EventMap<\[never\]>'\.\n(?: .*\n)*/m;

/** Compiles the examples in these folders of a project, and returns the compiler's errors. */
export async function compileExamples(project: string, folders: readonly string[]): Promise<string> {
  const options = "--strict --target ES2022 --lib ES2023,ESNext.Disposable --module NodeNext --types node";
  const tsc = join(root, "node_modules/typescript/bin/tsc");
  const args = [tsc, ...options.split(" "), ...folders.map((folder) => join(folder, "main.ts"))];
  return run(process.execPath, args, { cwd: project }).then(
    ({ stdout }) => stdout,
    (failure: Error & { stdout: string }) =>
      (failure.stdout || failure.message).replace(OPENFEATURE_ERROR, ""),
  );
}

/** Runs the compiled example in `folder` with these flags of Node.js, and checks its output. */
export async function expectExampleToWork(
  { output }: Example,
  folder: string,
  endpoints: readonly string[],
  flags: readonly string[] = [],
): Promise<void> {
  const env = { ...process.env, QUORATE_ENDPOINTS: endpoints.join() };
  const { stdout, stderr } = await run(process.execPath, [...flags, "main.js"], {
    cwd: folder,
    env,
    timeout: HANG_MS,
  });
  expect(stderr).toBe("");
  expect(stdout.trimEnd().split("\n")).toEqual(output);
}

function split(code: string): { readonly imports: string; readonly body: string } {
  const declaration = /^import [^;]*;/gm;
  return { imports: code.match(declaration)?.join("\n") ?? "", body: code.replace(declaration, "") };
}

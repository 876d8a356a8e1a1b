// Bundles `@quorate/sdk` as ES modules, so that `import` does not load hundreds of files. Also builds it and
// `@quorate/testing` as CommonJS, for loaders that cannot `require` an ES module, such as Jest's. The ES
// modules do not re-export that build, because an application's bundler would then have to convert CommonJS.
//
// Both builds use the declarations that this writes, because TypeScript treats two copies of a class as
// different types. The workspaces select the compiler's own output with the condition `quorate-workspace`.
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { basename, dirname, join, relative } from "node:path";
import { fileURLToPath } from "node:url";
import { rolldown } from "rolldown";
import { commonJsExternals } from "./commonjs-externals.mjs";
import { noticesOf } from "./notices.mjs";

const root = join(dirname(fileURLToPath(import.meta.url)), "..");
const scripts = ["sdk-builds.mjs", "commonjs-externals.mjs"].map((name) => join(root, "scripts", name));

const esModules = { dir: "bundle", format: "esm" };
// Jest rejects `import()` without a flag.
const commonJs = { dir: "commonjs", format: "cjs", esModule: true, dynamicImportInCjs: false };

/** Makes a bundle's source map lead to the TypeScript sources instead of the compiler's output. */
const compilerMaps = {
  name: "compiler-maps",
  load(id) {
    if (id.includes("node_modules") || !existsSync(`${id}.map`)) return null;
    return { code: readFileSync(id, "utf8"), map: readFileSync(`${id}.map`, "utf8") };
  },
};

const packages = [
  {
    folder: "sdk",
    builds: [esModules, commonJs],
    /** Loaded by file name, so it must be next to the code that starts it. */
    workers: ["dist/lease/thread/lease-thread-worker.js"],
    /** Dependencies that the application also loads, as it does the peer dependencies. */
    shared: [],
    /** The compiled folders that make up the package, and where their declarations go. */
    declarations: { "sdk/dist": "types", "proto/dist": "types/proto" },
    /** Imports in the declarations that must resolve to the copies. */
    aliases: { "@quorate/proto": "types/proto/index.js", "#common/": "types/common/" },
  },
  {
    folder: "sdk/testing",
    // `import` loads the compiler's output, which is only a few files.
    builds: [commonJs],
    workers: [],
    shared: ["@quorate/sdk"],
    declarations: { "sdk/testing/dist": "types" },
    aliases: {},
  },
];

await buildOutdated();

async function buildOutdated() {
  for (const each of packages) {
    // The Docker image is built without the testing package.
    if (!existsSync(join(root, each.folder, "dist"))) continue;
    const dir = join(root, each.folder, commonJs.dir);
    const marker = join(dir, "package.json");
    const compiled = Object.keys(each.declarations).flatMap((folder) => filesIn(join(root, folder)));
    const newestMs = Math.max(...[...scripts, ...compiled].map((path) => statSync(path).mtimeMs));
    const isComplete = each.builds.every((build) => existsSync(join(root, each.folder, build.dir)));
    if (isComplete && existsSync(marker) && statSync(marker).mtimeMs >= newestMs) continue;
    for (const build of each.builds) await writeCode(each, build);
    writeDeclarations(each, dir);
    writeModuleDeclarations(each);
    writeFileSync(marker, '{ "type": "commonjs" }\n');
  }
}

async function writeCode({ folder, workers, shared }, build) {
  const dir = join(root, folder, build.dir);
  rmSync(dir, { recursive: true, force: true });
  const manifest = JSON.parse(readFileSync(join(root, folder, "package.json"), "utf8"));
  const exported = Object.values(manifest.exports).map((entry) => entry["quorate-workspace"].import);
  const entries = [...exported, ...workers];
  const externals = commonJsExternals([...shared, ...Object.keys(manifest.peerDependencies ?? {})]);
  const bundle = await rolldown({
    input: Object.fromEntries(entries.map((path) => [basename(path, ".js"), join(root, folder, path)])),
    platform: "node",
    plugins: [compilerMaps, externals],
    logLevel: "warn",
  });
  const { output } = await bundle.write({
    ...build,
    dir,
    keepNames: true,
    // V8 keeps the source in memory, and editors read the declarations. The code is not minified, because
    // Node.js prints the whole line that threw an uncaught error.
    comments: { jsdoc: false },
    sourcemap: true,
    sourcemapExcludeSources: true,
  });
  await bundle.close();
  const moduleIds = output.flatMap((chunk) => chunk.moduleIds ?? []);
  if (moduleIds.some((id) => id.includes("node_modules"))) {
    writeFileSync(join(dir, "THIRD-PARTY.txt"), noticesOf(moduleIds));
  }
}

/** Copies the declarations. TypeScript takes their module format from the nearest package.json. */
function writeDeclarations({ declarations, aliases }, dir) {
  for (const [from, to] of Object.entries(declarations)) {
    for (const source of filesIn(join(root, from))) {
      if (!source.endsWith(".d.ts") || /\.test[.-]/.test(basename(source))) continue;
      const target = join(dir, to, relative(join(root, from), source));
      const resolve = (quoted, specifier) => {
        const alias = Object.keys(aliases).find((name) => specifier.startsWith(name));
        if (alias === undefined) return quoted;
        const rest = specifier.slice(alias.length);
        const path = join(dir, aliases[alias], rest === "" ? "" : `${rest}.js`);
        return JSON.stringify(`./${relative(dirname(target), path).replaceAll("\\", "/")}`);
      };
      const text = readFileSync(source, "utf8")
        .replace(/(?<=\bfrom |\bimport\()"([^"]+)"/g, resolve)
        .replace(/^\/\/# sourceMappingURL=.*$/m, "");
      mkdirSync(dirname(target), { recursive: true });
      writeFileSync(target, text);
    }
  }
}

/** Declares each ES module entry point as a re-export of its CommonJS declarations. */
function writeModuleDeclarations({ folder }) {
  const { exports } = JSON.parse(readFileSync(join(root, folder, "package.json"), "utf8"));
  for (const { types } of Object.values(exports)) {
    writeFileSync(join(root, folder, types), `export * from "./${basename(types, ".d.mts")}.js";\n`);
  }
}

function filesIn(folder) {
  return readdirSync(folder, { recursive: true })
    .filter((name) => /\.(js|d\.ts)$/.test(name))
    .map((name) => join(folder, name));
}

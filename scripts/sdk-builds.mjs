// Builds `@quorate/sdk` and `@quorate/testing` as CommonJS, for loaders that cannot `require` an ES module,
// such as Jest's. Both builds use the declarations that this writes, because TypeScript treats two copies
// of a class as different types. The workspaces compile before these exist, so they select the compiler's
// own output with the condition `quorate-workspace`.
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { basename, dirname, join, relative } from "node:path";
import { fileURLToPath } from "node:url";
import { rolldown } from "rolldown";
import { commonJsExternals } from "./commonjs-externals.mjs";
import { noticesOf } from "./notices.mjs";

const root = join(dirname(fileURLToPath(import.meta.url)), "..");
const scripts = ["commonjs.mjs", "commonjs-externals.mjs"].map((name) => join(root, "scripts", name));

const packages = [
  {
    folder: "sdk",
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
    const dir = join(root, each.folder, "commonjs");
    const marker = join(dir, "package.json");
    const compiled = Object.keys(each.declarations).flatMap((folder) => filesIn(join(root, folder)));
    const newestMs = Math.max(...[...scripts, ...compiled].map((path) => statSync(path).mtimeMs));
    if (existsSync(marker) && statSync(marker).mtimeMs >= newestMs) continue;
    rmSync(dir, { recursive: true, force: true });
    await writeCode(each, dir);
    writeDeclarations(each, dir);
    writeModuleDeclarations(each);
    writeFileSync(marker, '{ "type": "commonjs" }\n');
  }
}

async function writeCode({ folder, workers, shared }, dir) {
  const manifest = JSON.parse(readFileSync(join(root, folder, "package.json"), "utf8"));
  const entries = [...Object.values(manifest.exports).map((entry) => entry.default), ...workers];
  const bundle = await rolldown({
    input: Object.fromEntries(entries.map((path) => [basename(path, ".js"), join(root, folder, path)])),
    platform: "node",
    plugins: [commonJsExternals([...shared, ...Object.keys(manifest.peerDependencies ?? {})])],
    logLevel: "warn",
  });
  const { output } = await bundle.write({
    dir,
    format: "cjs",
    esModule: true,
    keepNames: true,
    // Jest rejects `import()` without a flag.
    dynamicImportInCjs: false,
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

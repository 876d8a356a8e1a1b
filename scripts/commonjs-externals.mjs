// Decides which packages a CommonJS build loads with `require`, and which it bundles. The sources are written
// for `import`, and `require` may give them something else: an error for an ES module, or another default
// export for a package that has two builds.
import { existsSync, readFileSync } from "node:fs";
import { createRequire, isBuiltin } from "node:module";
import { dirname, extname, isAbsolute, join } from "node:path";

/**
 * A rolldown plugin that leaves a package external only if `import` and `require` load the same CommonJS
 * file. The packages in `shared` are always external, because the application uses the same copy. The build
 * fails unless they have a CommonJS build and are imported by name.
 */
export function commonJsExternals(shared) {
  const isShared = (id) => shared.some((name) => id === name || id.startsWith(`${name}/`));
  const rejectImport = (id, importer) => {
    throw new Error(`${importer} must use only \`import { name } from "${id}"\`, which require() can match`);
  };
  return {
    name: "commonjs-externals",
    async resolveId(id, importer, { kind }) {
      if (importer === undefined || !/^[@\w]/.test(id) || isAbsolute(id) || isBuiltin(id)) return null;
      const required = commonJsFile(id, importer);
      if (isShared(id)) {
        if (required === undefined) throw new Error(`${id} cannot be bundled, and has no CommonJS build`);
        if (kind === "dynamic-import") rejectImport(id, importer);
        return { id, external: true };
      }
      // A dependency of a bundled package is not declared by ours, so it may be missing after installation.
      if (required === undefined || importer.includes("node_modules")) return null;
      const imported = await this.resolve(id, importer, { kind });
      return imported?.id === required ? { id, external: true } : imported;
    },
    transform(code, importer) {
      if (!shared.some((name) => code.includes(name))) return;
      for (const { source, specifiers = [] } of this.parse(code).body) {
        if (source && isShared(source.value) && !specifiers.every(isNamed))
          rejectImport(source.value, importer);
      }
    },
  };
}

/** Whether a specifier of an import or re-export names an export other than the default. */
function isNamed({ type, imported, local }) {
  if (type === "ImportSpecifier") return imported.name !== "default";
  return type === "ExportSpecifier" && local.name !== "default";
}

/** The file that `require(id)` loads, or undefined if there is none or it is an ES module. */
function commonJsFile(id, importer) {
  let file;
  try {
    file = createRequire(importer).resolve(id);
  } catch {
    return undefined;
  }
  if (extname(file) !== ".js") return extname(file) === ".cjs" ? file : undefined;
  let folder = dirname(file);
  while (!existsSync(join(folder, "package.json")) && folder !== dirname(folder)) folder = dirname(folder);
  const { type } = JSON.parse(readFileSync(join(folder, "package.json"), "utf8"));
  return type === "module" ? undefined : file;
}

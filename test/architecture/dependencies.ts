import { builtinModules } from "node:module";
import { importsOf } from "./imports.ts";
import { isTestFile, type SourceFile, type Violation, workspaceOf } from "./source-file.ts";
import { tokenize } from "./tokens.ts";

/**
 * The packages that each workspace declares, by folder. The key "" stands for the development tools of the
 * root.
 */
export type DeclaredPackages = ReadonlyMap<string, ReadonlySet<string>>;

/**
 * Returns the imports of packages that the file's workspace does not declare. They resolve only by accident.
 */
export function dependencyViolations(file: SourceFile, declared: DeclaredPackages): Violation[] {
  const workspace = workspaceOf(file.path);
  const own = declared.get(workspace);
  // The `test` folder is not a package: it uses the workspaces it tests, and what they declare.
  const known =
    own ??
    new Set([
      ...[...declared.keys()].map((name) => `@quorate/${name.split("/").at(-1)}`),
      ...[...declared.values()].flatMap((names) => [...names]),
    ]);
  const tools = isTestFile(file.path) || own === undefined ? declared.get("") : undefined;
  return importsOf(tokenize(file.source)).flatMap(({ specifier, line }) => {
    const name = packageName(specifier);
    if (name === undefined || known.has(name) || tools?.has(name)) return [];
    if (name === `@quorate/${workspace}` && isTestFile(file.path)) return [];
    return [
      { path: file.path, line, message: `imports "${name}": declare it in ${workspace}/package.json first` },
    ];
  });
}

/**
 * Returns the package name in a specifier, or undefined for relative paths, subpath imports and Node
 * built-ins.
 */
function packageName(specifier: string): string | undefined {
  if (/^(?:[.#]|node:|data:)/.test(specifier) || builtinModules.includes(specifier)) return undefined;
  return specifier.split("/", specifier.startsWith("@") ? 2 : 1).join("/");
}

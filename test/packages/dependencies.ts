import { cpSync, existsSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";

interface Manifest {
  readonly dependencies?: Readonly<Record<string, string>>;
}

function dependenciesOf(folder: string): string[] {
  const manifest: Manifest = JSON.parse(readFileSync(join(folder, "package.json"), "utf8"));
  return Object.keys(manifest.dependencies ?? {});
}

/**
 * Resolves package `name` from `from` as Node.js would. Returns its folder, or undefined if it is not found.
 */
function resolved(from: string, name: string): string | undefined {
  for (let at = from; ; at = dirname(at)) {
    const candidate = join(at, "node_modules", name);
    if (existsSync(join(candidate, "package.json"))) return candidate;
    if (at === dirname(at)) return undefined;
  }
}

/**
 * Copies the declared dependencies of the packages in `target`'s node_modules from `source`, recursively.
 * This imitates npm without a registry, so undeclared dependencies are missing.
 */
export function installDependencies(packages: readonly string[], target: string, source: string): void {
  const installed = new Set(packages);
  const waiting = packages.flatMap((name) =>
    dependenciesOf(join(target, "node_modules", name)).map((each) => ({ name: each, from: source })),
  );
  for (let next = waiting.pop(); next !== undefined; next = waiting.pop()) {
    const { name, from } = next;
    if (installed.has(name)) continue;
    installed.add(name);
    const folder = resolved(from, name);
    if (folder === undefined) throw new Error(`${name} is not installed at ${from}`);
    cpSync(folder, join(target, "node_modules", name), { recursive: true });
    for (const each of dependenciesOf(folder)) waiting.push({ name: each, from: folder });
  }
}

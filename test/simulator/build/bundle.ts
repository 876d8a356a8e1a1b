import { createHash } from "node:crypto";
import { mkdir, mkdtemp, readFile, rm } from "node:fs/promises";
import { join, relative, sep } from "node:path";
import { type Plugin, rolldown } from "rolldown";
import { applyEdits } from "../mutations/edits.ts";
import type { Patch } from "../mutations/mutation.ts";

/** The checkout's root directory. */
export const root = join(import.meta.dirname, "../../..");

const simulator = join(root, "test", "simulator");
const inSimulator = (path: string): string => join(simulator, path);

/** Modules with effects outside the process, and their replacements in a simulation. */
const replacedModules: ReadonlyMap<string, string> = new Map([
  ["@grpc/grpc-js", inSimulator("network/grpc/index.ts")],
  ["node:fs", inSimulator("disk/file-system.ts")],
  ["node:fs/promises", inSimulator("disk/file-handles.ts")],
  ["node:http", inSimulator("platform/http.ts")],
  ["node:os", inSimulator("platform/os.ts")],
  ["node:crypto", inSimulator("platform/crypto.ts")],
]);

/** Files replaced because the simulated disk or network does their work, or no workload uses them. */
const version = [join(root, "common/src/installed-version.ts"), inSimulator("platform/version.ts")] as const;
const replacedFiles: ReadonlyMap<string, string> = new Map([
  [join(root, "server/src/ports/ports.ts"), inSimulator("network/ports.ts")],
  [join(root, "server/src/api/console/console.ts"), inSimulator("network/console-stub.ts")],
  [join(root, "server/src/api/grpc/direct-writes.ts"), inSimulator("network/grpc/direct-writes.ts")],
  [join(root, "sdk/src/endpoints/name-resolver.ts"), inSimulator("network/client-names.ts")],
  [join(root, "sdk/src/endpoints/dials.ts"), inSimulator("network/client-socket.ts")],
  version,
]);

/** Globals for time and randomness, and their replacements in the code under test and in the workloads. */
const globals = inSimulator("world/globals.ts");
const injected = {
  setTimeout: [globals, "setTimeout"],
  clearTimeout: [globals, "clearTimeout"],
  setInterval: [globals, "setInterval"],
  clearInterval: [globals, "clearInterval"],
  setImmediate: [globals, "setImmediate"],
  clearImmediate: [globals, "clearImmediate"],
  performance: [globals, "performance"],
  "process.pid": [globals, "pid"],
  "process.env": [globals, "env"],
  "process.argv": [globals, "argv"],
  "Date.now": [globals, "dateNow"],
  "Math.random": [globals, "mathRandom"],
} as const;

/** Whether a file belongs to the simulator itself, which uses the real modules. */
function isMachinery(importer: string | undefined): boolean {
  if (importer === undefined) return true;
  const path = relative(simulator, importer);
  return !path.startsWith("..") && !path.startsWith(`workload${sep}`);
}

/** Replaces modules and files. Packages are imported at run time, unless they are bundled for a faster start. */
function replacementPlugin(
  modules: ReadonlyMap<string, string>,
  files: ReadonlyMap<string, string>,
  bundlesPackages = false,
): Plugin {
  return {
    name: "quorate-simulated-world",
    async resolveId(specifier, importer, options) {
      if (!/^[./#]/.test(specifier)) {
        const replaced = isMachinery(importer) ? undefined : modules.get(specifier);
        return bundlesPackages ? null : (replaced ?? { id: specifier, external: true });
      }
      const resolved = await this.resolve(specifier, importer, {
        ...options,
        skipSelf: true,
      });
      if (resolved === null) return null;
      return (isMachinery(importer) ? undefined : files.get(resolved.id)) ?? resolved.id;
    },
  };
}

/** Applies a mutation to the source while bundling. Fails when the mutation no longer matches. */
function mutationPlugin(mutation: Patch): Plugin {
  const files = new Map(mutation.edits.map(({ file }) => [join(root, file), file]));
  const seen = new Set<string>();
  return {
    name: "quorate-mutation",
    async load(id) {
      const file = files.get(id);
      if (file === undefined) return null;
      seen.add(file);
      return { code: applyEdits(mutation, file, await readFile(id, "utf8")), moduleType: "ts" };
    },
    buildEnd() {
      for (const { file } of mutation.edits) {
        if (!seen.has(file))
          throw new Error(`mutation ${mutation.name}: ${file} is not part of the simulation`);
      }
    },
  };
}

/**
 * Calls `work` with a folder for bundles. The folder is inside the checkout, so that bundles can import its
 * packages.
 */
export async function withBundleFolder<Result>(work: (folder: string) => Promise<Result>): Promise<Result> {
  const parent = join(root, "node_modules", ".cache");
  await mkdir(parent, { recursive: true });
  const folder = await mkdtemp(join(parent, "bundle-"));
  try {
    return await work(folder);
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

/**
 * Bundles the simulation into one module in `folder`, with an optional mutation, and returns its path. The
 * bundle contains the real server and client code, with simulated time, randomness, network and disk.
 */
export async function bundleSimulation(
  folder: string,
  mutation?: Patch,
  entry = "run/worker.ts",
): Promise<string> {
  const bundle = await rolldown({
    // Makes the file paths in the bundle, and so its hash, independent of the build directory.
    cwd: root,
    input: inSimulator(entry),
    platform: "node",
    plugins: [
      ...(mutation === undefined ? [] : [mutationPlugin(mutation)]),
      replacementPlugin(replacedModules, replacedFiles),
    ],
    transform: {
      inject: Object.fromEntries(Object.entries(injected).map(([name, [...from]]) => [name, from])),
    },
    logLevel: "warn",
    treeshake: false,
  });
  const file = join(folder, `${mutation?.name ?? "simulation"}.mjs`);
  // Changing a comment must not change the bundle's hash.
  await bundle.write({ file, format: "esm", codeSplitting: false, sourcemap: "inline", comments: false });
  await bundle.close();
  return file;
}

/** Returns a short hash of a bundle's code. Runs with the same hash can be combined, even across machines. */
export async function nameOfCode(bundle: string): Promise<string> {
  const text = await readFile(bundle, "utf8");
  const code = text.slice(0, text.lastIndexOf("//# sourceMappingURL="));
  return createHash("sha256").update(code).digest("hex").slice(0, 12);
}

/**
 * Bundles a mutated server that runs as a real process, with nothing simulated, in `folder`, and returns its
 * path.
 */
export async function bundleServer(folder: string, mutation: Patch): Promise<string> {
  const bundle = await rolldown({
    input: ["main.ts", "storage/state/state-worker.ts"].map((file) => join(root, "server/src", file)),
    platform: "node",
    // The real server reads its version from a file in its folder.
    plugins: [mutationPlugin(mutation), replacementPlugin(new Map(), new Map([version]), true)],
    logLevel: "warn",
  });
  // The server looks for its thread in this layout.
  const dir = join(folder, mutation.name, "dist/server");
  await bundle.write({ dir, format: "esm" });
  await bundle.close();
  return join(dir, "main.js");
}

// Regenerates proto/src/gen from proto/quorate and proto/etcd, and the trace messages of the tests. The
// versions of buf and protoc-gen-es are those of package-lock.json.
import { spawnSync } from "node:child_process";
import { rmSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";

const scripts = dirname(fileURLToPath(import.meta.url));
const root = join(scripts, "..");
const bin = join(root, "node_modules", ".bin");

buf("proto", "lint");
generate("proto", "protoc-gen-es", "protoc-gen-wire");
generate("test/traces/otlp", "protoc-gen-es");

/** Regenerates src/gen in a folder of definitions. */
function generate(folder, ...generators) {
  rmSync(join(root, folder, "src/gen"), { recursive: true, force: true });
  const plugins = generators.map((local) => ({
    // Run each plugin once for all directories, since some generated files cover all definitions.
    ...{ local, out: "src/gen", strategy: "all" },
    opt: ["target=ts", "import_extension=ts", ...(local === "protoc-gen-es" ? ["erasable_syntax=true"] : [])],
  }));
  buf(folder, "generate", "--template", JSON.stringify({ version: "v2", plugins }));
}

function buf(folder, ...args) {
  const { status } = spawnSync(join(bin, "buf"), args, {
    cwd: join(root, folder),
    stdio: "inherit",
    env: { ...process.env, PATH: `${bin}:${scripts}:${process.env.PATH}` },
  });
  if (status !== 0) process.exit(status ?? 1);
}

// Bundles the compiled files of `@quorate/cli`, `@quorate/server` and `@quorate/testing` for publishing: one
// folder each with everything the program needs, so that it starts without looking up hundreds of files. Does
// nothing when they are up to date.
import {
  chmodSync,
  cpSync,
  existsSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { rolldown } from "rolldown";
import { descriptors, descriptorsApart, withSlashes } from "./bundle-plugins.mjs";
import { noticesOf } from "./notices.mjs";
import "./sdk-builds.mjs";

const root = join(dirname(fileURLToPath(import.meta.url)), "..");

const cli = {
  dir: join(root, "cli/bundle"),
  /** The pages that `quorate runbook` prints. */
  copied: [{ from: join(root, "docs/runbooks"), to: "runbooks" }],
  compiled: join(root, "cli/dist"),
  /** Workspaces whose compiled files are bundled. */
  of: ["proto", "common", "sdk", "cli"],
  input: {
    main: "main.js",
    // Entry points that run as child processes. They must be in the same folder as the file that spawns them.
    "guardian-process": "commands/lock/guardian-process.js",
    "follow-parent": "commands/dev/follow-parent.js",
    // The protobuf library, loaded only for the rare messages that the generated codecs cannot handle.
    protobuf: "protobuf.js",
  },
  plugins: [descriptorsApart, descriptors],
  // Use CommonJS, which loads synchronously. ES modules take several event-loop iterations to load.
  output: { format: "cjs", minify: true },
};

const strictCommonJs = { format: "cjs", strict: true, dynamicImportInCjs: false };

const server = {
  dir: join(root, "server/bundle"),
  compiled: join(root, "server/dist"),
  of: ["proto", "common", "server"],
  input: {
    main: "main.js",
    repair: "repair/index.js",
    // A worker thread must be in the same folder as the file that starts it.
    "config-check-worker": "api/console/config-check-worker.js",
  },
  /** These entry points are not split, because their chunks would overwrite the server's. */
  unsplit: ["repair", "config-check-worker"],
  // Node.js defines these globals as getters, and a single put uses them dozens of times.
  inject: { performance: ["node:perf_hooks", "performance"], Buffer: ["node:buffer", "Buffer"] },
  // Not minified, so that stack traces show the real names. Comments are stripped to speed up startup.
  // CommonJS, which loads faster than ES modules.
  output: { ...strictCommonJs, comments: false, chunkFileNames: "[name].cjs" },
};

/**
 * A build of the server without native code, for `quorate dev --memory`. It is a single file in the `server`
 * bundle's folder.
 */
const memory = {
  ...server,
  input: { memory: "memory-main.js" },
  isBeside: true,
  output: { ...strictCommonJs, codeSplitting: false },
};

const stateWorker = {
  ...memory,
  input: { "state-worker": "storage/state/state-worker.js" },
  output: { ...memory.output, comments: false },
};

const testing = {
  dir: join(root, "sdk/testing/bundle"),
  compiled: join(root, "server/dist"),
  of: ["proto", "common", "server"],
  input: { "in-process": "in-process.js" },
  // Inject the real clock and timers, so that a test's fake ones do not affect the servers.
  inject: Object.fromEntries(
    [
      ...["performance", "setTimeout", "setInterval", "setImmediate"],
      ...["clearTimeout", "clearInterval", "clearImmediate"],
    ].map((name) => [name, [withSlashes(join(root, "server/dist/process/real-timers.js")), name]]),
  ),
  // Use CommonJS, because Jest cannot load an ES module without a flag.
  output: { format: "cjs" },
};

/** The console's browser bundle. It is built after the server, because it goes in the server's folder. */
const page = {
  dir: join(root, "server/bundle/console"),
  copied: ["index.html", "icon.svg", "add-slash.js"].map((name) => ({
    from: join(root, "server/console", name),
    to: name,
  })),
  /** The stylesheets are concatenated in this order, so later rules take precedence. */
  joined: {
    from: "base controls texts frame lists cluster keys coordination dialogs phones"
      .split(" ")
      .map((name) => join(root, "server/console/styles", `${name}.css`)),
    to: "console.css",
  },
  compiled: join(root, "server/console/dist"),
  of: ["common", "server/console"],
  input: { console: "main.js" },
  platform: "browser",
  output: { format: "esm", minify: true },
};

for (const program of [cli, server, memory, stateWorker, testing, page]) {
  const [first] = Object.keys(program.input);
  const main = join(program.dir, `${first}.js`);
  if (!existsSync(main) || statSync(main).mtimeMs < newestSource(program)) await write(program, main);
}

async function write(program, main) {
  const { dir, compiled, copied = [], joined, input, plugins, inject, isBeside, output } = program;
  if (!isBeside) rmSync(dir, { recursive: true, force: true });
  const moduleIds = [];
  // Bundle each entry point separately. Otherwise one could import another for shared code, and thereby run
  // it.
  for (const [name, path] of Object.entries(input)) {
    const bundle = await rolldown({
      input: { [name]: join(compiled, path) },
      platform: program.platform ?? "node",
      // grpc-js loads proto-loader only for a debugging service that Quorate does not expose.
      external: ["@grpc/proto-loader"],
      // The SDK's own bundle has a copy of the protobuf library, which the plugins could not replace.
      resolve: { alias: { "@quorate/sdk": join(root, "sdk/dist/index.js") } },
      plugins,
      // yargs needs `import.meta.resolve` only for a feature that the CLI does not use.
      transform: {
        define: { "import.meta.resolve": "undefined" },
        ...(inject === undefined ? {} : { inject }),
      },
      logLevel: "warn",
    });
    const splitting = program.unsplit?.includes(name) ? { codeSplitting: false } : {};
    const names = { entryFileNames: "[name].js", chunkFileNames: "[name].js" };
    const written = await bundle.write({ dir, ...names, ...output, ...splitting });
    moduleIds.push(...written.output.flatMap((chunk) => chunk.moduleIds ?? []));
    await bundle.close();
  }
  if (isBeside) return;
  const type = output.format === "cjs" ? "commonjs" : "module";
  writeFileSync(join(dir, "package.json"), `{ "type": "${type}" }\n`);
  writeFileSync(join(dir, "THIRD-PARTY.txt"), noticesOf(moduleIds));
  for (const { from, to } of copied) cpSync(from, join(dir, to), { recursive: true });
  if (joined)
    writeFileSync(join(dir, joined.to), joined.from.map((file) => readFileSync(file, "utf8")).join("\n"));
  chmodSync(main, 0o755);
}

/** Returns the latest modification time of the source files, in Unix milliseconds. */
function newestSource({ of, copied = [], joined }) {
  const files = of.flatMap((workspace) =>
    readdirSync(join(root, workspace, "dist"), { withFileTypes: true, recursive: true }),
  );
  const compiled = files.filter((file) => file.name.endsWith(".js"));
  const scripts = ["bundle.mjs", "bundle-plugins.mjs"].map((name) => join(root, "scripts", name));
  const texts = copied.flatMap(({ from }) => {
    return statSync(from).isDirectory() ? [from, ...readdirSync(from).map((name) => join(from, name))] : from;
  });
  const paths = [
    ...scripts,
    ...texts,
    ...(joined?.from ?? []),
    ...compiled.map((file) => join(file.parentPath, file.name)),
  ];
  return Math.max(...paths.map((path) => statSync(path).mtimeMs));
}

// Builds `dist`, which is what the package `quorate` ships. `dist/sdk` is also the package `@quorate/sdk`.
// Run it with `npm run build`.
import { defineConfig, type UserConfig } from "tsdown";
import { programs } from "./common/src/package-files.ts";
import { consoleStyles, manifest, sdkPackage } from "./scripts/emitted-files.mjs";
import { lazyDescriptors } from "./scripts/lazy-descriptors.mjs";
import { notices } from "./scripts/notices.mjs";

const common: UserConfig = {
  platform: "node",
  outExtensions: () => ({ js: ".js", dts: ".d.ts" }),
  deps: { onlyBundle: false },
  clean: false,
  dts: false,
  report: false,
  logLevel: "warn",
  checks: { legacyCjs: false, bundlerTimings: false },
};

// CommonJS loads faster than ES modules, and Jest needs it. Jest also rejects `import()` without a flag.
const commonJs = { strict: true, dynamicImportInCjs: false };

/** Imports globals from a module. Node.js defines some as getters, and an application's test may replace them. */
const imported = (from: string, ...names: string[]) => names.map((name) => [name, [from, name]]);
const getters = [...imported("node:perf_hooks", "performance"), ...imported("node:buffer", "Buffer")];
const timers = ["Timeout", "Interval", "Immediate"].flatMap((kind) =>
  imported("node:timers", `set${kind}`, `clear${kind}`),
);

/**
 * A program contains its libraries, so that it starts without looking up hundreds of files. It shares no file with
 * another program. Only the command line is minified, because the others print stack traces.
 */
function program(name: string, source: string, globals = getters): UserConfig {
  const [folder, file = ""] = name.split("/");
  const isCommandLine = name === "cli/main";
  return {
    ...common,
    name: "code",
    format: "cjs",
    entry: { [file]: source },
    outDir: `dist/${folder}`,
    // grpc-js loads proto-loader only for a debugging service that Quorate does not expose.
    deps: { alwaysBundle: /./, neverBundle: ["@grpc/proto-loader"], onlyBundle: false },
    plugins: [notices(file), file === "main" && manifest("commonjs"), isCommandLine && lazyDescriptors()],
    minify: isCommandLine,
    // yargs needs `import.meta.resolve` only for a feature that Quorate does not use.
    define: { "import.meta.resolve": "undefined" },
    inputOptions: { transform: { inject: Object.fromEntries(globals) } },
    // Only the two `main` programs have parts that most runs do not load.
    outputOptions: {
      ...commonJs,
      comments: false,
      codeSplitting: file === "main",
      chunkFileNames: "main-[name].js",
    },
  };
}

const sdkEntries = {
  index: "sdk/src/index.ts",
  "grpc-resolver": "sdk/src/grpc/grpc-resolver.ts",
  openfeature: "sdk/src/flags/openfeature.ts",
  opentelemetry: "sdk/src/telemetry/opentelemetry.ts",
  testing: "sdk/testing/src/index.ts",
};

/** One build serves both `import` and `require`, so that a process has one copy of the SDK. */
const sdk: UserConfig = {
  ...common,
  name: "code",
  format: "cjs",
  entry: { ...sdkEntries, "lease-thread-worker": "sdk/src/lease/thread/lease-thread-worker.ts" },
  outDir: "dist/sdk",
  plugins: [notices("index"), sdkPackage(Object.keys(sdkEntries))],
  // An application's bundler may turn this file into an ES module.
  define: { "import.meta.filename": 'typeof __filename === "string" ? __filename : ""' },
  sourcemap: true,
  outputOptions: {
    ...commonJs,
    // Otherwise a transpiled `import * as sdk` makes a copy, and a test's spy misses the application's calls.
    esModule: true,
    keepNames: true,
    // V8 keeps the source in memory, and editors read the declarations.
    comments: { jsdoc: false },
    sourcemapExcludeSources: true,
    // The folder is also shipped alone, so no path may lead out of it.
    sourcemapPathTransform: (path) => path.replace(/^(?:\.\.[\\/])+/, ""),
  },
};

/** The checker loads the SDK's build, so that a user's workload gets the classes that it imports. */
const sdkBeside = { "#sdk": "../sdk/index.js" };
const checkerPrograms = Object.entries(programs).filter(([name]) => name.startsWith("checker/"));
const checker: UserConfig = {
  ...common,
  name: "code",
  format: "esm",
  entry: Object.fromEntries(
    [["checker/index", "jepsen-style/src/index.ts"], ...checkerPrograms].map(([name, source]) => [
      name.slice("checker/".length),
      source,
    ]),
  ),
  outDir: "dist/checker",
  deps: { neverBundle: ["#sdk"], onlyBundle: false },
  plugins: [notices("index"), manifest("module")],
  outputOptions: { paths: sdkBeside, comments: { jsdoc: false } },
};

const page: UserConfig = {
  ...common,
  name: "code",
  platform: "browser",
  entry: { console: "server/console/main.tsx" },
  outDir: "dist/server/console",
  tsconfig: "server/console/tsconfig.json",
  deps: { alwaysBundle: /./, onlyBundle: false },
  plugins: [notices("console"), consoleStyles()],
  minify: true,
  copy: ["index.html", "icon.svg", "add-slash.js"].map((name) => `server/console/${name}`),
};

const types: UserConfig = { ...common, name: "types", format: "esm", dts: { dtsOnly: true } };

export default defineConfig([
  ...Object.entries(programs).flatMap(([name, source]) =>
    name.startsWith("checker/") ? [] : program(name, source),
  ),
  program("cli/protobuf", "proto/src/wire/library.ts"),
  program("sdk/in-process", "server/src/in-process.ts", [...getters, ...timers]),
  sdk,
  checker,
  page,
  { ...types, entry: sdkEntries, outDir: sdk.outDir },
  {
    ...types,
    entry: "jepsen-style/src/index.ts",
    outDir: checker.outDir,
    deps: checker.deps,
    outputOptions: { paths: sdkBeside },
  },
]);

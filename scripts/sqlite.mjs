// Builds better-sqlite3 12 if neither version can be loaded, as on Node.js 20. In this repository
// `npm install` skips that step; see `.prebuild-installrc`.
import { spawnSync } from "node:child_process";
import { createRequire } from "node:module";
import { dirname, join } from "node:path";
import { step } from "./steps.mjs";

const require = createRequire(import.meta.url);

/** Leaving these out, and optimizing less, saves most of the compilation. */
const unusedExtensions = ["FTS3", "FTS4", "FTS5", "RTREE", "GEOPOLY"];

/** Whether a version of SQLite works with this version of Node.js. */
export function isSqliteReady() {
  // With an older Node-API, the probe of version 13 would leave a core dump.
  return (Number(process.versions.napi) >= 10 && loads("better-sqlite3-13")) || loads("better-sqlite3");
}

/** Downloads or compiles version 12, and returns whether it works. */
export async function buildSqlite() {
  const name = `getting SQLite for Node.js ${process.versions.node}`;
  return await step(
    { name, note: "without a prebuilt binary, it compiles for about a minute" },
    async (run) => {
      const install = join(dirname(require.resolve("prebuild-install/package.json")), "bin.js");
      const options = {
        cwd: dirname(require.resolve("better-sqlite3/package.json")),
        env: compilerEnvironment(),
      };
      const isBuilt =
        (await run(process.execPath, [install, "--no-version"], options)) ||
        (await run("npm", ["run", "--silent", "build-release"], options));
      return isBuilt && (await run(process.execPath, probe("better-sqlite3"), { cwd: import.meta.dirname }));
    },
  );
}

/** The user's flags come last, so that they take precedence. */
function compilerEnvironment() {
  const { CFLAGS = "", CXXFLAGS = "" } = process.env;
  return {
    // node-gyp compiles one file at a time otherwise.
    JOBS: "max",
    ...process.env,
    // -O1 compiles faster, and the storage benchmark is no slower for it. CFLAGS=-O3 CXXFLAGS=-O3 overrides it.
    CFLAGS: ["-O1", ...unusedExtensions.map((name) => `-USQLITE_ENABLE_${name}`), CFLAGS].join(" "),
    CXXFLAGS: `-O1 ${CXXFLAGS}`,
  };
}

/** The arguments of a process that loads a package, since an unsuitable binary can crash its process. */
function probe(name) {
  return ["-e", `new (require("${name}"))(":memory:").close()`];
}

function loads(name) {
  return spawnSync(process.execPath, probe(name), { cwd: import.meta.dirname, stdio: "ignore" }).status === 0;
}

/** Vitest's global setup, since vitest may run before `npm start` or `npm test` has ever built SQLite. */
export async function setup() {
  if (process.platform === "win32") throw new Error("the tests need nodes on disk: on Windows, use WSL");
  if (isSqliteReady() || (await buildSqlite())) return;
  throw new Error("better-sqlite3 could not be built: `npm start` says why");
}

// Compiles better-sqlite3 if it cannot be loaded. In this repository `npm install` skips that step; see
// `.prebuild-installrc`.
import { spawnSync } from "node:child_process";
import { createRequire } from "node:module";
import { dirname, join } from "node:path";
import { step } from "./steps.mjs";

const require = createRequire(import.meta.url);

/** Loads SQLite. It runs in a child process, because a process cannot retry a native module that failed. */
const probe = ["-e", 'new (require("better-sqlite3"))(":memory:").close()'];

/** Downloads or compiles SQLite if necessary, and returns whether it works with this version of Node.js. */
export async function ensureSqlite() {
  if (loads()) return true;
  const name = `getting SQLite for Node.js ${process.versions.node}`;
  return await step(
    { name, note: "without a prebuilt binary, it compiles for a minute or two" },
    async (run) => {
      const install = join(dirname(require.resolve("prebuild-install/package.json")), "bin.js");
      const options = {
        cwd: dirname(require.resolve("better-sqlite3/package.json")),
        // node-gyp compiles one file at a time otherwise.
        env: { JOBS: "max", ...process.env },
      };
      const isBuilt =
        (await run(process.execPath, [install, "--no-version"], options)) ||
        (await run("npm", ["run", "--silent", "build-release"], options));
      return isBuilt && (await run(process.execPath, probe, { cwd: import.meta.dirname }));
    },
  );
}

function loads() {
  return spawnSync(process.execPath, probe, { cwd: import.meta.dirname, stdio: "ignore" }).status === 0;
}

/** Vitest's global setup, since vitest may run before `npm start` or `npm test` has ever built SQLite. */
export async function setup() {
  if (!(await ensureSqlite())) throw new Error("better-sqlite3 could not be built: `npm start` says why");
}

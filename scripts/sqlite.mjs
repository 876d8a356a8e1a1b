// Compiles better-sqlite3 if it cannot be loaded. In this repository `npm install` skips that step; see
// `.prebuild-installrc`.
import { spawnSync } from "node:child_process";
import { createRequire } from "node:module";
import { dirname, join } from "node:path";

const require = createRequire(import.meta.url);

/** Downloads or compiles SQLite if necessary, and returns whether it works with this version of Node.js. */
export function ensureSqlite(say) {
  if (loads()) return true;
  say(
    `getting SQLite for Node ${process.versions.node}; where there is no ready-made one, it is compiled in a minute or two…`,
  );
  const folder = dirname(require.resolve("better-sqlite3/package.json"));
  const install = join(dirname(require.resolve("prebuild-install/package.json")), "bin.js");
  // node-gyp compiles one file at a time otherwise.
  const env = { JOBS: "max", ...process.env };
  const options = { cwd: folder, env, stdio: "inherit", shell: process.platform === "win32" };
  const downloaded = spawnSync(process.execPath, [install, "--no-version"], { ...options, shell: false });
  if (downloaded.status !== 0 && spawnSync("npm", ["run", "--silent", "build-release"], options).status !== 0)
    return false;
  return loads();
}

/** Loads SQLite in a child process, because a process cannot retry a native module that failed to load. */
function loads() {
  const probe = 'new (require("better-sqlite3"))(":memory:").close()';
  return (
    spawnSync(process.execPath, ["-e", probe], { cwd: import.meta.dirname, stdio: "ignore" }).status === 0
  );
}

/** Vitest's global setup, since vitest may run before `npm start` or `npm test` has ever built SQLite. */
export function setup() {
  if (!ensureSqlite(console.error))
    throw new Error("better-sqlite3 could not be built: `npm start` says why");
}

import { execFile } from "node:child_process";
import { mkdirSync, symlinkSync } from "node:fs";
import { delimiter, join } from "node:path";
import { promisify } from "node:util";

const run = promisify(execFile);

/** A version of Node.js, and environment variables that select its `node` and `npm`. */
export interface Runtime {
  readonly version: string;
  readonly env: NodeJS.ProcessEnv;
}

/**
 * Finds a Node.js version. Uses the current runtime if it matches, and otherwise installs conda-forge's build
 * into `folder` with micromamba.
 * @throws Error with the reason if the version is unavailable.
 */
export async function findRuntime(wanted: string, folder: string): Promise<Runtime> {
  if (`${process.versions.node}.`.startsWith(`${wanted}.`))
    return { version: process.version, env: process.env };
  const home = join(folder, `node-${wanted}`);
  await run("micromamba", ["create", "-y", "-q", "-p", home, "-c", "conda-forge", `nodejs=${wanted}`]).catch(
    (error: NodeJS.ErrnoException) => {
      throw new Error(
        error.code === "ENOENT"
          ? "this is another version, and there is no micromamba to fetch it with"
          : `micromamba cannot fetch it: ${error.message.trim().split("\n").at(-1)}`,
        { cause: error },
      );
    },
  );
  const env = {
    ...process.env,
    PATH: [join(home, "bin"), home, process.env.PATH].join(delimiter),
    // Compile better-sqlite3 12 against the headers included with this Node.js.
    npm_config_nodedir: home,
  };
  const { stdout } = await run("node", ["--version"], { env });
  return { version: stdout.trim(), env };
}

/** The programs that installations and the launchers of commands use, apart from compilers. */
const BASIC_PROGRAMS = ["node", "sh", "git", "sed", "dirname", "basename", "uname", "readlink"];

/** Returns the runtime with a PATH that has no compiler, make or Python, and no package manager. */
export async function withoutCompiler({ version, env }: Runtime, folder: string): Promise<Runtime> {
  mkdirSync(folder, { recursive: true });
  for (const program of BASIC_PROGRAMS) {
    const { stdout } = await run("sh", ["-c", `command -v ${program}`], { env });
    symlinkSync(stdout.trim(), join(folder, program));
  }
  return { version, env: { ...env, PATH: folder } };
}

/** Installs a package manager, such as `npm@12`, into `folder`, and puts it first on the runtime's PATH. */
export async function withPackageManager(
  { version, env }: Runtime,
  manager: string,
  folder: string,
): Promise<Runtime> {
  // Without --force, npm refuses to install a version of itself that needs a newer Node.js than this one.
  await run("npm", ["install", "--global", "--force", "--prefix", folder, manager]);
  return { version, env: { ...env, PATH: [join(folder, "bin"), env.PATH].join(delimiter) } };
}

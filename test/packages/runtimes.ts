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

/** The Node.js that runs this process. */
export const ownRuntime: Runtime = { version: process.version, env: process.env };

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
  await run("npm", ["install", "--global", "--prefix", folder, manager]);
  return { version, env: { ...env, PATH: [join(folder, "bin"), env.PATH].join(delimiter) } };
}

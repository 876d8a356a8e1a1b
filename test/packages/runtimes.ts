import { execFile } from "node:child_process";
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
    // Compile better-sqlite3 against the headers included with this Node.js.
    npm_config_nodedir: home,
  };
  const { stdout } = await run("node", ["--version"], { env });
  return { version: stdout.trim(), env };
}

import { nodeFlags } from "#common/node-flags";
import { inheritedFiles } from "../files/inherited-files.ts";
import { isSameFile } from "./same-file.ts";

/**
 * Runs this process's command again with the flags that a node needs, and then does not return. The process
 * keeps its ID and standard streams, so signals and the exit code need no forwarding.
 *
 * Returns if no flag is missing, or if the process cannot be replaced safely.
 */
export function replaceProcessWithFlags(mainFile: string): void {
  // Only Linux lists the inherited files, and the permission model may forbid `execve`.
  if (process.platform !== "linux" || process.permission?.has("child") === false) return;
  const { argv, argv0, env, execArgv, execPath } = process;
  // A script that imports the command line would run twice.
  if (!isSameFile(argv[1], mainFile)) return;
  const missing = nodeFlags(env, execArgv);
  if (missing.length === 0 || inheritedFiles()?.length !== 0) return;
  process.execve?.(execPath, [argv0, ...missing, ...execArgv, ...argv.slice(1)], env);
}

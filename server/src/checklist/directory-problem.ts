import { access, constants, stat } from "node:fs/promises";
import { dirname, resolve } from "node:path";

/**
 * Returns why this process could not create a file in a directory, or undefined if it finds no reason. A
 * missing directory is judged by its parent. Nothing is created, because a volume may be mounted there later.
 */
export async function directoryProblem(directory: string): Promise<string | undefined> {
  const path = resolve(directory);
  try {
    if (!(await stat(path)).isDirectory()) return `${path} is not a directory`;
    await access(path, constants.W_OK | constants.X_OK);
    return undefined;
  } catch (error) {
    if (!(error instanceof Error)) throw error;
    const isMissing = "code" in error && error.code === "ENOENT";
    return isMissing && dirname(path) !== path ? directoryProblem(dirname(path)) : error.message;
  }
}

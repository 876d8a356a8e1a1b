import { existsSync } from "node:fs";
import { delimiter, join } from "node:path";
import { nodeFlags } from "#common/node-flags";
import { isSameFile } from "./same-file.ts";

/**
 * Returns the words that a shell puts before the file `command` to start a node: `node` and its flags.
 * Returns "" if that file is not this program. It may be a wrapper script, which Node.js could not run.
 */
export function serverInterpreter(command = quorateOnPath()): string {
  if (!isSameFile(command, process.argv[1])) return "";
  return ["node", ...nodeFlags(process.env)].join(" ");
}

function quorateOnPath(): string | undefined {
  const folders = process.env.PATH?.split(delimiter) ?? [];
  return folders.map((folder) => join(folder, "quorate")).find((path) => existsSync(path));
}

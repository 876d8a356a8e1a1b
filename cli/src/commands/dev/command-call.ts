import { existsSync } from "node:fs";
import { delimiter, dirname, join, relative } from "node:path";
import { shellWord } from "#common/shell-word";
import type { Terminal } from "../../terminal.ts";

/** Formats an option as the user must type it. npm consumes options that directly follow `npm start`. */
export function optionCall(env: Terminal["env"], option: string): string {
  return env.npm_lifecycle_event === "start" ? `\`npm start -- ${option}\`` : option;
}

/**
 * Returns the command that runs this CLI from the user's shell: `quorate` if it is on the PATH, otherwise its
 * path.
 *
 * @param script the path of the running script.
 */
export function commandCall(env: Terminal["env"], script: string): string {
  // npm adds folders to the PATH only while it runs.
  const passing =
    env.npm_lifecycle_event === undefined ? () => false : (folder: string) => /\bnode_modules\b/.test(folder);
  const folders = (env.PATH ?? "").split(delimiter).filter((folder) => folder !== "" && !passing(folder));
  if (folders.some((folder) => existsSync(join(folder, "quorate")))) return "quorate";
  const from = env.INIT_CWD ?? process.cwd();
  for (let folder = dirname(script); dirname(folder) !== folder; folder = dirname(folder)) {
    const link = join(folder, "node_modules", ".bin", "quorate");
    if (existsSync(link)) return shellWord(relative(from, link));
  }
  return `node ${shellWord(relative(from, script))}`;
}

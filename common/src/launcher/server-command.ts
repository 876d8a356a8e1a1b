import { nodeFlags } from "../node-flags.ts";
import { programFile } from "../package-files.ts";

/** A program and its arguments. */
export type Command = readonly [program: string, ...args: string[]];

/**
 * Returns the command that runs the server `program` with `flags`. The server exits when its stdin closes, so
 * start it as a `LaunchedProcess`.
 *
 * @param env The server's environment, whose `NODE_OPTIONS` override the usual flags of Node.js.
 * @param nodeOptions Additional flags of Node.js.
 */
export function serverCommand(
  program: string,
  flags: readonly string[],
  env: NodeJS.ProcessEnv,
  nodeOptions: readonly string[] = [],
): Command {
  return [
    process.execPath,
    ...nodeFlags(env),
    "--require",
    programFile("server/follow-parent"),
    ...nodeOptions,
    program,
    ...flags,
  ];
}

import { createRequire } from "node:module";
import { programFile } from "#common/package-files";
import { defineCommand } from "../command.ts";

/**
 * Lists `server` in the help. It never runs from here: main.ts hands the process over before the command line
 * is read.
 */
export const server = defineCommand({
  name: "server",
  summary: "Run one node",
  details:
    "Run `quorate server --help` to list the server's options. `quorate server --print-interpreter` prints `node` with the flags that a node needs, for start scripts.",
  local: true,
  examples: [
    [
      "quorate server --help",
      "List the server's options; each can also be set with a QUORATE_… environment variable",
    ],
    [
      "quorate server --name n1 --data-dir n1 --initial-cluster n1=127.0.0.1:7401",
      "Start a single-node cluster",
    ],
  ],
  run: async () => runServer([]),
});

/**
 * Runs the server in this process with its own arguments; it takes over signal handling and the exit code.
 */
export function runServer(argv: readonly string[]): void {
  const main = programFile("server/main");
  process.argv = [process.execPath, main, ...argv];
  // The server is a CommonJS bundle, and `import` would first start the loader of ES modules.
  createRequire(import.meta.url)(main);
}

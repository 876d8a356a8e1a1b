#!/usr/bin/env node
import "#common/debugger-signal";
import "#common/lost-terminal";
import "#common/node-version";
import { enableCompileCache } from "#common/compile-cache";

/** How long a finished command may take to exit by itself, in milliseconds. */
const LINGER_MS = 500;

process.once("exit", enableCompileCache(process.env));
void main(process.argv.slice(2));

async function main(argv: readonly string[]): Promise<void> {
  if (argv[0] === "server" && argv[1] === "--print-interpreter") {
    const { serverInterpreter } = await import("./server-launch/interpreter.ts");
    // A module that NODE_OPTIONS preloads could keep the process alive, and the node from starting.
    process.stdout.write(`${serverInterpreter(argv[2])}\n`, () => process.exit());
    return;
  }
  if (argv[0] === "server") {
    // Early, because the replacement repeats everything that this process has done.
    const { replaceProcessWithFlags } = await import("./server-launch/replace-process.ts");
    replaceProcessWithFlags(import.meta.filename);
  }
  // Import dynamically, because static imports would be evaluated before the signal handlers are installed.
  const [{ runCli }, { processTerminal }] = await Promise.all([
    import("./program.ts"),
    import("./process-terminal.ts"),
  ]);
  let lingerMs = LINGER_MS;
  const exitPromptly = (): void => {
    lingerMs = 0;
  };
  process.exitCode = await runCli(argv, Object.assign(processTerminal(), { exitPromptly }));
  // Force the exit, except for `quorate server`. Closing a gRPC client does not abort a connection attempt,
  // so an unreachable node would delay the exit by two minutes.
  if (argv[0] !== "server") setTimeout(() => process.exit(), lingerMs).unref();
}

#!/usr/bin/env node
import "@quorate/common/debugger-signal";
import "@quorate/common/lost-terminal";
import "./process/native-base64.js";

try {
  // A dynamic import: static ones are all loaded before the first line runs, and signals would go unhandled
  // meanwhile.
  await import("./process/disk-server.js");
} catch (error) {
  const problem = problemOf(error);
  if (problem === undefined) throw error;
  process.stderr.write(`quorate server: ${problem.message}\n`);
  process.exit(problem.exitCode);
}

/** Explains a load failure caused by the installation rather than by a bug. */
function problemOf(error: unknown): { readonly message: string; readonly exitCode: number } | undefined {
  if (!(error instanceof Error)) return undefined;
  // better-sqlite3 is optional, since clients do not need it. It is missing where it can be neither
  // downloaded nor compiled.
  if (error.message.includes("'better-sqlite3'")) {
    return {
      exitCode: 2,
      message:
        "better-sqlite3, which stores the data, is not installed: it was omitted (for example by `--omit=optional`), or could not be downloaded or compiled. Run `npm install better-sqlite3@12` where Quorate is installed; compiling it requires a C++ compiler, make and Python 3. Without it, `quorate dev --memory` runs a server that does not persist data",
    };
  }
  if ((error as NodeJS.ErrnoException).code !== "EMFILE") return undefined;
  return {
    exitCode: 3,
    message:
      "the open file limit is too low to start the server: raise the limit (`ulimit -n 65536`, or LimitNOFILE= of its systemd unit)",
  };
}

#!/usr/bin/env node
import { createRequire } from "node:module";
import { EXIT_CODES } from "./commands/exit-codes.js";
import type * as PlainCheck from "./commands/plain-check.js";

// An internal error is not a verdict, but by default Node.js would exit with the code for an illegal history.
process.on("uncaughtException", (error) => {
  console.error(error);
  process.exit(EXIT_CODES.harness);
});

const [command, ...args] = process.argv.slice(2);
const isDone = command === "check" && (await bundledCheck()?.tryCheck(args));
if (!isDone) await import("./commands/command-line.js");

/** Undefined in a checkout that was compiled but not bundled. */
function bundledCheck(): typeof PlainCheck | undefined {
  try {
    return createRequire(import.meta.url)("./checks/plain-check.cjs");
  } catch (error) {
    if (error instanceof Error && "code" in error && error.code === "MODULE_NOT_FOUND") return undefined;
    throw error;
  }
}

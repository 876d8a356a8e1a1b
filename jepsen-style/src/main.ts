#!/usr/bin/env node
import { EXIT_CODES } from "./commands/exit-codes.js";

// An internal error is not a verdict, but by default Node.js would exit with the code for an illegal history.
process.on("uncaughtException", (error) => {
  console.error(error);
  process.exit(EXIT_CODES.harness);
});

await import("./commands/command-line.js");

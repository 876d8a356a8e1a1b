#!/usr/bin/env node
import { plainArguments } from "./commands/check-options.ts";
import { runCheck } from "./commands/check-run.ts";
import { EXIT_CODES } from "./commands/exit-codes.ts";

// An internal error is not a verdict, but by default Node.js would exit with the code for an illegal history.
process.on("uncaughtException", (error) => {
  console.error(error);
  process.exit(EXIT_CODES.harness);
});

const [command, ...args] = process.argv.slice(2);
const check = command === "check" ? plainArguments(args) : undefined;
await (check === undefined ? import("./commands/command-line.ts") : runCheck(check));

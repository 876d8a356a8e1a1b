#!/usr/bin/env node
import { readFileSync } from "node:fs";
import yargs from "yargs";
import { hideBin } from "yargs/helpers";
import { InputError } from "./checks/input-error.js";
import { checkCommand } from "./commands/check.js";
import { EXIT_CODES } from "./commands/exit-codes.js";
import { matrixCommand } from "./commands/matrix.js";
import { runCommand } from "./commands/run.js";
import { soundnessCommand } from "./commands/soundness.js";

// An internal error is not a verdict, but by default Node.js would exit with the code for an illegal history.
process.on("uncaughtException", (error) => {
  console.error(error);
  process.exit(EXIT_CODES.harness);
});

// yargs would find the manifest of the project that installed this package.
const { version }: { version: string } = JSON.parse(
  readFileSync(new URL("../package.json", import.meta.url), "utf8"),
);

await yargs(hideBin(process.argv))
  .scriptName("quorate-jepsen")
  .version(version)
  .usage("$0 <command>\n\nTest Quorate under faults, and check histories for linearizability.")
  .command(checkCommand)
  .command(runCommand)
  .command(matrixCommand)
  .command(soundnessCommand)
  .demandCommand(1, "expected a command: check, run, matrix or soundness")
  .strict()
  .recommendCommands()
  .fail((message, error, parser) => {
    if (error instanceof InputError) {
      console.error(error.message);
    } else if (error) {
      throw error;
    } else {
      parser.showHelp("error");
      console.error(`\n${message}`);
    }
    process.exit(EXIT_CODES.input);
  })
  .parseAsync();

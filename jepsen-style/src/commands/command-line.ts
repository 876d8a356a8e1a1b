import yargs from "yargs";
import { hideBin } from "yargs/helpers";
import { installedVersion } from "#common/installed-version";
import { InputError } from "../checks/input-error.ts";
import { checkCommand } from "./check.ts";
import { EXIT_CODES } from "./exit-codes.ts";

// Read the version explicitly: yargs would use the package.json of the project that installed this package.
const version = installedVersion();

const argv = hideBin(process.argv);
const parser = yargs(argv)
  .scriptName("quorate-jepsen")
  .version(version)
  .usage("$0 <command>\n\nTest Quorate under faults, and check histories for linearizability.")
  .command(checkCommand);
// The other commands load the SDK and gRPC, which takes longer than most checks, so `check` skips them.
if (argv[0] !== "check") {
  parser
    .command((await import("./run.ts")).runCommand)
    .command((await import("./clean.ts")).cleanCommand)
    .command((await import("./matrix.ts")).matrixCommand)
    .command((await import("./soundness.ts")).soundnessCommand);
}
await parser
  .demandCommand(1, "expected a command: check, run, clean, matrix or soundness")
  .strict()
  .recommendCommands()
  .fail((message, error, failed) => {
    if (error instanceof InputError) {
      console.error(error.message);
    } else if (error) {
      throw error;
    } else {
      failed.showHelp("error");
      console.error(`\n${message}`);
    }
    process.exit(EXIT_CODES.input);
  })
  .parseAsync();

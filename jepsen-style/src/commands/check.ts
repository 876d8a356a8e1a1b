import type { CommandModule } from "yargs";
import { MODELS } from "../checks/model-names.ts";
import { CHECK_OPTIONS } from "./check-options.ts";
import { type CheckArguments, runCheck, STDIN } from "./check-run.ts";

/** `quorate-jepsen check`: checks a history file and prints the verdict. */
export const checkCommand: CommandModule<object, CheckArguments> = {
  command: "check <file> [more..]",
  describe: "Check a history file from any system for linearizability",
  builder: (yargs) =>
    yargs
      .positional("file", {
        type: "string",
        demandOption: true,
        describe: "The history; - for stdin",
        // yargs passes a lone dash as an empty string.
        coerce: (file: string) => (file === "" ? STDIN : file),
      })
      .positional("more", {
        type: "string",
        array: true,
        describe:
          "Further files: those of Recorders on one machine, or operations with call and return times",
      })
      .options(CHECK_OPTIONS)
      .example("$0 check --model register history.jsonl", "Print the verdict: ok, illegal or unknown")
      .example("$0 check --model cas-register --independent history.edn", "a Jepsen history")
      .example(
        "$0 check --model register history.jsonl --report report.html",
        "Also write a report that explains the verdict",
      )
      .example("$0 check --model ./mine.mjs client-*.jsonl", "your own model, and a file for each client")
      .example("$0 check --model list-append history.edn", "transactions in Elle's format")
      .example("$0 check --model list-append --isolation snapshot history.jsonl", "allow write skew")
      .example("$0 check --model semaphore --initial 3 - < history.jsonl", "three permits")
      .epilogue(
        `Models and their functions:\n${Object.entries(MODELS)
          .map(([name, words]) => `  ${name.padEnd(14)}  ${words}`)
          .join("\n")}\n\n` +
          'In JSON, each line is an event: {"process": 0, "type": "invoke", "f": "write", "key": "a", "value": 1}, with type\n' +
          'invoke, ok, fail (did not happen) or info (unknown outcome); key and time are optional. In EDN, the same\nfields. The order of events is that of the file.\n\nAlternatively, each line is an operation: {"f": "read", "key": "a", "output": 1, "call": 10, "return": 25}, with its\nargument in input. Without return, its outcome is unknown.\n\nExit codes: 0 ok, 1 illegal, 2 unknown, 3 input error, 4 the checker failed. A history in which nothing observed the state is never ok.',
      ),
  handler: runCheck,
};

import yargs from "yargs";
import { VERSION } from "../version.ts";
import type { Option } from "./option.ts";

/** Not declared as yargs examples, because yargs interleaves their descriptions with multi-line commands. */
const examples = `Examples:
# A node with the folder that \`quorate init\` has written for it
$0 --config n1/quorate.yaml
# A single node that only this machine can reach
$0 --name n1 --initial-cluster n1=127.0.0.1:7401
`;

/** Prints the output of `--help` or `--version` and exits. */
export function printAndExit(
  flag: "--help" | "--version",
  options: ReadonlyMap<string, Option<unknown>>,
): void {
  const parser = yargs([flag])
    .scriptName("quorate server")
    .usage(
      "$0 --name NAME --initial-cluster NAME=HOST:PORT,…  runs one of the first nodes of a cluster\n" +
        "$0 --name NAME --join HOST:PORT,…  runs a node that `quorate member add` added",
    )
    .option("config", { describe: "YAML or JSON file that sets these options by name" })
    .epilogue(examples)
    .epilogue(
      "Every option can also be given as QUORATE_<NAME>, for example QUORATE_DATA_DIR, or in the --config file. Flags override the environment, which overrides the file.\nExit codes: 0 stopped by SIGTERM or SIGINT, or removed from the cluster; 1 a fatal error; 2 invalid options or an unusable data directory; 3 a resource is unavailable, such as disk space or a port in use: start the node again when it is available.",
    )
    .version(VERSION)
    .wrap(110);
  for (const [name, option] of options) parser.option(name, helpOf(option));
  parser.parseSync();
}

function helpOf(option: Option<unknown>): { describe: string; defaultDescription?: string } {
  const describe = option.allowed === undefined ? option.help : `${option.help}  [${option.allowed}]`;
  const byDefault = typeof option.default === "object" ? option.default.description : option.default;
  return byDefault === undefined || byDefault === ""
    ? { describe }
    : { describe, defaultDescription: byDefault };
}

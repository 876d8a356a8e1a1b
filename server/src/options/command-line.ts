import yargsParser from "yargs-parser";
import { ConfigurationError } from "./configuration-error.ts";
import { unknownOption } from "./configuration-file.ts";
import type { Option } from "./option.ts";

/**
 * Returns the raw option values from the command line, including `config`. For `--help` and `--version`,
 * prints and exits.
 *
 * @throws ConfigurationError for any argument that is not an option.
 */
export async function readFlags(
  args: readonly string[],
  options: ReadonlyMap<string, Option<unknown>>,
): Promise<ReadonlyMap<string, string>> {
  const known = [...options.keys(), "config"];
  // The parser reserves the name `_` for positional arguments.
  if (args.some((arg) => /^--?_(?:=|$)/.test(arg))) reject('there is no option "_"');
  const isSwitch = (arg: string): boolean =>
    arg.startsWith("--") && options.get(arg.slice(2))?.isSwitch === true;
  const withValues = args.map((arg) => (isSwitch(arg) ? `${arg}=true` : arg));
  const { argv, error } = yargsParser.detailed(withValues, {
    boolean: ["help", "version"],
    alias: { help: "h" },
    narg: Object.fromEntries(known.map((name) => [name, 1])),
    configuration: {
      "boolean-negation": false,
      "camel-case-expansion": false,
      "dot-notation": false,
      "duplicate-arguments-array": false,
      "parse-numbers": false,
      "parse-positional-numbers": false,
      "short-option-groups": false,
      "strip-aliased": true,
    },
  });
  const { _: words, help, version, ...given } = argv;
  const wantsHelp = help === true || words.at(-1) === "help";
  // Load the rest of yargs only when needed: it takes a fifth of the startup time.
  if (wantsHelp || version === true) {
    (await import("./help.ts")).printAndExit(wantsHelp ? "--help" : "--version", options);
  }
  if (error !== null) reject(error.message);
  if (words.length > 0) reject(`"${words[0]}" is an unexpected argument: values must follow an option`);
  for (const name of Object.keys(given)) if (!known.includes(name)) reject(unknownOption(name, known));
  return new Map(Object.entries(given).map(([name, value]) => [name, String(value)]));
}

function reject(problem: string): never {
  throw new ConfigurationError(`${problem} (see quorate server --help)`);
}

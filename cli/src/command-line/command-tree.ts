import yargs, { type Arguments, type Argv } from "yargs";
import { globalOptions, globalOptionsOf } from "../arguments/global-options.ts";
import { flagOf, type Options, type Positional } from "../arguments/option.ts";
import type { Catalogue, Command, CommandGroup } from "../command.ts";

/** The command or group that a command line selects; undefined for `quorate` itself. */
export type Topic = Command | CommandGroup | undefined;

/** Values stay as they were typed: commands parse numbers themselves, and keys contain dots. */
export const parserConfiguration = {
  "camel-case-expansion": false,
  "dot-notation": false,
  "parse-numbers": false,
  "parse-positional-numbers": false,
  "strip-aliased": true,
  // Lets a value begin with a dash, and lets errors quote an unknown option as it was typed.
  "unknown-options-as-args": true,
};

/** Each of these names is an alias of the others in its row, at the top level and in every group. */
const synonyms: readonly (readonly string[])[] = [
  ["ls", "list"],
  ["del", "delete", "rm", "remove"],
  ["put", "set"],
];

/** The other names of a command, given the last word of its name. */
export function aliasesOf(word: string): string[] {
  return synonyms.find((row) => row.includes(word))?.filter((each) => each !== word) ?? [];
}

/** The options that a command or group accepts. */
export function optionsOf(topic: Topic): Options {
  const help = { type: "boolean", short: "h", describe: "Show this help" } as const;
  if (topic === undefined) {
    return { ...globalOptions, help, version: { type: "boolean", describe: "Show the version" } };
  }
  return "commands" in topic
    ? { ...globalOptions, help }
    : { ...topic.options, ...globalOptionsOf(topic), help };
}

/**
 * Creates a yargs instance that never prints or exits. Options are declared at the top level, so they may
 * precede the command name.
 */
export function parserOf(args: readonly string[], options: Options = {}): Argv {
  // Pass a directory explicitly: yargs defaults to the working directory, which may have been deleted.
  const parser = yargs([...args], import.meta.dirname)
    .scriptName("quorate")
    .detectLocale(false)
    .parserConfiguration(parserConfiguration)
    .exitProcess(false)
    .fail(() => {})
    // The built-in help treats a trailing `help` as a help request, even in `quorate put /topic help`.
    .help(false)
    .version(false)
    .wrap(null);
  for (const [key, { type, short, choices, ...option }] of Object.entries(options)) {
    parser.option(flagOf(key), {
      type,
      alias: short,
      choices,
      // `nargs: 0` stops a boolean flag from consuming a following `true` as its value.
      nargs: type === "boolean" ? 0 : 1,
      ...(option.default === undefined ? {} : { default: option.default }),
    });
  }
  return parser;
}

/** The commands one level below `parent`, each with the last word of its name. */
function childrenOf(parent: Topic, catalogue: Catalogue): [word: string, topic: Command | CommandGroup][] {
  const prefix = parent === undefined ? "" : `${parent.name} `;
  // A command can have a subcommand too: `import etcd`.
  const candidates = parent !== undefined && "commands" in parent ? parent.commands : catalogue;
  return candidates.flatMap((topic) => {
    const word = topic.name.slice(prefix.length);
    return topic.name.startsWith(prefix) && !word.includes(" ") ? [[word, topic]] : [];
  });
}

/** Finds the command or group with which `words` begin. */
export function topicOf(
  [first = "", ...rest]: readonly string[],
  catalogue: Catalogue,
  parent?: Topic,
): Topic {
  const names = [first, ...aliasesOf(first)];
  const [, child] = childrenOf(parent, catalogue).find(([word]) => names.includes(word)) ?? [];
  return child === undefined ? parent : topicOf(rest, catalogue, child);
}

/** Registers the commands. `onSelect` is called for the selected group, then for its command. */
export function withCommands(
  parser: Argv,
  catalogue: Catalogue,
  onSelect: (topic: Command | CommandGroup, parser: Argv) => void = () => {},
  parent?: Topic,
): Argv {
  for (const [name, topic] of childrenOf(parent, catalogue)) {
    parser.command({
      command: [name, ...placeholdersOf(topic)].join(" "),
      aliases: aliasesOf(name),
      // yargs completes only the commands that have a description.
      describe: "hidden" in topic ? false : topic.summary,
      builder(inner) {
        onSelect(topic, inner);
        return withCommands(inner, catalogue, onSelect, topic);
      },
      handler(argv) {
        throw new Dispatched(argv);
      },
    });
  }
  return parser;
}

/**
 * Thrown from a command handler to end parsing. If the handler returned, yargs would format the help, which
 * is slow.
 */
class Dispatched {
  readonly argv: Arguments;

  constructor(argv: Arguments) {
    this.argv = argv;
  }
}

/** Runs a parser that has commands, and returns the arguments. The caller runs the selected command. */
export function dispatch(parser: Argv): Arguments {
  try {
    return parser.parseSync();
  } catch (thrown) {
    if (thrown instanceof Dispatched) return thrown.argv;
    throw thrown;
  }
}

/** The positional arguments of a command, in order. */
export function positionalsOf(topic: Topic): [key: string, positional: Positional][] {
  return topic === undefined || "commands" in topic ? [] : Object.entries(topic.positionals ?? {});
}

/**
 * Declares positional arguments. Call it only for the selected command, since subcommands would inherit them.
 */
export function declarePositionals(parser: Argv, topic: Topic): void {
  for (const [key, { choices, repeated, ...positional }] of positionalsOf(topic)) {
    const name = flagOf(key);
    const fallback = positional.default === undefined ? {} : { default: positional.default };
    parser.positional(name, { type: "string", choices, ...fallback });
    // Without this, yargs turns `-`, which stands for stdin, into an empty string.
    if (!repeated) parser.nargs(name, 1);
  }
}

function placeholdersOf(topic: Command | CommandGroup): string[] {
  return positionalsOf(topic).map(([key, { required, repeated }]) => {
    const name = `${flagOf(key)}${repeated ? ".." : ""}`;
    return required ? `<${name}>` : `[${name}]`;
  });
}

/** The usage line of a command or group: `quorate put <key> [value] [options] [-- value]`. */
export function usageLine(topic: Topic): string {
  if (topic === undefined) return "quorate <command> [options]";
  if ("commands" in topic) return `quorate ${topic.name} <command> [options]`;
  const dashes = topic.afterDashes === undefined ? [] : [`[-- ${topic.afterDashes}]`];
  return ["quorate", topic.name, ...placeholdersOf(topic), "[options]", ...dashes].join(" ");
}

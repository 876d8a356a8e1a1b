import { globalOptions, globalOptionsOf } from "../arguments/global-options.js";
import { type ArgumentValue, flagOf, type Options } from "../arguments/option.js";
import type { Catalogue, Command, CommandGroup } from "../command.js";
import { CommandFailure } from "../errors/command-failure.js";
import { exitCode } from "../errors/exit-code.js";
import { answerOf, habitOf, optionAnswers, optionHabits } from "./habits.js";
import { nearest } from "./nearest.js";
import { firstWordAt, type ParsedWords, parseWords } from "./option-parser.js";
import { callOf, usageLine } from "./usage.js";

/** What a command line asks for. */
export type Request =
  | { readonly kind: "help"; readonly topic: Command | CommandGroup | undefined }
  | { readonly kind: "version" }
  | {
      readonly kind: "run";
      readonly command: Command;
      readonly input: Readonly<Record<string, ArgumentValue>>;
      /** See CommandContext. */
      readonly afterDashes: readonly string[] | undefined;
    };

const helpOptions = {
  help: { type: "boolean", short: "h", describe: "Show this help" },
} as const satisfies Options;
const versionOptions = {
  version: { type: "boolean", describe: "Show the version" },
} as const satisfies Options;

/**
 * Synonyms, accepted for commands in every group and outside of them, so that nobody has to remember which
 * word a command uses.
 */
const synonyms: readonly (readonly string[])[] = [
  ["ls", "list"],
  ["del", "delete", "rm", "remove"],
  ["put", "set"],
];

/**
 * Reads a command line.
 *
 * @throws CommandFailure (usage) that names what was typed and what is expected.
 */
export function parseCommandLine(argv: readonly string[], catalogue: Catalogue): Request {
  if (argv[0] === "help") return parseCommandLine([...argv.slice(1), "--help"], catalogue);
  if (argv[0] === "version") return parseCommandLine([...argv.slice(1), "--version"], catalogue);
  const dashes = argv.indexOf("--");
  const own = dashes < 0 ? argv : argv.slice(0, dashes);
  const { found, rest } = findCommand(own, catalogue);
  if (found === undefined || "commands" in found) {
    // Before the options are looked at, which are those of the other service, too.
    refuseHabit(parseWords(usual(rest, globalOptions), globalOptions).positionals, found);
    const { input, positionals } = readArguments(rest, {
      ...globalOptions,
      ...helpOptions,
      ...versionOptions,
    });
    if (input.version === true && found === undefined) return { kind: "version" };
    if (input.help === true) return { kind: "help", topic: found };
    throw unknownCommand(positionals, found, catalogue);
  }
  return readCommand(found, rest, dashes < 0 ? undefined : argv.slice(dashes + 1));
}

function readCommand(
  command: Command,
  args: readonly string[],
  afterDashes: readonly string[] | undefined,
): Request {
  const options = { ...command.options, ...globalOptionsOf(command), ...helpOptions };
  const { input, positionals } = readArguments(args, options, command);
  if (input.help === true) return { kind: "help", topic: command };
  const wanted = Object.entries(command.positionals ?? {});
  const surplus = wanted.at(-1)?.[1].repeated ? undefined : positionals[wanted.length];
  if (surplus !== undefined) {
    throw wrongUsage(`${command.name}: unexpected argument "${surplus}"`, command);
  }
  if (afterDashes !== undefined && command.afterDashes === undefined) {
    throw wrongUsage(`${command.name} takes nothing after --`, command);
  }
  const placed = wanted.map(([name, { required, repeated, default: usual, choices }], at) => {
    if (repeated) return [name, positionals.slice(at)] as const;
    const given = positionals[at];
    if (given !== undefined && choices?.includes(given) === false) {
      throw wrongUsage(`${command.name}: "${given}" is none of ${choices.join(", ")}`, command);
    }
    if (given === undefined && required)
      throw wrongUsage(`${command.name}: <${flagOf(name)}> is missing`, command);
    return [name, given ?? usual] as const;
  });
  return { kind: "run", command, input: { ...input, ...Object.fromEntries(placed) }, afterDashes };
}

/**
 * Finds the command by its words, which may follow global options, and returns the arguments without the
 * command's words.
 */
export function findCommand(
  args: readonly string[],
  catalogue: Catalogue,
): { readonly found: Command | CommandGroup | undefined; readonly rest: readonly string[] } {
  // The value of an option of another service is no command either.
  const wordAt = (words: readonly string[]): number =>
    firstWordAt(usual(words, globalOptions), globalOptions);
  const at = wordAt(args);
  const rest = args.toSpliced(at, 1);
  const innerAt = wordAt(rest);
  // `import etcd` is no kind of `import FILE`.
  const pair = catalogue.find(({ name }) => name === `${args[at]} ${rest[innerAt]}`);
  if (pair !== undefined) return { found: pair, rest: rest.toSpliced(innerAt, 1) };
  const found = catalogue.find((each) => !each.name.includes(" ") && isNamed(each, args[at]));
  if (found === undefined) return { found, rest: args };
  if (!("commands" in found)) return { found, rest };
  const inner = found.commands.find((each) => isNamed(each, rest[innerAt]));
  return inner === undefined ? { found, rest } : { found: inner, rest: rest.toSpliced(innerAt, 1) };
}

/** The global options among arbitrary words. */
export function parseGlobalOptions(words: readonly string[]): Readonly<Record<string, ArgumentValue>> {
  return valuesOf(parseWords(words, globalOptions).given, globalOptions);
}

function isNamed(command: Command | CommandGroup, word: string | undefined): boolean {
  if (word === undefined) return false;
  const name = command.name.split(" ").at(-1) ?? "";
  return name === word || synonyms.some((words) => words.includes(name) && words.includes(word));
}

/** @throws CommandFailure that says what does here what these words do in another service, if they do. */
function refuseHabit(words: readonly string[], group: CommandGroup | undefined): void {
  if (words.length === 0) return;
  const habit = habitOf(group === undefined ? words : [group.name, ...words]);
  if (habit === undefined) return;
  const [service, typed] = habit;
  const message = `there is no command "${typed}", as ${service} has it; here it is ${answerOf(habit)}`;
  throw new CommandFailure(exitCode.usage, message);
}

function unknownCommand(
  positionals: readonly string[],
  group: CommandGroup | undefined,
  catalogue: Catalogue,
): CommandFailure {
  const [word] = positionals;
  const names = (group?.commands ?? catalogue).map((each) => each.name.split(" ").at(-1) ?? "");
  const prefix = group === undefined ? "" : `${group.name}: `;
  const help = `\`quorate ${group === undefined ? "" : `${group.name} `}--help\``;
  if (word === undefined) {
    const choice =
      group === undefined ? "a command, for example `quorate status`" : `one of ${names.join(", ")}`;
    return new CommandFailure(exitCode.usage, `${prefix}give ${choice}; see ${help}`);
  }
  const near = nearest(word, names);
  const next = near === undefined ? `see ${help}` : `did you mean ${near}?`;
  return new CommandFailure(exitCode.usage, `${prefix}there is no command "${word}"; ${next}`);
}

/** The words with options of other services replaced by those of the command that mean the same. */
function usual(words: readonly string[], options: Options): readonly string[] {
  const known = new Set(
    Object.entries(options).flatMap(([key, { short }]) => [`--${flagOf(key)}`, `-${short ?? ""}`]),
  );
  return words.map((word) => {
    const [name = word, ...value] = word.split(/(?==)/);
    const ours = known.has(name) ? undefined : optionHabits.get(name);
    return ours === undefined || !known.has(ours.replace(/=.*/, "")) ? word : [ours, ...value].join("");
  });
}

interface ReadArguments {
  readonly input: Readonly<Record<string, ArgumentValue>>;
  readonly positionals: readonly string[];
}

function readArguments(args: readonly string[], options: Options, command?: Command): ReadArguments {
  const { given, positionals, unknown } = parseWords(usual(args, options), options, (name) => {
    const [key = name, option] =
      Object.entries(options).find(([each, { short }]) => flagOf(each) === name || short === name) ?? [];
    const choice = option?.choices === undefined ? "a value" : `one of ${option.choices.join(", ")}`;
    const mistake = option?.type === "boolean" ? "takes no value" : `needs ${choice}`;
    throw wrongUsage(`--${flagOf(key)} ${mistake}`, command);
  });
  const [stray] = unknown;
  if (stray !== undefined) throw unknownOption(stray, Object.keys(options).map(flagOf), command);
  for (const [key, { choices }] of Object.entries(options)) {
    const wrong = given.get(flagOf(key))?.find((value) => choices?.includes(String(value)) === false);
    if (wrong !== undefined)
      throw wrongUsage(`--${flagOf(key)}: "${wrong}" is none of ${choices?.join(", ")}`, command);
  }
  return { input: valuesOf(given, options), positionals };
}

/** The values of a command's options: the last one given, or all for options that may be repeated. */
function valuesOf(given: ParsedWords["given"], options: Options): Readonly<Record<string, ArgumentValue>> {
  return Object.fromEntries(
    Object.entries(options).map(([key, option]) => {
      const values = given.get(flagOf(key));
      if (option.multiple === true) return [key, values?.map(String)];
      return [key, values?.at(-1) ?? (option.type === "boolean" ? false : option.default)];
    }),
  );
}

function unknownOption(name: string, known: readonly string[], command: Command | undefined): CommandFailure {
  const where = command === undefined ? "" : `${command.name}: `;
  const answer = optionAnswers.get(name);
  if (answer !== undefined) {
    return new CommandFailure(exitCode.usage, `${where}there is no option ${name}; ${answer}`);
  }
  const near = nearest(name.replace(/^-+/, ""), known);
  if (near !== undefined) {
    return new CommandFailure(exitCode.usage, `${where}there is no option ${name}; did you mean --${near}?`);
  }
  const dashed =
    command?.afterDashes === undefined ? "" : "; an argument that starts with a dash goes after --";
  return wrongUsage(`${where}there is no option ${name}${dashed}`, command);
}

/** A usage error, with the command's usage. */
function wrongUsage(mistake: string, command: Command | undefined): CommandFailure {
  const usage = command === undefined ? "see `quorate --help`" : `usage: ${usageLine(command)}`;
  const help = command === undefined ? "" : ` (${callOf(command)} --help tells more)`;
  return new CommandFailure(exitCode.usage, `${mistake}; ${usage}${help}`);
}

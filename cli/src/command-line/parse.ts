import { Parser } from "yargs/helpers";
import { globalOptions } from "../arguments/global-options.ts";
import { type ArgumentValue, flagOf, type Options, withoutSlash } from "../arguments/option.ts";
import type { Catalogue, Command } from "../command.ts";
import {
  declarePositionals,
  dispatch,
  optionsOf,
  parserConfiguration,
  parserOf,
  positionalsOf,
  type Topic,
  topicOf,
  withCommands,
} from "./command-tree.ts";
import { foreignOptions, prefixOptions } from "./habits.ts";
import { rejectForeignCommand, unknownCommand, unknownOption, wrongUsage } from "./usage-errors.ts";

/** The values of a command's arguments and options, by their keys in its definition. */
export type Input = Readonly<Record<string, ArgumentValue>>;

const helpPages = ["options", "output", "exit-codes", "environment"] as const;

/** A page of the help that is not about one command. */
export type HelpPage = (typeof helpPages)[number];

/** The action requested by a command line. */
export type Request =
  | {
      readonly kind: "help";
      readonly topic: Topic | HelpPage;
      /** Set if the requested command does not exist, and the help is that of its parent. */
      readonly warning?: string;
    }
  | { readonly kind: "version" }
  | {
      readonly kind: "run";
      readonly command: Command;
      readonly input: Input;
      /** See CommandContext. */
      readonly afterDashes: readonly string[] | undefined;
      /** See CommandContext. */
      readonly prefix: string | undefined;
    };

/**
 * Parses a command line.
 *
 * @throws CommandFailure (usage) that names what was typed and what is expected.
 */
export function parseCommandLine(argv: readonly string[], catalogue: Catalogue): Request {
  const [first, ...rest] = argv;
  const page = helpPages.find((name) => name === rest[0]);
  if (first === "help" && page !== undefined) return { kind: "help", topic: page };
  if (first === "help" || first === "version") return parseCommandLine([...rest, `--${first}`], catalogue);
  const dashes = argv.indexOf("--");
  const args = dashes < 0 ? argv : argv.slice(0, dashes);
  const { topic, input, unknown, problem, prefix } = parseArguments(args, catalogue);
  if (topic === undefined || "commands" in topic) {
    const words = plainWords(args);
    // Detect another tool's command before validating the options, which would belong to that tool too.
    rejectForeignCommand(words, topic);
    if (unknown !== undefined) throw unknownOption(unknown, topic);
    if (topic === undefined && input.version === true) return { kind: "version" };
    const failure = unknownCommand(words, topic, catalogue);
    if (input.help !== true) throw failure;
    const isMistyped = words.length > (topic?.name.split(" ").length ?? 0);
    return { kind: "help", topic, ...(isMistyped && { warning: failure.message }) };
  }
  if (unknown !== undefined) throw unknownOption(unknown, topic);
  if (input.help === true) return { kind: "help", topic };
  if (problem !== undefined) throw wrongUsage(problem, topic);
  if (dashes >= 0 && topic.afterDashes === undefined) throw wrongUsage("takes nothing after --", topic);
  return {
    kind: "run",
    command: topic,
    input,
    prefix,
    afterDashes: dashes < 0 ? undefined : argv.slice(dashes + 1),
  };
}

/** The result of parsing arguments that may be invalid or incomplete. */
export interface ParsedArguments {
  readonly topic: Topic;
  readonly input: Input;
  /** The first unknown option, as it was typed. */
  readonly unknown: string | undefined;
  /** Why yargs rejected the arguments. */
  readonly problem: string | undefined;
  /** See CommandContext. */
  readonly prefix: string | undefined;
}

/** Finds the command, and then runs yargs with its options, which decide what each word means. */
export function parseArguments(args: readonly string[], catalogue: Catalogue): ParsedArguments {
  const topic = topicOf(plainWords(args), catalogue);
  const options = optionsOf(topic);
  const words = normalized(args, options);
  let reached: Topic;
  let problem: string | undefined;
  const parser = withCommands(parserOf(words, options), catalogue, (selected, inner) => {
    reached = selected;
    if (selected === topic) declarePositionals(inner, topic);
  });
  parser.strict().fail((message) => {
    problem = message;
  });
  const { _, $0, ...argv } = dispatch(parser);
  // Part of the command name was consumed as the value of an option.
  if (reached !== topic) problem = "the options must follow the name of the command";
  const valuesOf = (key: string): unknown[] => [argv[flagOf(key)] ?? []].flat();

  const input: Record<string, ArgumentValue> = {};
  for (const [key, { type, multiple }] of Object.entries(options)) {
    const texts = valuesOf(key).map(String);
    if (type === "boolean") input[key] = texts.at(-1) === "true";
    else input[key] = multiple && texts.length > 0 ? texts : texts.at(-1);
  }
  const positionals = positionalsOf(topic);
  const isPrefix =
    input.recursive === true && args.some((word) => prefixOptions.includes(word.replace(/=true$/, "")));
  let prefix: string | undefined;
  for (const [key, { repeated, directory, completes }] of positionals) {
    if (isPrefix && completes === "key") prefix ??= valuesOf(key).map(String)[0];
    const isDirectory = directory === true || (directory !== undefined && input.recursive === true);
    const texts = valuesOf(key).map((value) => (isDirectory ? withoutSlash(String(value)) : String(value)));
    input[key] = repeated ? texts : texts[0];
  }

  const names = positionals.map(([key]) => flagOf(key));
  const flags = Object.keys(input).map(flagOf);
  const [unknown] = [
    // yargs accepts the name of a positional argument as an option, and `--no-` before any option.
    ...words.filter((word) => names.includes(/^--(?:no-)?([^=]+)/.exec(word)?.[1] ?? "")),
    ...Object.entries(options).flatMap(([key, { type }]) =>
      type === "string" && valuesOf(key).includes(false) ? [`--no-${flagOf(key)}`] : [],
    ),
    ...[...names.flatMap(valuesOf), ..._].map(String).filter(isDashed),
    ...Object.keys(argv).flatMap((name) => (flags.includes(name) ? [] : [`${name[1] ? "--" : "-"}${name}`])),
  ];
  return { topic, input, unknown: unknown?.replace(/=.*/s, ""), problem, prefix };
}

/**
 * Returns the arguments that are neither options nor values of global options, starting with the command
 * name.
 */
export function plainWords(args: readonly string[]): string[] {
  const { _ } = Parser(normalized(args, globalOptions), {
    narg: Object.fromEntries(Object.keys(globalOptions).map((key) => [flagOf(key), 1])),
    configuration: parserConfiguration,
  });
  return _.map(String).filter((word) => !isDashed(word));
}

/**
 * Rewrites option syntax that yargs does not support: other tools' option names, `--long=false` to
 * `--no-long`, and `-ojson` to `--output=json`.
 */
function normalized(args: readonly string[], options: Options): string[] {
  const known = Object.entries(options).map(([key, option]) => ({ ...option, flag: `--${flagOf(key)}` }));
  const isKnown = (word: string): boolean =>
    known.some(({ flag, short }) => [flag, `-${short}`].includes(word.replace(/=.*/s, "")));
  return args.map((typed) => {
    const translated = typed.replace(/^[^=]+/, (name) => foreignOptions.get(name) ?? name);
    const word = !isKnown(typed) && isKnown(translated) ? translated : typed;
    for (const { type, flag, short } of known) {
      if (type === "boolean" && word === `${flag}=true`) return flag;
      if (type === "boolean" && word === `${flag}=false`) return `--no-${flag.slice(2)}`;
      if (type === "string" && short !== undefined && word.startsWith(`-${short}`)) {
        return word.length === 2 ? flag : `${flag}=${word.slice(2).replace(/^=(?=.)/s, "")}`;
      }
    }
    return word;
  });
}

/** Whether a word looks like an option. A dash alone stands for stdin, and `-5` is a value. */
function isDashed(word: string): boolean {
  return word.startsWith("-") && word !== "-" && !/^-(?:\d+(?:\.\d+)?|\.\d+)$/.test(word);
}

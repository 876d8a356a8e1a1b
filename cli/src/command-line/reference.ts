import { globalOptions } from "../arguments/global-options.js";
import type { Catalogue, Command, CommandGroup } from "../command.js";
import { formatRules } from "../output/output.js";
import { usageLine } from "./command-tree.js";
import { environment, exitCodes } from "./help.js";
import { optionRows, positionalRows, type Row } from "./rows.js";

/** An option or argument that at least this many commands share is described only once. */
const SHARING_MIN = 3;

/** Matches the descriptions of path arguments, which the reference explains only once. */
const pathArgument = /\ban absolute path$/i;

/** Generates the CLI reference as Markdown. A test checks that `docs/cli.md` matches it. */
export function reference(catalogue: Catalogue): string {
  const listed = catalogue.filter((each) => !("hidden" in each));
  const single = listed.flatMap((each) => ("commands" in each ? [] : [linkTo(each.name)]));
  const commands = listed.flatMap((each) => ("commands" in each ? each.commands : [each]));
  const shared = sharedRows(commands, optionsOf);
  const sharedArguments = sharedRows(commands, argumentsOf);
  return `${[
    "# The command line",
    "",
    "Every command of `quorate`, as `quorate <command> --help` shows it.",
    "",
    `- ${single.join(", ")}`,
    ...listed.flatMap((each) => ("commands" in each ? [`- ${groupLine(each)}`] : [])),
    "",
    "`ls` may be written `list`, `del` also `delete`, `rm` or `remove`, and `put` also `set`.",
    "",
    "## Global options",
    "",
    ...definitions(optionRows(globalOptions)),
    "",
    "`cert`, `inspect`, `recover` and `backup verify`, which do not connect to a cluster, accept only --output and --color.",
    "",
    "## Output",
    "",
    "The formats of --output are the same for all commands:",
    "",
    ...definitions(formatRules),
    "",
    "## Shared options and arguments",
    "",
    "The following options and arguments are used by several commands. They are described once here, and only named in each command's section. Keys, paths and services are absolute paths, such as `/app/db`.",
    "",
    ...definitions([...shared.values(), ...sharedArguments.values()]),
    ...commands.flatMap((each) => sectionOf(each, shared, sharedArguments)),
    "",
    "## Exit codes",
    "",
    ...definitions(exitCodes),
    "",
    "## Environment",
    "",
    ...definitions(environment),
  ].join("\n")}\n`;
}

const optionsOf = ({ options = {} }: Command): Row[] => optionRows(options);

const argumentsOf = (command: Command): Row[] =>
  positionalRows(command).filter(([, description]) => !pathArgument.test(description));

type Rows = ReadonlyMap<string, Row>;

/**
 * Finds the options or arguments that several commands share, and maps each to its most common description.
 */
function sharedRows(commands: readonly Command[], rowsOf: (command: Command) => Row[]): Rows {
  const counts = new Map<string, number>();
  const rows = commands.flatMap(rowsOf);
  for (const row of rows) counts.set(row.join(), (counts.get(row.join()) ?? 0) + 1);
  const countOf = (row: Row | undefined): number => counts.get(row?.join() ?? "") ?? 0;
  const shared = new Map<string, Row>();
  for (const row of rows) {
    if (countOf(row) >= SHARING_MIN && countOf(row) > countOf(shared.get(row[0]))) shared.set(row[0], row);
  }
  return shared;
}

const has = (shared: Rows, [term, description]: Row): boolean => shared.get(term)?.[1] === description;

function sectionOf(command: Command, shared: Rows, sharedArguments: Rows): string[] {
  const details = (command.details ?? "").split("\n").filter((paragraph) => paragraph !== "");
  const common = optionsOf(command)
    .filter((row) => has(shared, row))
    .map(([term]) => `\`${term.replace(/ .*/, "")}\``);
  const rows = [
    ...definitions([
      ...argumentsOf(command).filter((row) => !has(sharedArguments, row)),
      ...optionsOf(command).filter((row) => !has(shared, row)),
    ]),
    ...(common.length === 0 ? [] : [`- ${common.join(", ")}`]),
  ];
  return [
    "",
    `## ${command.name}`,
    "",
    [`Usage: \`${usageLine(command)}\``, `${command.summary}.`, ...details].join("\n\n"),
    ...(rows.length === 0 ? [] : ["", ...rows]),
    "",
    "```text",
    ...command.examples.flatMap(([line, does]) => [`# ${does}`, line]),
    "```",
  ];
}

function definitions(rows: readonly Row[]): string[] {
  return rows.map(([term, description]) => `- \`${term}\`: ${description}`);
}

function groupLine({ name, commands }: CommandGroup): string {
  const [first = "", ...others] = commands.map((each) => each.name);
  return [linkTo(first), ...others.map((each) => each.slice(name.length + 1))].join(", ");
}

function linkTo(name: string): string {
  return `[${name}](#${name.replaceAll(" ", "-")})`;
}

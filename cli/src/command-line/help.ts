import { environmentVariable, globalOptions } from "../arguments/global-options.ts";
import { flagOf } from "../arguments/option.ts";
import type { Catalogue, Command, CommandGroup } from "../command.ts";
import { formatRules } from "../output/output.ts";
import { aliasesOf, optionsOf, type Topic, usageLine } from "./command-tree.ts";
import type { HelpPage } from "./parse.ts";
import { optionRows, positionalRows, type Row } from "./rows.ts";
import { wrapped } from "./wrap.ts";

/** Maximum and minimum width of the help text, in columns, chosen for readability. */
const WIDTH_MAX = 100;
const WIDTH_MIN = 40;

/** The share of the width that terms may take. A longer term gets a line of its own. */
const TERM_SHARE = 0.3;

/** The exit codes of `quorate`. */
export const exitCodes: readonly Row[] = [
  ["0", "done"],
  ["1", "not found, compare failed, nothing deleted, lock not acquired in time, or another failure"],
  ["2", "usage error: invalid command line, path or value; port in use (`dev`)"],
  ["3", "unavailable: no quorum, no reachable node, or a timeout; the change was not applied"],
  ["4", "outcome unknown: the change may or may not have been made"],
  ["5", "fenced, or the lock, leadership or session was lost"],
  ["6", "done, but stdout could not be written (a full disk, for example)"],
  ["7", "the cluster's history ID differs from --history, or changed while the command ran"],
  ["8", "not authenticated, or permission denied"],
  [
    "128 and more",
    "interrupted by a signal: 130 Ctrl-C, 143 SIGTERM; 141 means that stdout was closed, possibly after a change was applied",
  ],
  [
    "others",
    "commands that run a program, such as `lock` and `elect`, return that program's exit code, or 127 if it does not exist and 126 if it cannot be run. `server` has its own codes: 1 a fatal error, 2 invalid configuration, 3 a resource is unavailable",
  ],
];

/** The environment variables that `quorate` reads. */
export const environment: readonly Row[] = [
  [
    "QUORATE_…",
    `defaults for the global options: ${Object.keys(globalOptions).map(environmentVariable).join(", ")}`,
  ],
  [
    "QUORATE_TOKEN_FILE",
    "a file with the token, which running commands read again; used if QUORATE_TOKEN and QUORATE_TOKEN_FILE_REPLACES are equal or both unset",
  ],
  [
    "QUORATE_FENCE",
    "set for the job of `quorate lock` and the like: the default of --fence-token and --fence-key, as TOKEN:KEY, or shared:TOKEN:KEY for a permit",
  ],
  [
    "QUORATE_PAGER",
    "the pager for long lists on a terminal (default: PAGER, or less); set it to cat to disable paging",
  ],
  ["QUORATE_DEBUG=1", "print stack traces"],
  [
    "XDG_CACHE_HOME",
    "the cache directory (default: ~/.cache); compiled code is cached in its quorate subdirectory, which is safe to delete",
  ],
  ["NODE_DISABLE_COMPILE_CACHE=1", "do not cache compiled code"],
];

const pages: Readonly<Record<HelpPage, readonly [title: string, rows: readonly Row[]]>> = {
  options: ["Global options", optionRows(globalOptions)],
  output: ["Output formats", formatRules],
  "exit-codes": ["Exit codes", exitCodes],
  environment: ["Environment variables", environment],
};

/** The names of the commands under each heading of the overview. */
export type Headings = readonly (readonly [title: string, names: readonly string[]])[];

/** Formats the help of a command, a group or a page for the given terminal width. */
export function helpOf(
  topic: Topic | HelpPage,
  catalogue: Catalogue,
  headings: Headings,
  columns = WIDTH_MAX,
): string {
  // The last column stays free: some terminals wrap as soon as it is filled.
  const width = Math.max(WIDTH_MIN, Math.min(WIDTH_MAX, columns - 1));
  if (typeof topic === "string") return `${list(...pages[topic], width).join("\n")}\n`;
  const blocks =
    topic === undefined ? overview(catalogue, headings, width) : topicHelp(topic, catalogue, width);
  return `${blocks.flatMap((lines) => (lines.length === 0 ? [] : [lines.join("\n")])).join("\n\n")}\n`;
}

function overview(catalogue: Catalogue, headings: Headings, width: number): string[][] {
  const listed = catalogue.filter((each) => !("hidden" in each));
  const nameWidth = Math.max(...listed.map(({ name }) => name.length));
  // What follows a semicolon, such as an exit code, is left to the command's own help.
  const rowsOf = (names: readonly string[]): Row[] =>
    listed.flatMap(({ name, summary }) =>
      names.includes(name) ? [[name.padEnd(nameWidth), summary.replace(/;.*/, "")] as const] : [],
    );
  const more = Object.entries(pages).map(([name, [title]]): Row => [`quorate help ${name}`, title]);
  return [
    wrapped(`Usage: ${usageLine(undefined)}`, width),
    wrapped("Keys, watches, locks and elections on a Quorate cluster.", width),
    ...headings.map(([title, names]) => list(title, rowsOf(names), width)),
    list(
      "More help",
      [["quorate help <command>", "Usage and examples"], ...more, ["quorate --version", "The version"]],
      width,
    ),
  ];
}

function topicHelp(topic: Command | CommandGroup, catalogue: Catalogue, width: number): string[][] {
  const isGroup = "commands" in topic;
  const details = isGroup ? [] : (topic.details?.split("\n").filter(Boolean) ?? []);
  // A command can have a subcommand too: `import etcd`.
  const children = (isGroup ? topic.commands : catalogue).filter(
    (each) => each.name.startsWith(`${topic.name} `) && !("hidden" in each),
  );
  const commands = children.map(({ name, summary }): Row => {
    const word = name.slice(topic.name.length + 1);
    const aliases = aliasesOf(word);
    return [word, aliases.length === 0 ? summary : `${summary} [also ${aliases.join(", ")}]`];
  });
  const shared = Object.keys(optionsOf(topic)).filter((key) => key in globalOptions);
  const flags = shared.map((key) => `--${flagOf(key)}`).join(", ");
  // The command lines of examples are not wrapped, so that they can be copied.
  const examples = topic.examples.flatMap(([line, does]) => [`  ${line}`, ...indented(does, 6, width)]);
  return [
    ...[`Usage: ${usageLine(topic)}`, `${topic.summary}.`, ...details].map((text) => wrapped(text, width)),
    list("Commands", commands, width),
    list("Arguments", isGroup ? [] : positionalRows(topic), width),
    list("Options", isGroup ? [] : optionRows(topic.options ?? {}), width),
    flags === "" ? [] : ["Global options (`quorate help options`):", ...indented(flags, 2, width)],
    ["Examples:", ...examples],
  ];
}

/** Formats rows in two columns under a title. Without rows, there is no title either. */
function list(title: string, rows: readonly Row[], width: number): string[] {
  if (rows.length === 0) return [];
  const lengths = rows.map(([term]) => term.length).filter((length) => length <= TERM_SHARE * width);
  const indent = 4 + Math.max(2, ...lengths);
  const lines = rows.flatMap(([term, description]) => {
    const [first = "", ...rest] = indented(description, indent, width);
    const head = `  ${term}  `;
    return head.length > indent
      ? [head.trimEnd(), first, ...rest]
      : [head + first.slice(head.length), ...rest];
  });
  return [`${title}:`, ...lines];
}

function indented(text: string, indent: number, width: number): string[] {
  return wrapped(text, width - indent).map((line) => " ".repeat(indent) + line);
}

import type { Argv } from "yargs";
import { environmentVariable, globalOptions } from "../arguments/global-options.js";
import type { Catalogue } from "../command.js";
import { formatRules } from "../output/output.js";
import {
  declarePositionals,
  optionsOf,
  parserOf,
  type Topic,
  usageLine,
  withCommands,
} from "./command-tree.js";
import { wrapped } from "./wrap.js";

/** Maximum and minimum width of the help text, in columns, chosen for readability. */
const WIDTH_MAX = 100;
const WIDTH_MIN = 40;

/** A term and its description. */
export type Row = readonly [term: string, description: string];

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
    "QUORATE_PAGER",
    "the pager for long lists on a terminal (default: PAGER, or less); set it to cat to disable paging",
  ],
  ["QUORATE_DEBUG=1", "print stack traces"],
  [
    "XDG_CACHE_HOME",
    "the cache directory (default: ~/.cache); on Node.js 22 and later, compiled code is cached in its quorate subdirectory, which is safe to delete",
  ],
  ["NODE_DISABLE_COMPILE_CACHE=1", "do not cache compiled code"],
];

/** Formats the help of a command or group for the given terminal width. */
export async function helpOf(topic: Topic, catalogue: Catalogue, columns = WIDTH_MAX): Promise<string> {
  // The last column stays free: some terminals wrap as soon as it is filled.
  const width = Math.max(WIDTH_MIN, Math.min(WIDTH_MAX, columns - 1));
  const parser = parserOf(topic?.name.split(" ") ?? [], optionsOf(topic)).wrap(width);
  if (topic === undefined) return `${await overview(parser, catalogue).getHelp()}\n`;
  const details = "details" in topic ? (topic.details?.split("\n") ?? []) : [];
  const paragraphs = [`Usage: ${usageLine(topic)}`, `${topic.summary}.`, ...details.filter(Boolean)];
  const help = await withCommands(parser, catalogue, (selected, inner) => {
    if (selected === topic) declarePositionals(inner.usage(paragraphs.join("\n\n")), topic);
  }).getHelp();
  // yargs would wrap the command lines of examples, which then could not be copied.
  const examples = topic.examples.flatMap(([line, does]) => [
    `  ${line}`,
    ...wrapped(does, width - 6).map((text) => `      ${text}`),
  ]);
  return `${help}\n\nExamples:\n${examples.join("\n")}\n`;
}

function overview(parser: Argv, catalogue: Catalogue): Argv {
  for (const each of catalogue) if (!("hidden" in each)) parser.command(each.name, each.summary);
  const section = (title: string, rows: readonly Row[]): string =>
    `${title}:\n${rows.map(([term, description]) => `  ${term}  \t${description}\n`).join("")}`;
  return parser
    .usage(`Usage: ${usageLine(undefined)}\n\nKeys, watches, locks and elections on a Quorate cluster.`)
    .epilogue(section("Output formats", formatRules))
    .epilogue(section("Exit codes", exitCodes))
    .epilogue(section("Environment", environment))
    .epilogue("`quorate <command> --help` shows usage and examples. `quorate dev` starts a local cluster.");
}

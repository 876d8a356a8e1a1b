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

/** Bounds of the text width, in columns: wider lines are hard to read, and in narrower ones nothing fits. */
const WIDTH_MAX = 100;
const WIDTH_MIN = 40;

/** A term and its description. */
export type Row = readonly [term: string, description: string];

/** The exit codes of `quorate`. */
export const exitCodes: readonly Row[] = [
  ["0", "done"],
  ["1", "not found, compare failed, nothing deleted, lock not free in time, or another failure"],
  ["2", "wrong usage: command line, path or value; port in use (`dev`)"],
  ["3", "unavailable: no quorum, nothing reachable, no answer in time; it did not happen"],
  ["4", "outcome unknown: the change may or may not have been made"],
  ["5", "fenced, or the lock, leadership or session was lost"],
  ["6", "done, but stdout could not be written (a full disk, for example)"],
  ["7", "the cluster has another history than --history, or than when the command began"],
  ["8", "not allowed: the cluster does not know who calls, or the user has no right to it"],
  [
    "128 and more",
    "ended by that signal before the work was done: 130 Ctrl-C, 143 SIGTERM; 141 stdout was closed, whatever was done before",
  ],
  [
    "others",
    "`lock`, `elect` and others that run a command exit with its code; 127 if it does not exist, 126 if it cannot run. `server` has its own: 1 a fatal error, 2 a wrong configuration, 3 something is missing that may be there later",
  ],
];

/** The environment variables that `quorate` reads. */
export const environment: readonly Row[] = [
  [
    "QUORATE_…",
    `global options that are not given: ${Object.keys(globalOptions).map(environmentVariable).join(", ")}`,
  ],
  ["QUORATE_PAGER", "what shows long lists on a terminal, instead of PAGER, or less; cat for none"],
  ["QUORATE_DEBUG=1", "print stack traces"],
  [
    "XDG_CACHE_HOME",
    "Node.js 22 and later cache compiled code in its subfolder quorate [default ~/.cache], which you may delete at any time",
  ],
  ["NODE_DISABLE_COMPILE_CACHE=1", "do not cache compiled code"],
];

/** The help of a topic, for a terminal of that many columns. */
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

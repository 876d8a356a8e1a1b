// The default entry point has its dependencies built in, which the notices and the SBOM would then omit.
import { Minimatch } from "minimatch/raw";
import { shellWord } from "#common/shell-word";
import type { Entry } from "#sdk";
import { readOf, readOptions } from "../../arguments/read-options.ts";
import { wholeNumber } from "../../arguments/whole-number.ts";
import { defineCommand } from "../../command.ts";
import { CommandFailure } from "../../errors/command-failure.ts";
import { exitCode } from "../../errors/exit-code.ts";
import { wholeStore } from "./foreign-names.ts";
import { listBelow, listingOptions } from "./ls.ts";
import { notFound } from "./not-found.ts";

/** `quorate find [PATH]`: searches a subtree for keys by name pattern and content. */
export const find = defineCommand({
  name: "find",
  summary: "Find keys by name or by text in the value; exits 1 if there are none",
  details:
    "Reads the subtree page by page, as of one revision. A pattern may use *, ?, [a-z] and {a,b}. It is compared with the last segment of each key. A pattern that contains / is compared with the end of the path, or with the whole path if it starts with /; there ** matches any number of segments.",
  positionals: {
    path: {
      describe: "The subtree to search (default: /, plus keys without a leading slash)",
      completes: "key",
      directory: true,
    },
  },
  options: {
    name: { type: "string", value: "PATTERN", describe: "Only keys whose name matches this pattern" },
    contains: { type: "string", value: "TEXT", describe: "Only keys whose value contains this text" },
    "ignore-case": { type: "boolean", short: "i", describe: "Ignore case in the pattern and the text" },
    ...listingOptions,
    ...readOptions,
  },
  paged: true,
  examples: [
    ["quorate find /app --name 'd*'", "Find keys by name; the quotes keep the shell from expanding *"],
    ["quorate find /app --contains postgres --values", "Find the keys that mention a text"],
  ],
  async run(argv, context) {
    const { path = "/", name, contains, "ignore-case": ignoresCase } = argv;
    const filters = [
      ...(name === undefined ? [] : [nameFilter(name, ignoresCase)]),
      ...(contains === undefined ? [] : [valueFilter(contains, ignoresCase)]),
    ];
    const below = `${name?.replace(/\/$/, "")}/**`;
    const isBelowMatch =
      name !== undefined && contains === undefined ? nameFilter(below, ignoresCase) : () => false;
    let matchesDirectory = false;
    let searched = 0;
    const matches = (entry: Entry): boolean => {
      searched += 1;
      matchesDirectory ||= isBelowMatch(entry);
      return filters.every((filter) => filter(entry));
    };
    const read = { ...readOf(argv), keysOnly: !argv.values && !argv.size && contains === undefined };
    const limit = wholeNumber("limit", argv.limit, 1);
    const found = await listBelow(
      path,
      read,
      { ...argv, limit, matches, isAll: argv.path === undefined },
      context,
    );
    if (searched === 0) throw notFound(path, "no keys at or below this path");
    if (found > 0) return;
    const hint = matchesDirectory
      ? `; for the keys in matching directories, use --name ${shellWord(below)}`
      : "";
    throw new CommandFailure(exitCode.failed, `${path}: no key matches (${searched} searched)${hint}`);
  },
});

function nameFilter(pattern: string, nocase: boolean): (entry: Entry) => boolean {
  const options = {
    nocase,
    dot: true,
    nocomment: true,
    nonegate: true,
    noext: true,
    platform: "linux",
  } as const;
  const isAbsolute = pattern.startsWith("/") || pattern.startsWith(wholeStore);
  const glob = new Minimatch(isAbsolute ? pattern : `**/${pattern}`, options);
  return ({ path }) => glob.match(isAbsolute || path.startsWith("/") ? path : path.slice(wholeStore.length));
}

function valueFilter(text: string, ignoresCase: boolean): (entry: Entry) => boolean {
  const lowerCase = text.toLowerCase();
  return ({ value }) => {
    const bytes = Buffer.from(value.buffer, value.byteOffset, value.byteLength);
    return ignoresCase ? bytes.toString().toLowerCase().includes(lowerCase) : bytes.includes(text);
  };
}

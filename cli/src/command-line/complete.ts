import { type Completes, flagOf } from "../arguments/option.ts";
import type { Catalogue } from "../command.ts";
import { optionsOf, parserOf, type Topic, withCommands } from "./command-tree.ts";
import { type Input, parseArguments } from "./parse.ts";

/** The completion candidates for the current word, or where to find them. */
export type Completion =
  | { readonly kind: "words"; readonly words: readonly Word[] }
  /** A lookup in the cluster, the contexts or the file system. `input` has the options typed so far. */
  | { readonly kind: "live"; readonly completes: Completes; readonly input: Input };

/** A candidate and its description. */
export type Word = readonly [word: string, meaning: string];

/** Replaces the word being typed, so that parsing shows which argument that word belongs to. */
const CURSOR = "\0";

/** Determines the possible completions of the last word, which is the one being typed and may be empty. */
export function completionOf(words: readonly string[], catalogue: Catalogue): Completion {
  const typed = words.at(-1) ?? "";
  const prefix = /^--[^=]+=/.exec(typed)?.[0] ?? "";
  const { topic, input } = parseArguments([...words.slice(0, -1), prefix + CURSOR], catalogue);
  const key = Object.keys(input).find((each) => [input[each]].flat().includes(CURSOR)) ?? "";
  const option = optionsOf(topic)[key];
  const command = topic === undefined || "commands" in topic ? undefined : topic;
  if (option === undefined && (typed.startsWith("-") || command === undefined)) {
    return { kind: "words", words: namesIn(topic, typed.startsWith("-") ? "-" : "", catalogue) };
  }
  const { completes, choices = [] } = option ?? command?.positionals?.[key] ?? {};
  if (completes !== undefined) return { kind: "live", completes, input };
  return { kind: "words", words: choices.map((choice) => [prefix + choice, ""]) };
}

/** Lists the subcommands of `topic`, or its options if `start` is a dash. */
function namesIn(topic: Topic, start: "" | "-", catalogue: Catalogue): Word[] {
  const request = "get-yargs-completions";
  let lines: string[] = [];
  withCommands(parserOf([], optionsOf(topic)), catalogue)
    .option(request, { type: "boolean", hidden: true })
    .parseSync([`--${request}`, ...(topic?.name.split(" ") ?? []), start], {}, (_error, _argv, output) => {
      lines = output.split("\n");
    });
  // Look up the descriptions here, because yargs includes them only if $SHELL is zsh or fish.
  const meanings = new Map<string, string>();
  for (const [key, { describe, short }] of Object.entries(optionsOf(topic))) {
    meanings.set(`--${flagOf(key)}`, describe);
    if (short !== undefined) meanings.set(`-${short}`, describe);
  }
  const parent = topic === undefined ? "" : `${topic.name} `;
  for (const { name, summary } of topic !== undefined && "commands" in topic ? topic.commands : catalogue) {
    if (name.startsWith(parent)) meanings.set(name.slice(parent.length), summary);
  }
  return lines.map((line) => {
    const [word = ""] = line.split(/[:\t]/);
    return [word, meanings.get(word) ?? ""];
  });
}

import { flagOf, type Option, type Options } from "../arguments/option.ts";
import type { Command } from "../command.ts";

/** A term and its description. */
export type Row = readonly [term: string, description: string];

/** Returns the name and description of each positional argument. */
export function positionalRows({ positionals = {} }: Command): Row[] {
  return Object.entries(positionals).map(([name, { describe, choices, default: usual }]) => [
    flagOf(name),
    withFacts(describe, choices, usual),
  ]);
}

/** Returns the name and description of each option. */
export function optionRows(options: Options): Row[] {
  return Object.entries(options).map(([key, option]) => [
    optionTerm(key, option),
    withFacts(option.describe, option.choices, option.default ?? option.usual),
  ]);
}

function optionTerm(key: string, { type, short, value }: Option): string {
  const name = `${short === undefined ? "" : `-${short}, `}--${flagOf(key)}`;
  return type === "boolean" ? name : `${name} ${value ?? "VALUE"}`;
}

function withFacts(
  describe: string,
  choices: readonly string[] | undefined,
  usual: string | undefined,
): string {
  const facts = [
    ...(choices === undefined ? [] : [choices.join(", ")]),
    ...(usual === undefined ? [] : [`default ${usual}`]),
  ];
  return facts.length === 0 ? describe : `${describe} [${facts.join("; ")}]`;
}

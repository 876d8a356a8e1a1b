import { nearest } from "#common/nearest";
import { flagOf } from "../arguments/option.ts";
import type { Catalogue, Command, CommandGroup } from "../command.ts";
import { CommandFailure } from "../errors/command-failure.ts";
import { exitCode } from "../errors/exit-code.ts";
import { optionsOf, type Topic, usageLine } from "./command-tree.ts";
import { equivalentOf, findForeignCommand, optionAdvice } from "./habits.ts";

/** Builds a usage error of one line, which ends with the command's usage line. */
export function wrongUsage(problem: string, command: Command): CommandFailure {
  const text = problem.replace(/\n\s*/g, " ");
  return failure(command, `${text}; usage: ${usageLine(command)} (see ${helpCall(command)})`);
}

/** @throws CommandFailure that suggests the Quorate equivalent, if the user typed another tool's command. */
export function rejectForeignCommand(words: readonly string[], group: CommandGroup | undefined): void {
  const habit = words.length > (group === undefined ? 0 : 1) ? findForeignCommand(words) : undefined;
  if (habit === undefined) return;
  const [tool, typed] = habit;
  const equivalent = equivalentOf(habit);
  const advice = equivalent.startsWith("none:")
    ? equivalent.replace("none", "it has no equivalent in Quorate")
    : `Quorate's equivalent is ${equivalent}`;
  throw failure(undefined, `"${typed}" is a command of ${tool}; ${advice}`);
}

/** Builds the error for an unknown command, or for a group given without a subcommand. */
export function unknownCommand(
  words: readonly string[],
  group: CommandGroup | undefined,
  catalogue: Catalogue,
): CommandFailure {
  const word = words[group === undefined ? 0 : 1];
  const names = (group?.commands ?? catalogue).map((each) => each.name.split(" ").at(-1) ?? "");
  if (word === undefined) {
    const choice =
      group === undefined ? "a command, for example `quorate status`" : `one of ${names.join(", ")}`;
    return failure(group, `give ${choice}; see ${helpCall(group)}`);
  }
  const near = nearest(word, names);
  const hint = near === undefined ? `see ${helpCall(group)}` : `did you mean ${near}?`;
  return failure(group, `there is no command "${word}"; ${hint}`);
}

/** Builds the error for an unknown option. */
export function unknownOption(name: string, topic: Topic): CommandFailure {
  const problem = `there is no option ${name}`;
  const near = nearest(name.replace(/^-+/, ""), Object.keys(optionsOf(topic)).map(flagOf));
  const advice = optionAdvice.get(`${topic?.name} ${name}`) ?? optionAdvice.get(name);
  const hint = advice ?? (near === undefined ? undefined : `did you mean --${near}?`);
  if (hint !== undefined || topic === undefined || "commands" in topic) {
    return failure(topic, `${problem}; ${hint ?? `see ${helpCall(topic)}`}`);
  }
  const dashes = topic.afterDashes === undefined ? "" : "; an argument that starts with a dash goes after --";
  return wrongUsage(problem + dashes, topic);
}

function failure(topic: Topic, message: string): CommandFailure {
  return new CommandFailure(exitCode.usage, topic === undefined ? message : `${topic.name}: ${message}`);
}

function helpCall(topic: Topic): string {
  return `\`quorate ${topic === undefined ? "" : `${topic.name} `}--help\``;
}

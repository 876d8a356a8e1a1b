import { shellWord } from "#common/shell-word";
import { CommandFailure } from "../../errors/command-failure.ts";
import { exitCode } from "../../errors/exit-code.ts";

/** Builds the error for a path that does not exist. Suggests `find` if the path looks like a pattern. */
export function notFound(path: string, problem: string): CommandFailure {
  return new CommandFailure(exitCode.failed, `${path}: ${problem}${patternHint(path)}`);
}

/** Returns a hint to append to an error message if the path contains `*`, otherwise "". */
export function patternHint(path: string): string {
  const star = path.indexOf("*");
  if (star < 0) return "";
  const directory = path.slice(0, Math.max(0, path.lastIndexOf("/", star)));
  const words = [...(directory === "" ? [] : [directory]), "--name", path];
  return `; * is not a wildcard in a path, so try \`quorate find ${words.map(shellWord).join(" ")}\``;
}

/** Builds the error for an empty subtree or, if `--prefix` was given, for a prefix that selects no key. */
export function nothingBelow(path: string, prefix: string | undefined): CommandFailure {
  return prefix === undefined
    ? notFound(path, "no keys at or below this path")
    : notFound(prefix || '""', "the prefix selects no keys");
}

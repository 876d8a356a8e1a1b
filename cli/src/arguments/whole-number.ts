import { CommandFailure } from "../errors/command-failure.js";
import { exitCode } from "../errors/exit-code.js";
import { argumentName } from "./argument-name.js";

/**
 * The argument `name` as a whole number of at least `minimum`; undefined when it is absent.
 *
 * Options are read as strings and checked here, since yargs would turn `--revision abc` into NaN and carry
 * on.
 *
 * @throws CommandFailure (usage) when it is not such a number.
 */
export function wholeNumber(name: string, text: string | undefined, minimum: number): number | undefined {
  if (text === undefined) return undefined;
  const value = Number(text);
  if (!/^\d+$/.test(text) || !Number.isSafeInteger(value) || value < minimum) {
    throw new CommandFailure(
      exitCode.usage,
      `${argumentName(name)}: "${text}" is not a whole number of at least ${minimum}`,
    );
  }
  return value;
}

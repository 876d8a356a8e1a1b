import { CommandFailure } from "../errors/command-failure.ts";
import { exitCode } from "../errors/exit-code.ts";
import { argumentName } from "./argument-name.ts";

/**
 * Parses the argument `name` as an integer of at least `minimum`. Returns undefined if it is absent.
 *
 * Options are read as strings and validated here, because yargs would silently turn `--revision abc` into
 * NaN.
 *
 * @throws CommandFailure (usage) if the value is invalid.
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

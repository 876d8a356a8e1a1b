import { parseSize } from "#common/units";
import { CommandFailure } from "../errors/command-failure.ts";
import { exitCode } from "../errors/exit-code.ts";
import { argumentName } from "./argument-name.ts";

/**
 * Parses the argument `name` to bytes: a plain number, or a size such as `512MiB`. Undefined if it is absent.
 *
 * @throws CommandFailure (usage) if it is invalid, or less than one byte.
 */
export function byteCount(name: string, text: string | undefined): number | undefined {
  if (text === undefined) return undefined;
  const bytes = /^\d+$/.test(text) ? Number(text) : (parseSize(text) ?? 0);
  if (Number.isSafeInteger(bytes) && bytes >= 1) return bytes;
  throw new CommandFailure(
    exitCode.usage,
    `${argumentName(name)}: "${text}" is not a positive whole number, or a size such as 8MiB or 2GB`,
  );
}

import { CommandFailure } from "../errors/command-failure.js";
import { exitCode } from "../errors/exit-code.js";
import { argumentName } from "./argument-name.js";

/**
 * The argument `name` in bytes, as the server's options take them: plain, or as `512MiB`, `512Mi` or `2GB`. A
 * bare `M` is not taken, since it means 10^6 here and 2^20 there. Undefined when it is absent.
 *
 * @throws CommandFailure (usage) when it is no such amount, or less than a byte.
 */
export function byteCount(name: string, text: string | undefined): number | undefined {
  if (text === undefined) return undefined;
  const [, amount = /^\d+$/.test(text) ? text : "", prefix = "-", unit = ""] =
    /^(\d+(?:\.\d+)?) ?([kmgt])(i?b|i)$/.exec(text.toLowerCase()) ?? [];
  const base = unit.startsWith("i") ? 1_024 : 1_000;
  const bytes = Math.round(Number(amount) * base ** ("kmgt".indexOf(prefix) + 1));
  if (Number.isSafeInteger(bytes) && bytes >= 1) return bytes;
  throw new CommandFailure(
    exitCode.usage,
    `${argumentName(name)}: "${text}" is not a whole number from 1 up, or an amount as in 8MiB or 2GB`,
  );
}

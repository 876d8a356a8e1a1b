import { parseDuration } from "#common/units";
import { CommandFailure } from "../errors/command-failure.ts";
import { exitCode } from "../errors/exit-code.ts";
import { argumentName } from "./argument-name.ts";

/**
 * The longest duration accepted, in milliseconds: a day, like the longest timeout and TTL of the client
 * library.
 */
export const DURATION_MS_MAX = 24 * 60 * 60 * 1_000;

/** A larger bare number is rejected: it was probably meant as milliseconds, which the SDK uses. */
const BARE_SECONDS_MAX = 999;

/**
 * Parses a duration such as `500ms`, `5s`, `1m30s` or `2h` into milliseconds. A number without a unit means
 * seconds, and is rejected if it is large.
 *
 * @throws CommandFailure (usage) when `text` is not a duration, is not positive, or exceeds `maxMs`.
 */
export function parseDurationMs(name: string, text: string, maxMs = DURATION_MS_MAX): number {
  const trimmed = text.trim();
  if (/^\d+(?:\.\d+)?$/.test(trimmed) && Number(trimmed) > BARE_SECONDS_MAX) {
    const message = `${argumentName(name)}: ${trimmed} needs a unit; write ${trimmed}ms or ${trimmed}s`;
    throw new CommandFailure(exitCode.usage, message);
  }
  const ms = parseDuration(/^\d+(?:[.,]\d+)?$/.test(trimmed) ? `${trimmed}s` : trimmed);
  if (ms === undefined || ms < 1 || ms > maxMs) throw badDuration(name, text, maxMs);
  return ms;
}

function badDuration(name: string, text: string, maxMs: number): CommandFailure {
  const longest = maxMs > DURATION_MS_MAX ? `${maxMs / DURATION_MS_MAX}d` : `${maxMs / 3_600_000}h`;
  return new CommandFailure(
    exitCode.usage,
    `${argumentName(name)}: "${text}" is not a duration between 1ms and ${longest}; use a value such as 500ms, 5s or 1m`,
  );
}

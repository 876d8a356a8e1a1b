import { BadArgument, unexpected } from "../arguments/bad-argument.ts";
import { optionsOf } from "../arguments/option-reader.ts";
import {
  abortSignal,
  durationOrInfinity,
  flag,
  historyId,
  listOf,
  oneOf,
  readAt,
  text,
  wholeNumber,
} from "../arguments/readers.ts";
import { bounds } from "../bounds.ts";
import type { WatcherOptions } from "./watch-event.ts";

type InternalOption = "awaitedLock" | "onEnd" | "watchesOwnEntry" | "mayMove" | "start";

export const watchOptions = optionsOf<Omit<WatcherOptions, InternalOption>>({
  recursive: flag,
  initial: flag,
  // 0 is treated as unset, so the watch starts at the current revision.
  fromRevision: (given) => wholeNumber(given) || undefined,
  history: historyId,
  previous: flag,
  progress: flag,
  events: listOf(oneOf("put", "delete"), 16),
  onCompacted: oneOf("fail", "relist"),
  knownPaths: knownPaths,
  unservedTimeoutMs: durationOrInfinity,
  signal: abortSignal,
});

/**
 * Copies the paths immediately, since the caller's iterable may change. The size limit guards against an
 * infinite iterable.
 */
function knownPaths(value: unknown): string[] {
  if (!isIterable(value)) throw unexpected("an iterable of paths", value);
  const paths: string[] = [];
  let units = 0;
  for (const each of value) {
    const path = readAt(text, each, `[${paths.length}]`);
    paths.push(path);
    // Add a fixed overhead per path, so that an infinite iterable of empty paths still reaches the limit.
    units += path.length + 64;
    if (2 * units > bounds.watchKnownBytesMax) {
      throw new BadArgument(`the paths exceed ${bounds.watchKnownBytesMax} bytes`, { tooLarge: true });
    }
  }
  return paths;
}

function isIterable(value: unknown): value is Iterable<unknown> {
  return (
    typeof value === "object" &&
    value !== null &&
    Symbol.iterator in value &&
    typeof value[Symbol.iterator] === "function"
  );
}

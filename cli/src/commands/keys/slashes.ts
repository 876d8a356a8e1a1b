import { CommandFailure } from "../../errors/command-failure.ts";
import { exitCode } from "../../errors/exit-code.ts";
import type { PlacedKey } from "./exported-keys.ts";
import { pathWithSlash } from "./foreign-names.ts";

/** The maximum number of key names held in memory to detect collisions: about 200 MB. */
const COMPARED_KEYS_MAX = 1_000_000;

/**
 * Prepends "/" to each key for which the result is a valid path.
 *
 * @throws CommandFailure (usage) when two keys collide, before the second is yielded.
 */
export async function* addSlashes(keys: AsyncIterable<PlacedKey>): AsyncGenerator<PlacedKey> {
  const sources = new Map<string, string>();
  for await (const placed of keys) {
    const { exported, line } = placed;
    const key = pathWithSlash(exported.key) ?? exported.key;
    const other = sources.get(key) ?? exported.key;
    if (other !== exported.key) {
      throw new CommandFailure(
        exitCode.usage,
        `import: line ${line}: with --slash, ${other} and ${exported.key} would become the same key: import them without --slash`,
      );
    }
    sources.set(key, exported.key);
    if (sources.size > COMPARED_KEYS_MAX) {
      throw new CommandFailure(
        exitCode.usage,
        `import: --slash supports up to ${COMPARED_KEYS_MAX} keys at a time: import them in parts`,
      );
    }
    yield { ...placed, exported: { ...exported, key } };
  }
}
